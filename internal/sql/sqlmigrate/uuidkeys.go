package sqlmigrate

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// fitUUIDsToParents returns the columns from which the table is designed. A new column of UUIDs becomes a text if the
// column to which it refers has kept text as its former type, because a foreign key needs one type. known may be nil.
func (cr creator) fitUUIDsToParents(ctx context.Context, source []plugins.Column, known *sqlddl.Made) ([]plugins.Column, error) {
	if cr.Setup.Definition == nil || cr.Setup.Migration.Rebuild {
		return source, nil
	}
	isMade := func(name string) bool {
		return known != nil && (known.Types[name] != "" || known.Types[strings.ToLower(name)] != "")
	}
	columns := slices.Clone(source)
	for _, k := range cr.Setup.Definition.ForeignKeys {
		for n, name := range k.Columns {
			at := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name && c.IsUUID })
			if at < 0 || isMade(name) {
				continue
			}
			own := cr.Dialect.TypeOf(columns[at], true)
			if own.Former == nil {
				continue
			}
			parentType, err := cr.referredType(ctx, k, n)
			if err != nil {
				return nil, err
			}
			if parentType != "" && !strings.EqualFold(parentType, own.Name) {
				columns[at] = columns[at].AsText()
			}
		}
	}
	return columns, nil
}

// referredType returns the type that the target has for column n of a key's parent; "" if it has no such column.
func (cr creator) referredType(ctx context.Context, k plugins.ForeignKey, n int) (string, error) {
	expected := cr.expectedForeignKeys(&sqlddl.Table{ForeignKeys: []plugins.ForeignKey{k}})[0]
	parent := sqlconn.Table{Schema: expected.Schema, Name: expected.Table}
	if cr.Setup.WriterOf != nil {
		if copied, isCopied := cr.TargetOf(cr.Setup.WriterOf(k.Schema, k.Table)); isCopied {
			parent = copied
		}
	}
	if place, err := cr.Locate(ctx, parent); err != nil || place.Identity == "" {
		return "", err
	}
	table, err := cr.Dialect.Inspect(ctx, cr.Conn.Query, parent)
	if err != nil || table.Column(expected.References[n]) == nil {
		return "", err
	}
	return table.Column(expected.References[n]).Type, nil
}
