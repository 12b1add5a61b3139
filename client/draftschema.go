package client

import (
	"cmp"
	"context"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/namepattern"
	"github.com/weft-hadoop/weft/plugins"
)

// Schemas lists the schemas in the database of the reader or the writer. It returns none for a system without them.
func (d *Draft) Schemas(ctx context.Context, t *JobText, side string) (names []string, _ error) {
	if !strings.EqualFold(d.exampleAddress(t, side, "any/").Schema, "any") {
		return nil, nil
	}
	reader, err := d.readerOf(t, side)
	if err != nil {
		return nil, err
	}
	text := `{"weft": 1, "job": {"content": [{"reader": ` + reader + `, "tables": [{"match": "*"}]}]}}`
	outline, err := d.client.LoadOutline(role(side), LoadOptions{Text: []byte(text), Params: d.Params(t)})
	if err != nil { // it could quote a secret
		return nil, refuseDraft("list schemas", "test the connection", "the "+role(side)+" has a mistake")
	}
	err = d.client.ask(ctx, outline, "list schemas", 0, func(ctx context.Context, op *operation, open *job.Spec) (err error) {
		names, err = catalogues.Schemas(ctx, op.catalogueOptions(open), 0)
		return err
	})
	return names, err
}

// SourceSchema returns the schema that the last rule names plainly. It is empty for that of the connection.
func (t *JobText) SourceSchema() string {
	last := t.Get(ContentPath("tables")).Len() - 1
	if schema := t.Text(rulePath(last).To("schema")); !isPattern(schema) && !strings.Contains(schema, "${") {
		return schema
	}
	return ""
}

// SelectSchema replaces the rules by one for all tables of a schema. It refuses to drop masks and filters.
func (t *JobText) SelectSchema(schema string) error {
	rule := JobObject{"match", job.MatchAll}
	if schema != "" {
		rule = append(rule, "schema", Literal(namepattern.Escape(schema)))
	}
	return t.replaceRules(rule)
}

func (t *JobText) replaceRules(rule JobObject) error {
	if t.HasTableTransforms() {
		return refuseDraft("choose tables", "remove their rules first, or start a new job", "the masks and filters of the selected tables would be lost")
	}
	return cmp.Or(t.Set(ContentPath("tables"), []any{rule}), t.setWays(nil))
}

// HasTableTransforms reports whether a rule changes columns or filters rows.
func (t *JobText) HasTableTransforms() bool {
	return slices.ContainsFunc(cmp.Or(t.Get(ContentPath("tables")), &JobNode{}).Items, func(rule *JobNode) bool {
		return rule.Get("transform") != nil || rule.Get("reader").Get("where") != nil || rule.Get("reader").Get("column") != nil
	})
}

// selectOnly widens the location of one table or file to its database or folder, and lets the rules select it there.
func selectOnly(t *JobText, l *location) error {
	match := Literal(tables.Entry(plugins.Table{Name: l.Table}))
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
	return t.replaceRules(JobObject{"match", match})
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
func (d *Draft) TargetPlace(ctx context.Context, t *JobText) (place TargetPlace, err error) {
	if place.Schemas, err = d.Schemas(ctx, t, "writer"); err != nil {
		return place, err
	}
	if written, _ := t.targetName(); written != "" {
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
	isCreated := t.Get(ContentPath("writer", "parameter", "path")) != nil || d.plugin(t, "writer").Name == "sqlite"
	if err != nil && isCreated && plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return TargetPlace{IsMissing: true}, nil
	}
	return place, err
}

// targetName cuts the writer's table after the dot that follows its schema.
func (t *JobText) targetName() (prefix, name string) {
	table := ContentPath("writer", "parameter", "table")
	name = cmp.Or(t.Text(table), t.Text(table.To(0)), "{table}")
	dot := strings.LastIndexByte(name, '.')
	return name[:dot+1], name[dot+1:]
}

// schemaPrefix returns a schema as the writer spells it before a table.
func (d *Draft) schemaPrefix(t *JobText, schema string) string {
	if schema == "" {
		return ""
	}
	quoted := `"` + strings.ReplaceAll(schema, `"`, `""`) + `"`
	table, _ := d.exampleAddress(t, "writer", url.PathEscape(quoted)+"/").Settings["table"].(string)
	return Literal(strings.TrimSuffix(table, "{table}"))
}

// SetTargetSchema lets the writer write into a schema, or into that of its connection.
func (d *Draft) SetTargetSchema(t *JobText, schema string) error {
	prefix := d.schemaPrefix(t, schema)
	if schema != "" && !strings.HasSuffix(prefix, ".") {
		return refuseDraft("target", "write it before the name of the table", "weft cannot spell this schema")
	}
	_, name := t.targetName()
	return t.Set(ContentPath("writer", "parameter", "table"), prefix+name)
}
