package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

const typesHint = "write a type as ClickHouse does, such as Int64, Decimal(18,2), LowCardinality(String) or Array(String)"

// validateTypes leaves the names of the types to the server.
func (c *WriterConfig) validateTypes() []plugins.Finding {
	return schemachange.ValidateTypes(c.Types, typesHint, func(typ string) error {
		syntax := sqltext.Syntax{Quotes: "'`", Escapes: func(string, int) bool { return true }}
		if why := syntax.Unbalanced(typ); why != "" {
			return fmt.Errorf("%.100q is no type: %s", typ, why)
		}
		if len(arguments(typ)) > 1 {
			return errors.New("write one type")
		}
		return nil
	})
}

// chooseTypes sets the choices that wantedColumns follows. made may be nil.
func (w *writer) chooseTypes(ctx context.Context, source []plugins.Column, made *schemachange.Stored) ([]plugins.Finding, error) {
	r := schemachange.ChoiceRequest{Types: w.config.Types, Source: source, Earlier: made.EarlierChoices(), Table: schemachange.TableNames(w.setup.Table, w.setup.Definition),
		IsDeclared: schemachange.HasDeclaredTypes(w.setup.Definition, source), ManyTables: w.setup.Table != ""}
	if len(w.config.Column) > 0 {
		r.Names = w.config.Column
	}
	var found []plugins.Finding
	w.chosen, found = schemachange.Choose(r)
	spelled := map[string]string{}
	for i, choice := range w.chosen.Of {
		if choice.IsInJob && spelled[choice.Type] == "" {
			typ, err := w.spell(ctx, choice)
			if err != nil {
				return nil, err
			}
			spelled[choice.Type] = typ
		}
		if choice.IsInJob {
			w.chosen.Of[i].Type = spelled[choice.Type]
		}
	}
	return found, nil
}

// spell returns a chosen type as DESCRIBE will show it. The server gets the user's text only as a string, and the
// statements have its answer.
func (w *writer) spell(ctx context.Context, choice schemachange.Choice) (string, error) {
	rows, err := w.ask(ctx, "DESCRIBE TABLE null(%s)", literal("c "+choice.Type))
	switch {
	case err != nil && !isRefusal(err):
		return "", err
	case err != nil:
	case len(rows) != 1 || rows[0][0] != "c" || strings.Join(rows[0][2:], "") != "":
		err = errors.New("write one type, without a default, a codec or a TTL")
	default:
		_, err = parseType(rows[0][1], w.zone)
	}
	if err != nil {
		return "", fault.Fatal(plugins.ReasonConfig, typesHint, "types: %.100q cannot be %.100q: %v", choice.Key, choice.Type, err)
	}
	return rows[0][1], nil
}

// withChoice gives a wanted column the type that the user has chosen. It takes NULL if weft's own type does.
func (c column) withChoice(choice schemachange.Choice, key []string) column {
	c.choice = choice
	switch {
	case choice.Type == "":
	case slices.Contains(key, c.name):
		c.typeName = withoutNull(choice.Type)
	case c.refusesNull(), c.isRequired:
		c.typeName = choice.Type
	default:
		c.typeName = withNull(choice.Type)
	}
	c.comment = c.commentFor(c.typeName)
	return c
}

// valuesOf is schemachange.Request.Parse. A type that weft does not know has no Kind.
func (w *writer) valuesOf(typ string) plugins.Column {
	t, err := parseType(typ, w.zone)
	if err != nil {
		return plugins.Column{}
	}
	return t.Column
}
