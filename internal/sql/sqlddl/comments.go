package sqlddl

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// CutComments removes the character 0 from the comments of a table, and cuts them to a limit. size is that of one character.
func CutComments(t *Table, limit int, size func(rune) int) (found []plugins.Finding) {
	cut := func(of string, comment *string) {
		*comment = strings.ReplaceAll(*comment, "\x00", "")
		total := 0
		for at, r := range *comment {
			if total += size(r); total > limit {
				*comment, found = (*comment)[:at], append(found, Warning("", "the comment of %s is cut: it is too long for the target", of))
				return
			}
		}
	}
	cut("the table", &t.Comment)
	for i := range t.Columns {
		cut(fmt.Sprintf("column %q", t.Columns[i].Name), &t.Columns[i].Comment)
	}
	return found
}
