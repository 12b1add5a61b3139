package hive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Definer = (*reader)(nil)

// Define implements plugins.Definer. Hive enforces no key, so a key counts only if its owner has declared it with RELY.
func (r *reader) Define(ctx context.Context) (d *plugins.Definition, _ error) {
	if r.config.Query != "" || r.config.Via == viaServer { // such a job may have no access to the metastore
		return nil, nil
	}
	err := r.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		enforced, err := client.Constraints(ctx, t)
		if err != nil {
			return err
		}
		declared, err := client.Declarations(ctx, t)
		d = r.definitionOf(t, enforced, declared)
		return err
	})
	if plugins.ReasonOf(err) == plugins.ReasonPermission { // the rows come through HiveServer2
		return nil, nil
	}
	return d, err
}

func (r *reader) definitionOf(t *metastore.Table, enforced metastore.Constraints, declared metastore.Declarations) *plugins.Definition {
	d := &plugins.Definition{System: "hive", Schema: t.Database, Name: t.Name, Comment: t.Parameters["comment"], Columns: make([]plugins.ColumnDefinition, len(r.columns))}
	all := slices.Concat(t.Storage.Columns, t.PartitionKeys)
	for i, c := range r.columns {
		at := indexOf(all, c.Name)
		if at < 0 {
			continue
		}
		to := &d.Columns[i]
		if to.Comment = all[at].Comment; to.Comment == "from deserializer" { // what Hive says if the SerDe has the columns
			to.Comment = ""
		}
		if slices.ContainsFunc(r.config.Column, func(given Column) bool { return given.Name == c.Name && given.Type != "" }) {
			continue
		}
		// OpenCSVSerde ignores lengths. Hive cannot read zoned times in the files that weft creates by default.
		if stored, err := columnOf(all[at]); err == nil && stored.Kind == c.Kind && c.Kind != plugins.KindTimestamp && simpleName(t.Storage.Serializer) != "OpenCSVSerde" {
			to.Type = all[at].Type
		}
		to.NotNull = slices.Contains(enforced.NotNull, c.Name) && !r.config.InvalidAsNull
		if expression := enforced.Defaults[c.Name]; expression != "" {
			to.Default = defaultOf(all[at], expression)
		}
	}
	isUnread := func(name string) bool {
		return !slices.ContainsFunc(r.columns, func(c plugins.Column) bool { return c.Name == name })
	}
	switch {
	case declared.Key == nil:
	case !declared.IsKeyReliable:
		omission.Add(d, omission.New(omission.PrimaryKey, "", "Hive does not enforce it, and it is not declared with RELY"))
	case slices.ContainsFunc(declared.Key, isUnread):
		omission.Add(d, omission.New(omission.PrimaryKey, "", "the job does not read all its columns"))
	default:
		d.Key = declared.Key
	}
	if len(enforced.Checks) > 0 {
		omission.Add(d, omission.Note("check constraints: weft copies no checks"))
	}
	return d
}

// defaultOf reads the DEFAULT of a column.
func defaultOf(c metastore.Column, expression string) *plugins.Default {
	word := strings.TrimSuffix(strings.ToLower(strings.TrimSpace(expression)), "()")
	if word == "current_date" || word == "current_timestamp" {
		return &plugins.Default{IsNow: true, Expression: expression}
	}
	switch value, isNull, ok := evaluate(expression, time.Time{}, ""); {
	case isNull:
		return nil
	case ok && fits(c, value) && !strings.Contains(word, "current_"):
		return &plugins.Default{Literal: &value}
	}
	return &plugins.Default{Expression: expression}
}
