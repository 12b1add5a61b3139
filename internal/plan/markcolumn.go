package plan

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkMarkColumn refuses marks in a column of the source, whose own values would be lost.
func checkMarkColumn(writer *abilities.Writer, source []plugins.Column) error {
	marker := writer.DeleteMarker
	for _, c := range source {
		if marker != nil && c.Name != "" && strings.EqualFold(c.Name, marker.MarkColumn()) {
			return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
				Err: fmt.Errorf("the source has a column %q, so deletes cannot be marked there", c.Name)}).
				WithAdvice(remedy.Hint("name a new column with %s. First give it that name in the tables that have marks already", remedy.DeletedColumn))
		}
	}
	return nil
}
