package sqllookup

import (
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of a violating row come from the target as texts. They must find that row in the source, and in the target again.

// ParseValues makes a batch of texts that the target has returned. Its vectors have the kinds of some columns.
func ParseValues(rows [][]*string, all []plugins.Column, columns []int) (*plugins.Batch, error) {
	var from, to []plugins.Column
	for _, i := range columns {
		kind := plugins.KindString
		if all[i].Kind == plugins.KindBytes {
			kind = plugins.KindBytes
		}
		from = append(from, plugins.Column{Name: all[i].Name, Kind: kind})
		to = append(to, all[i])
	}
	b := plugins.NewBatch(from)
	for _, row := range rows {
		for n, text := range row {
			switch v := &b.Columns[n]; {
			case text == nil:
				v.AppendNull()
			case v.Kind == plugins.KindBytes:
				value, err := hex.DecodeString(*text)
				if err != nil {
					return nil, err
				}
				v.AppendBytes(value)
			default:
				v.AppendString(*text)
			}
		}
		b.Rows++
	}
	convert, err := plugins.NewBatchConverter(from, to, time.UTC)
	if err != nil {
		return nil, err
	}
	var refused plugins.Refusals
	refused.Reset(b.Rows)
	convert.Convert(b, &refused)
	if refused.Len() > 0 {
		return nil, fmt.Errorf("weft cannot look up a value of column %s", refused.Rows()[0].Column)
	}
	return b, nil
}

// Finder spells the values of some columns: as keys for weft, and as conditions for the target.
type Finder struct {
	*readback.Normalizer
	Columns []int // in a batch of the member
	key     rowkey.Key
	Named   []sqlread.KeyColumn
	SQL     sqlread.SQL
	// IsAlike says that the source spells the values as the target does, so that it can search for them.
	IsAlike bool
}

// NewFinder returns the Finder of some columns of a writer's batches. It does no I/O. Only a system with Merger.KeyLiteral
// needs keyTypes, the declared types of the columns.
func NewFinder(w *sqlwrite.Writer, t *sqldb.Table, columns []int, keyTypes map[string]string) (*Finder, error) {
	reader, err := w.DB.NewTableReader(w.Target, w.Migrator.Plan.Written) // it is never opened
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	f := &Finder{Columns: columns, SQL: reader.(sqlread.SchemaLister).Shared().Job.SQL, IsAlike: true}
	if literal := w.System.Merger.KeyLiteral; literal != nil {
		f.SQL.TypedLiteral = literal
	}
	var forms []readback.Form
	for n, i := range columns {
		source, target := w.Setup.Columns[i], w.Migrator.Plan.Written[i]
		c, _ := t.Column(target.Name)
		isSameType := source.Kind == target.Kind && (c.Form == readback.Exact || sqlddl.SameType(source.SourceType, target.SourceType))
		if c.Form == readback.NotNullOnly && !isSameType {
			return nil, fmt.Errorf("the target respells the values of column %s", c.Name)
		}
		if c.Form == readback.NotNullOnly {
			c.Form = readback.Exact
		}
		f.IsAlike = f.IsAlike && (isSameType || IsExactNumber(source) && IsExactNumber(target))
		f.key = append(f.key, rowkey.KeyColumn{Index: n, Scale: target.Scale})
		f.Named = append(f.Named, sqlread.KeyColumn{Name: c.Name, Kind: target.Kind, Type: keyTypes[c.Name]})
		forms = append(forms, c.Form)
	}
	f.Normalizer = readback.NewNormalizer(forms)
	return f, nil
}

// IsExactNumber reports whether a column has integers or decimals.
func IsExactNumber(c plugins.Column) bool {
	return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64 || c.Kind == plugins.KindDecimal
}

// Pick returns the finder's columns of a whole batch.
func (f *Finder) Pick(b *plugins.Batch) *plugins.Batch {
	picked := &plugins.Batch{Rows: b.Rows}
	for _, i := range f.Columns {
		picked.Columns = append(picked.Columns, b.Columns[i])
	}
	return picked
}

// PickRows returns a copy of the finder's columns in some rows of a whole batch.
func (f *Finder) PickRows(b *plugins.Batch, rows []int32) *plugins.Batch {
	picked := &plugins.Batch{Rows: len(rows), Columns: make([]plugins.Vector, len(f.Columns))}
	for n, i := range f.Columns {
		from, to := &b.Columns[i], &picked.Columns[n]
		if from.Text {
			to.ResetText(from.Kind)
		} else {
			to.Reset(from.Kind)
		}
		for _, row := range rows {
			to.Append(from, int(row))
		}
	}
	return picked
}

// Keys returns one key for each row of a batch that has only the finder's columns.
func (f *Finder) Keys(values *plugins.Batch) []string {
	keys := make([]string, values.Rows)
	for row := range keys {
		keys[row] = string(f.key.Append(nil, values, row))
	}
	return keys
}

// Selects returns the condition for the values in some rows of a whole batch.
func (f *Finder) Selects(b *plugins.Batch, rows []int32) string {
	return f.SQL.OneOf(f.Named, f.Keys(f.PickRows(b, rows)))
}

// PickColumns returns the columns at some indexes.
func PickColumns(all []plugins.Column, indexes []int) (picked []plugins.Column) {
	for _, i := range indexes {
		picked = append(picked, all[i])
	}
	return picked
}

// ConvertKeys converts a batch of the source. It returns the keys by which the target finds its rows, and their normal
// forms. It leaves out the values that the target cannot have.
func ConvertKeys(b *plugins.Batch, convert *special.BatchConverter, f *Finder, to []plugins.Column) (stored, normal []string) {
	var refused plugins.Refusals
	refused.Reset(b.Rows)
	convert.Convert(b, &refused)
	settled, padded := f.Settled(b), f.Padded(b, to)
	isExact := !slices.ContainsFunc(f.Forms, func(form readback.Form) bool { return form != readback.Exact })
	var text []byte
	for row := range b.Rows {
		if refused.Has(row) {
			continue
		}
		text = f.key.Append(text[:0], padded, row)
		key := string(text)
		stored = append(stored, key)
		if !isExact {
			key = string(f.key.Append(text[:0], settled, row))
		}
		normal = append(normal, key)
	}
	return stored, normal
}

// HasCollation reports whether the server may take two values of a column for equal that the source tells apart.
func HasCollation(c plugins.Column) bool {
	return c.Kind == plugins.KindString && c.SourceType != "uuid" && c.SourceType != "inet"
}
