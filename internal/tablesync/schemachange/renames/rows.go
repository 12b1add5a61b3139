package renames

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is a source or a target that can be read.
type Table struct {
	Columns []plugins.Column
	// Open makes a reader of some columns. It is nil if the rows cannot be read.
	Open func(ctx context.Context, columns []plugins.Column) (plugins.Reader, error)
	// ReadsAllColumns says that Open must get all Columns.
	ReadsAllColumns bool
}

const (
	// A sample ends after rowsToKeep wanted rows. It ends after rowsToRead rows if one of them is wanted.
	rowsToKeep, rowsToRead = 20_000, 500_000
	// keysToLookUp is the length of a list that each server takes.
	keysToLookUp = 500
	// longestValue cuts the values that a sample keeps.
	longestValue = 200
)

// row has values as texts. NULL is empty, as some targets store it.
type row []string

// side reads some columns of a table.
type side struct {
	Table
	read []plugins.Column
}

func (s side) define(ctx context.Context) (_ *plugins.Definition, err error) {
	reader, err := s.Open(ctx, s.read)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	if definer, ok := plugins.As[plugins.Definer](reader); ok {
		return definer.Define(ctx)
	}
	return nil, nil
}

// sample returns the first wanted rows, also beside an error. isAll says that the table has rows, and no further wanted one.
func (s side) sample(ctx context.Context, isWanted func(row) bool) (rows []row, isAll bool, _ error) {
	read, wantsMore := 0, true
	err := s.each(ctx, nil, nil, func(r row) bool {
		read++
		if isWanted(r) {
			rows = append(rows, r)
		}
		wantsMore = len(rows) == 0 || len(rows) < rowsToKeep && read < rowsToRead
		return wantsMore
	})
	return rows, read > 0 && wantsMore, err
}

// spread chooses the rows that are looked up.
func spread(rows []row) (some []row) {
	for n := range min(len(rows), keysToLookUp) {
		some = append(some, rows[n*len(rows)/min(len(rows), keysToLookUp)])
	}
	return some
}

// lookUp passes each row of the other side to visit, with each row of this side that has its key.
func (s side) lookUp(ctx context.Context, key []int, others []row, visit func(other, own row)) error {
	keyOf := func(r row) string { return string(rowkey.JoinKey(pick.At(r, key)...)) }
	byKey := map[string][]row{}
	var keys []row
	for _, r := range others {
		if byKey[keyOf(r)] == nil {
			keys = append(keys, pick.At(r, key))
		}
		byKey[keyOf(r)] = append(byKey[keyOf(r)], r)
	}
	if keys == nil {
		return nil
	}
	return s.each(ctx, key, keys, func(own row) bool {
		for _, other := range byKey[keyOf(own)] {
			visit(other, own)
		}
		return true
	})
}

// each passes rows to visit until that returns false. A database leaves out the rows that have none of the keys.
func (s side) each(ctx context.Context, key []int, keys []row, visit func(row) bool) (err error) {
	delivered := pick.If(s.ReadsAllColumns, s.Columns, s.read)
	reader, err := s.Open(ctx, delivered)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	places := make([]int, len(s.read))
	for n, c := range s.read {
		places[n] = indexOf(delivered, c.Name)
	}
	splits, err := splitsOf(ctx, reader, selectionOf(delivered, pick.At(places, key), keys))
	if err != nil {
		return err
	}
	b := plugins.NewBatch(delivered)
	for _, split := range splits {
		for err = reader.Open(ctx, split, ""); err == nil; err = ctx.Err() {
			b.Reset(delivered)
			if err = reader.Read(ctx, b); err != nil {
				break
			}
			if len(b.Refused) > 0 {
				return errUnreadableRow
			}
			for i := range b.Rows {
				if !visit(rowOf(b, i, places)) {
					return nil
				}
			}
		}
		if err != io.EOF {
			return err
		}
	}
	return nil
}

var errUnreadableRow = &plugins.Error{Class: plugins.Fatal, Op: "read old rows", Err: errors.New("a row cannot be read")}

func splitsOf(ctx context.Context, reader plugins.Reader, selection plugins.RowSelection) ([]plugins.Split, error) {
	if selector, ok := plugins.As[plugins.RowSelector](reader); ok {
		splits, _, err := selector.SelectRows(ctx, selection)
		return splits, err
	}
	if splitter, ok := plugins.As[plugins.Splitter](reader); ok {
		return splitter.Splits(ctx, 1)
	}
	return []plugins.Split{{Label: "everything", Rows: -1}}, nil
}

// selectionOf selects all rows unless the key has only integers and texts.
func selectionOf(columns []plugins.Column, key []int, keys []row) plugins.RowSelection {
	values := plugins.NewBatch(pick.At(columns, key))
	for _, r := range keys {
		for n, text := range r {
			switch number, err := strconv.ParseInt(text, 10, 64); {
			case columns[key[n]].Kind == plugins.KindString:
				values.Columns[n].AppendString(text)
			case columns[key[n]].Kind == plugins.KindInt64 && err == nil:
				values.Columns[n].AppendInt(number)
			default:
				return plugins.RowSelection{}
			}
		}
		values.Rows++
	}
	return plugins.RowSelection{Columns: key, Values: values}
}

func rowOf(b *plugins.Batch, i int, places []int) row {
	r := make(row, len(places))
	for n, place := range places {
		if v := &b.Columns[place]; !v.IsNull(i) {
			text := plugins.AppendText(nil, v, i, plugins.AnyScale)
			r[n] = plainText(strings.ToValidUTF8(string(text[:min(len(text), longestValue)]), "?"), v.Kind)
		}
	}
	return r
}

// plainText removes the spaces and zeros with which a type fills a value.
func plainText(text string, kind plugins.Kind) string {
	if kind == plugins.KindDecimal && strings.Contains(text, ".") {
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return strings.TrimRight(text, " ")
}

// digitOf has the booleans as a target without that type stores them.
var digitOf = map[string]string{"false": "0", "true": "1"}

func areEqual(a, b string) bool {
	return a == b || a != "" && b != "" && (digitOf[a] == b || digitOf[b] == a)
}
