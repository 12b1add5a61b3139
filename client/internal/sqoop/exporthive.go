package sqoop

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// readHive sets the reader of --hcatalog-table, which matches columns by name.
func (t *translation) readHive(ctx context.Context, load *Load, columns []column) ([]exportedValue, error) {
	database, name := t.hiveName("")
	load.Reader = Side{"hive", Settings{"table": database + "." + name, "column": load.Writer.Settings["column"]}}
	keys, partition, err := t.partition()
	if err != nil {
		return nil, err
	}
	for i := range keys {
		if strings.ContainsAny(partition[i], `'\`) || !plainName().MatchString(keys[i]) {
			return nil, refuse("partition "+keys[i], "select it with --reader partitionFilter=...", "its name or its value has a special character")
		}
		keys[i] += " = '" + partition[i] + "'"
	}
	if len(keys) > 0 {
		load.Reader.Settings["partitionFilter"] = strings.Join(keys, " and ")
	}
	stored, err := t.site.Columns(ctx, load.Reader)
	if err != nil {
		return nil, err
	}
	if len(stored) != len(columns) {
		return nil, refuse("--reader column", "use --columns", "the reader has %d columns, and the export has %d", len(stored), len(columns))
	}
	table, err := t.site.HiveTable(ctx, database, name)
	if err != nil {
		return nil, err
	}
	t.isImported = table != nil && isCreatedByWeft(table)
	values := make([]exportedValue, len(columns))
	for i, c := range columns {
		source := column{Column: stored[i]}
		values[i] = exportedValue{source: source, expression: source.name(), selected: c.Name}
		switch isText := source.Kind == plugins.KindString; {
		case c.isBoolean && c.Kind != plugins.KindBool && (isText || c.Kind == plugins.KindString):
			values[i].expression = fromFlag("cast(" + source.name() + " as string)")
		case c.Kind == plugins.KindBytes && isText:
			if err := t.refuseHexText(ctx, load.Reader, values[i]); err != nil {
				return nil, err
			}
		}
	}
	return values, nil
}

var hexText = lazyregexp.New(hexBytes)

// refuseHexText refuses a STRING for a binary column if all its values look as an import writes bytes into a STRING. The
// target would get the digits in place of the bytes.
func (t *translation) refuseHexText(ctx context.Context, reader Side, v exportedValue) error {
	isHex := false
	err := t.scan(ctx, reader, v, func(text []byte) bool {
		if len(text) == 0 {
			return true
		}
		isHex = hexText().Match(text)
		return isHex
	})
	if err != nil && !errors.Is(err, ErrNoScan) {
		return err
	}
	if !isHex {
		return nil
	}
	return refuse("--hcatalog-table", "export a text table with --export-dir, or a copy that has the column as BINARY: unhex(regexp_replace(COLUMN, ' ', ''))",
		"column %s is a STRING of hexadecimal digits in Hive, and binary in the target", v.source.Name)
}
