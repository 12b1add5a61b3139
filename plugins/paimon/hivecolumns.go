package paimon

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// Paimon reads the columns of a table from its folder. But its SerDe compares them with those in the metastore, and fails
// each query of Hive if a type differs from Paimon's own spelling.

const (
	// Hive has no longer CHAR and VARCHAR, so Paimon lists such a column as string.
	longestChar, longestVarchar = 255, 65535

	hiveInstant = "timestamp with local time zone"
	// firstReleaseWithInstants is that of Hive. The SerDe of an older one expects timestamp.
	firstReleaseWithInstants = 3
)

// inHive spells a type for the metastore. instant is the spelling of an instant. It returns "" for a type that weft does not know.
func (t dataType) inHive(instant string) string {
	if t.parts != nil {
		var parts []string
		for _, part := range t.storedParts() {
			spelled := part.Type.inHive(instant)
			if spelled == "" {
				return ""
			}
			parts = append(parts, pick.If(t.name == "ROW", part.Name+":", "")+spelled)
		}
		return map[string]string{"ARRAY": "array", "MAP": "map", "MULTISET": "map", "ROW": "struct"}[t.name] + "<" + strings.Join(parts, ",") + ">"
	}
	c, isChar := t.declared(), strings.HasPrefix(t.name, "CHAR")
	switch {
	case c.Kind == plugins.KindString && c.Length > 0 && c.Length <= pick.If(isChar, longestChar, longestVarchar):
		return fmt.Sprintf("%s(%d)", pick.If(isChar, "char", "varchar"), c.Length)
	case c.Kind == plugins.KindTime:
		return "string"
	case c.Kind == plugins.KindBytes:
		return "binary"
	case c.Kind == plugins.KindTimestamp:
		return instant
	}
	return strings.ToLower(c.SourceType)
}

// hiveColumns returns the columns as the metastore of a release of Hive must show them. listed are those that it shows now. These
// keep a type that the SerDe accepts, and a comment that the owner has given them only there.
func hiveColumns(s *schema, listed []metastore.Column, release int) (list []metastore.Column) {
	for _, f := range s.Fields {
		// The SerDe takes both spellings for a whole column, and only timestamp suits older clients of the metastore.
		isWhole := f.Type.parts == nil
		accepted := f.Type.inHive(pick.If(release >= firstReleaseWithInstants, hiveInstant, "timestamp"))
		c := metastore.Column{Name: strings.ToLower(f.Name), Type: pick.If(isWhole, f.Type.inHive("timestamp"), accepted), Comment: f.Comment}
		if at := slices.IndexFunc(listed, func(old metastore.Column) bool { return strings.EqualFold(old.Name, c.Name) }); at >= 0 {
			old := listed[at]
			if c.Type == "" || strings.EqualFold(old.Type, c.Type) || strings.EqualFold(old.Type, accepted) {
				c.Type = old.Type
			}
			if !s.isOn(createdOption) {
				c.Comment = cmp.Or(old.Comment, c.Comment)
			}
		}
		c.Type = cmp.Or(c.Type, "string")
		list = append(list, c)
	}
	return list
}

// columnsToList is hiveColumns for the metastore of the table. Only instants depend on its release.
func (t *table) columnsToList(ctx context.Context, s *schema, listed []metastore.Column) (_ []metastore.Column, err error) {
	release := 0
	if slices.ContainsFunc(s.Fields, func(f field) bool { return f.Type.has(plugins.KindTimestamp) }) {
		release, err = t.Client.Release(ctx)
	}
	return hiveColumns(s, listed, release), err
}

// showColumns lets the metastore show the columns of the latest schema, which another program may have changed during the run.
func (t *table) showColumns(ctx context.Context) error {
	if !t.usesMetastore() {
		return nil
	}
	entry, err := t.Client.Table(ctx, t.Database, t.Table)
	if err != nil {
		return err
	}
	s, err := t.latestSchema(ctx)
	if s == nil || err != nil {
		return err
	}
	columns, err := t.columnsToList(ctx, s, entry.Storage.Columns)
	if err != nil || slices.Equal(entry.Storage.Columns, columns) {
		return err
	}
	entry.Storage.Columns = columns
	return t.Client.AlterColumns(ctx, entry)
}
