package draft

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/plugins"
)

// Schemas lists the schemas in the database of the reader or the writer. It returns none for a system without them.
func (d *Draft) Schemas(ctx context.Context, t *jobtext.Text, side string) (names []string, _ error) {
	if !strings.EqualFold(d.exampleAddress(t, side, "any/").Schema, "any") {
		return nil, nil
	}
	reader, err := d.readerOf(t, side)
	if err != nil {
		return nil, err
	}
	text := `{"weft": 1, "job": {"content": [{"reader": ` + reader + `, "tables": [{"match": "*"}]}]}}`
	reading, err := outline.Load(d.env, location.Role(side), jobload.Options{Text: []byte(text), Params: d.Params(t)})
	if err != nil { // it could quote a secret
		return nil, apierror.Refusal("list schemas", "test the connection", "the "+location.Role(side)+" has a mistake")
	}
	err = outline.Ask(ctx, d.env, reading, "list schemas", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) (err error) {
		names, err = catalogues.Schemas(ctx, op.CatalogueOptions(open), 0)
		return err
	})
	return names, err
}

// selectOnly widens the location of one table or file to its database or folder, and lets the rules select it there.
func selectOnly(t *jobtext.Text, l *location.Location) error {
	match := jobtext.Literal(tables.Entry(plugins.Table{Name: l.Table}))
	switch paths, _ := l.Settings["path"].([]string); {
	case len(paths) != 1:
		delete(l.Settings, "table")
		delete(l.Settings, "index")
	case strings.ContainsAny(l.Table, "*?["):
		match = job.MatchAll
	default:
		folder, file := path.Split(paths[0])
		l.Settings["path"] = []string{folder + strings.Replace(file, l.Table, "{table}", 1)}
	}
	return jobedit.ReplaceRules(t, jobtext.Pairs{"match", match})
}

// TargetPlace is what the database or the folder of a target has.
type TargetPlace struct {
	// Schema is the one of Schemas that the job writes into; empty for that of the connection.
	Schema  string
	Schemas []string
	Tables  []plugins.Table
	// IsMissing says that the folder or the file does not exist yet.
	IsMissing bool
}

// TargetPlace logs in to the target, and lists what it has.
func (d *Draft) TargetPlace(ctx context.Context, t *jobtext.Text) (place TargetPlace, err error) {
	if place.Schemas, err = d.Schemas(ctx, t, "writer"); err != nil {
		return place, err
	}
	if written, _ := targetName(t); written != "" {
		place.Schema = strings.TrimSuffix(written, ".")
		i := slices.IndexFunc(place.Schemas, func(schema string) bool { return d.schemaPrefix(t, schema) == written })
		if i < 0 { // a pattern, or a new one
			place.Schemas = append(place.Schemas, place.Schema)
			_, err = d.TestLogin(ctx, t, "writer")
			return place, err
		}
		place.Schema = place.Schemas[i]
	}
	place.Tables, err = d.listTables(ctx, t, "writer", place.Schema)
	isCreated := t.Get(jobtext.ContentPath("writer", "parameter", "path")) != nil || d.plugin(t, "writer").Name == "sqlite"
	if err != nil && isCreated && plugins.ReasonOf(err) == plugins.ReasonNotFound && !errors.Is(err, sqldriver.ErrNoFolder) {
		return TargetPlace{IsMissing: true}, nil
	}
	return place, err
}

// targetName cuts the writer's table after the dot that follows its schema.
func targetName(t *jobtext.Text) (prefix, name string) {
	table := jobtext.ContentPath("writer", "parameter", "table")
	name = cmp.Or(t.Text(table), t.Text(table.To(0)), "{table}")
	dot := strings.LastIndexByte(name, '.')
	return name[:dot+1], name[dot+1:]
}

// schemaPrefix returns a schema as the writer spells it before a table.
func (d *Draft) schemaPrefix(t *jobtext.Text, schema string) string {
	if schema == "" {
		return ""
	}
	quoted := `"` + strings.ReplaceAll(schema, `"`, `""`) + `"`
	table, _ := d.exampleAddress(t, "writer", url.PathEscape(quoted)+"/").Settings["table"].(string)
	return jobtext.Literal(strings.TrimSuffix(table, "{table}"))
}

// SetTargetSchema lets the writer write into a schema, or into that of its connection.
func (d *Draft) SetTargetSchema(t *jobtext.Text, schema string) error {
	prefix := d.schemaPrefix(t, schema)
	if schema != "" && !strings.HasSuffix(prefix, ".") {
		return apierror.Refusal("target", "write it before the name of the table", "weft cannot spell this schema")
	}
	_, name := targetName(t)
	return t.Set(jobtext.ContentPath("writer", "parameter", "table"), prefix+name)
}
