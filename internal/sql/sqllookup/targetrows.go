package sqllookup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// TargetRows reads rows of a sync's target on a connection of its own, in the types that are written.
type TargetRows struct {
	*readback.Normalizer
	Key     rowkey.Key
	Columns []sqlread.KeyColumn // of the key
	SQL     sqlread.SQL
	IsLive  string // selects the rows that are not marked as deleted
	// MayRespell says that the server may return another text for a column than was written, as for an ENUM.
	MayRespell bool
	speller    *sqlread.Speller

	Reader  sqldb.TableReader
	Job     *sqlread.Job // of reader
	From    []plugins.Column
	convert *plugins.BatchConverter
	batch   *plugins.Batch
	Refused plugins.Refusals
	Sum     *sqlread.RowSum // if not nil, it gets the rows before their conversion
}

// ReadTarget returns a reader of some columns of the target, which include the key. t describes the target or its copy.
func ReadTarget(ctx context.Context, w *sqlwrite.Writer, t *sqldb.Table, columns []plugins.Column, key []string) (_ *TargetRows, err error) {
	p, err := w.Migrator.LoadPlan()
	if err != nil {
		return nil, err
	}
	r := &TargetRows{IsLive: w.LiveCondition(t)}
	columns, forms := slices.Clone(columns), make([]readback.Form, len(columns))
	for i := range columns {
		// A value that the server respells is compared as it is. A Comparer asks the server for that spelling.
		if c, _ := t.Column(columns[i].Name); c.Form != readback.NotNullOnly {
			forms[i] = c.Form
		} else {
			r.MayRespell = true
		}
		if p != nil && p.IgnoresZeros && sqldb.HasAnyScale(columns[i]) {
			forms[i] = readback.JSONContent
		}
		columns[i].Nullable = true
	}
	for _, i := range sqldb.KeyOf([][]string{key}, columns) {
		r.Key = append(r.Key, rowkey.KeyColumn{Index: i, Scale: columns[i].Scale})
		r.Columns = append(r.Columns, sqlread.KeyColumn{Name: columns[i].Name, Kind: columns[i].Kind})
	}
	name := sqlconn.Table{Schema: t.Schema, Name: w.Target.Name}
	if r.Reader, err = w.DB.NewTableReader(name, columns); err != nil {
		return nil, err
	}
	if r.From, r.convert, err = sqldb.DescribeReadBack(ctx, r.Reader, columns, w.Setup.Zone); err != nil {
		return nil, err
	}
	shared := r.Reader.(sqlread.SchemaLister).Shared()
	shared.Setup.Columns = r.From
	r.speller = shared.NewSpeller()
	r.Normalizer, r.Job, r.SQL, r.batch = readback.NewNormalizer(forms), &shared.Job, shared.Job.SQL, plugins.NewBatch(r.From)
	r.SQL.TypedLiteral = w.System.Merger.KeyLiteral
	if r.SQL.TypedLiteral != nil {
		if err := r.readKeyTypes(ctx, name); err != nil {
			return nil, errors.Join(err, r.Reader.Close())
		}
	}
	return r, nil
}

// readKeyTypes gives the columns of the key their declared types.
func (r *TargetRows) readKeyTypes(ctx context.Context, name sqlconn.Table) error {
	t, err := r.Reader.(sqlread.Catalog).DescribeTable(ctx, 0, name)
	for _, c := range t.Columns {
		if i := slices.IndexFunc(r.Columns, func(k sqlread.KeyColumn) bool { return k.Name == c.Name }); i >= 0 {
			r.Columns[i].Type = cmp.Or(c.KeyType, c.Type)
		}
	}
	return err
}

// Each passes batches with the live rows that a condition selects to visit, until that fails. It leaves out rows that
// cannot be read, and adds those that do not fit the written types to r.refused.
func (r *TargetRows) Each(ctx context.Context, condition string, visit func(*plugins.Batch) error) error {
	r.Job.Where = r.IsLive + " AND " + condition
	if err := r.Reader.Open(ctx, plugins.Split{Label: "the target", Data: []byte("{}")}, ""); err != nil {
		return err
	}
	return r.ReadOpen(ctx, visit)
}

// ReadOpen passes the batches of the split that the reader has open to visit, until that fails.
func (r *TargetRows) ReadOpen(ctx context.Context, visit func(*plugins.Batch) error) (err error) {
	for err == nil {
		r.batch.Reset(r.From)
		if err = r.Reader.Read(ctx, r.batch); err == io.EOF {
			return nil
		} else if err == nil {
			if r.Sum != nil {
				r.Sum.Add(r.batch)
			}
			r.Refused.Reset(r.batch.Rows)
			r.convert.Convert(r.batch, &r.Refused)
			err = visit(r.batch)
		}
	}
	return err
}

// between returns the condition for two keys without NULL, and for those that the server sorts between them.
func (r *TargetRows) between(first, last string) string {
	tuple := func(key string) (t sqlread.Tuple) {
		for _, value := range rowkey.Values(key) {
			t = append(t, *value)
		}
		return t
	}
	return r.SQL.AtOrAfter(r.Columns, tuple(first)) + " AND " + r.SQL.AtOrBefore(r.Columns, tuple(last))
}

// OneOf returns the condition for some keys.
func (r *TargetRows) OneOf(keys []string) string { return r.SQL.OneOf(r.Columns, keys) }

// keysPerRange is the least number of consecutive keys that are worth a statement of their own.
const keysPerRange = 200

// ConditionsFor divides keys into groups, each with the condition that selects it. New rows mostly have consecutive
// numbers. A server finds those much faster as a range than as a list.
func (r *TargetRows) ConditionsFor(keys []string) iter.Seq2[[]string, string] {
	return func(yield func([]string, string) bool) {
		var ranges [][]string
		listed := keys
		if len(r.Key) == 1 && r.Columns[0].Kind == plugins.KindInt64 && r.From[r.Key[0].Index].Kind == plugins.KindInt64 {
			ranges, listed = consecutiveKeys(keys)
		}
		for _, group := range ranges {
			if !yield(group, r.between(group[0], group[len(group)-1])) {
				return
			}
		}
		for group := range slices.Chunk(listed, sqldb.KeysPerStatement) {
			if !yield(group, r.OneOf(group)) {
				return
			}
		}
	}
}

// consecutiveKeys finds the ranges among keys of one integer. It sorts keys.
func consecutiveKeys(keys []string) (ranges [][]string, others []string) {
	slices.Sort(keys) // a key begins with one byte for its length, so positive numbers ascend
	follows := func(earlier, key string) bool {
		a, errA := strconv.ParseUint(earlier[1:], 10, 63)
		b, errB := strconv.ParseUint(key[1:], 10, 63)
		return errA == nil && errB == nil && b == a+1
	}
	for len(keys) > 0 {
		n := 1
		for n < len(keys) && follows(keys[n-1], keys[n]) {
			n++
		}
		if n >= keysPerRange {
			ranges = append(ranges, keys[:n])
		} else {
			others = append(others, keys[:n]...)
		}
		keys = keys[n:]
	}
	return ranges, others
}
