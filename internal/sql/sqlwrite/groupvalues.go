package sqlwrite

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of a violating row come from the target as texts. They must find that row in the source, and in the target again.

// quotedNames returns the names of columns of a batch.
func (m *groupTable) quotedNames(columns []int) (names []string) {
	for _, i := range columns {
		names = append(names, m.writer.System.Quote(m.writer.plan.Written[i].Name))
	}
	return names
}

// texts returns expressions for quoted columns of the table c, whose values parseValues can read as the given columns.
func (m *groupTable) texts(names []string, columns []int) (expressions []string) {
	for n, name := range names {
		text := m.writer.System.Linker.Text(m.writer.plan.Written[columns[n]].Kind, "c."+name)
		expressions = append(expressions, fmt.Sprintf("%s AS weft_%d", text, n)) // Oracle refuses a repeated name
	}
	return expressions
}

// parseValues makes a batch of texts that the target has returned. Its vectors have the kinds of some columns.
func parseValues(rows [][]*string, all []plugins.Column, columns []int) (*plugins.Batch, error) {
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

// finder spells the values of some columns of a member: as keys for weft, and as conditions for the target.
type finder struct {
	*Normalizer
	columns []int // in a batch of the member
	key     rowkey.Key
	named   []sqlread.KeyColumn
	sql     sqlread.SQL
	// isAlike says that the source spells the values as the target does, so that it can search for them.
	isAlike bool
}

func (m *groupTable) newFinder(ctx context.Context, columns []int) (*finder, error) {
	if m.keyTypes == nil && m.writer.System.Merger.KeyLiteral != nil {
		if err := m.learnKeyTypes(ctx); err != nil {
			return nil, err
		}
	}
	return m.writer.newFinder(m.table, columns, m.keyTypes)
}

// newFinder does no I/O. Only a system with Merger.KeyLiteral needs the declared types of the columns.
func (w *Writer) newFinder(t *Table, columns []int, keyTypes map[string]string) (*finder, error) {
	reader, err := w.newTableReader(w.Target, w.plan.Written) // it is never opened
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	f := &finder{columns: columns, sql: reader.(sqlread.SchemaLister).Shared().Job.SQL, isAlike: true}
	if literal := w.System.Merger.KeyLiteral; literal != nil {
		f.sql.TypedLiteral = literal
	}
	var forms []ReadBackForm
	for n, i := range columns {
		source, target := w.Setup.Columns[i], w.plan.Written[i]
		c, _ := t.Column(target.Name)
		isSameType := source.Kind == target.Kind && (c.Form == Exact || sqlddl.SameType(source.SourceType, target.SourceType))
		if c.Form == NotNullOnly && !isSameType {
			return nil, fmt.Errorf("the target respells the values of column %s", c.Name)
		}
		if c.Form == NotNullOnly {
			c.Form = Exact
		}
		f.isAlike = f.isAlike && (isSameType || isExactNumber(source) && isExactNumber(target))
		f.key = append(f.key, rowkey.KeyColumn{Index: n, Scale: target.Scale})
		f.named = append(f.named, sqlread.KeyColumn{Name: c.Name, Kind: target.Kind, Type: keyTypes[c.Name]})
		forms = append(forms, c.Form)
	}
	f.Normalizer = NewNormalizer(forms)
	return f, nil
}

func (m *groupTable) learnKeyTypes(ctx context.Context) error {
	reader, err := m.writer.newTableReader(m.writer.Target, m.writer.plan.Written)
	if err != nil {
		return err
	}
	defer reader.Close()
	t, err := reader.(sqlread.Catalogue).DescribeTable(ctx, 0, m.writer.Target)
	if err != nil {
		return err
	}
	m.keyTypes = map[string]string{}
	for _, c := range t.Columns {
		m.keyTypes[c.Name] = cmp.Or(c.KeyType, c.Type)
	}
	return nil
}

func isExactNumber(c plugins.Column) bool {
	return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64 || c.Kind == plugins.KindDecimal
}

// pick returns the finder's columns of a whole batch.
func (f *finder) pick(b *plugins.Batch) *plugins.Batch {
	picked := &plugins.Batch{Rows: b.Rows}
	for _, i := range f.columns {
		picked.Columns = append(picked.Columns, b.Columns[i])
	}
	return picked
}

// pickRows returns a copy of the finder's columns in some rows of a whole batch.
func (f *finder) pickRows(b *plugins.Batch, rows []int32) *plugins.Batch {
	picked := &plugins.Batch{Rows: len(rows), Columns: make([]plugins.Vector, len(f.columns))}
	for n, i := range f.columns {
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

// keys returns one key for each row of a batch that has only the finder's columns.
func (f *finder) keys(values *plugins.Batch) []string {
	keys := make([]string, values.Rows)
	for row := range keys {
		keys[row] = string(f.key.Append(nil, values, row))
	}
	return keys
}

// selects returns the condition for the values in some rows of a whole batch.
func (f *finder) selects(b *plugins.Batch, rows []int32) string {
	return f.sql.OneOf(f.named, f.keys(f.pickRows(b, rows)))
}
