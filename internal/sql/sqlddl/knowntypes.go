package sqlddl

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// TypeFinder is a Dialect whose Parse takes any name for a type, because a database may define its own.
type TypeFinder interface {
	// LacksType reports whether the server certainly has no such type.
	LacksType(ctx context.Context, query Query, declared string) (bool, error)
}

// CheckChosenTypes refuses a misspelled type in a design before the run changes anything.
func CheckChosenTypes(ctx context.Context, query Query, d Dialect, design *Table) error {
	finder, ok := d.(TypeFinder)
	if !ok {
		return nil
	}
	var asked []string
	for _, c := range design.Columns {
		if !c.Choice.IsInJob || slices.Contains(asked, c.Choice.Type) {
			continue
		}
		asked = append(asked, c.Choice.Type)
		isLacking, err := finder.LacksType(ctx, query, c.Choice.Type)
		if err != nil {
			return err
		}
		if isLacking {
			return sqlconn.Fatal("", plugins.ReasonConfig, "correct it, or create that type", "types: the target has no type %.100q", c.Choice.Type)
		}
	}
	return nil
}
