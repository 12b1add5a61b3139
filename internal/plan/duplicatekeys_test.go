package plan

import (
	"context"
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

type failingCatalog struct{ err error }

func (c failingCatalog) Define(context.Context) (*plugins.Definition, error) { return nil, c.err }

// An account may lack the right to read the catalog. But a lost connection must not look like a table without a key.
func TestLostCatalogIsNoMissingKey(t *testing.T) {
	for class, wantsError := range map[plugins.Class]bool{plugins.Transient: true, plugins.Lost: true, plugins.Fatal: false} {
		reader := &abilities.Reader{Definer: failingCatalog{&plugins.Error{Class: class, Err: errors.New("no answer")}}}
		_, _, err := definitionOf(t.Context(), reader, &job.Plan{})
		if (err != nil) != wantsError {
			t.Errorf("after an error of the class %v: %v", class, err)
		}
	}
}
