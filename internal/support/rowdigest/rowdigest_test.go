package rowdigest

import (
	"encoding/json"
	"slices"
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

var byFirst = Columns{Key: []int{0}, Values: []Value{NewValue(0, "id"), NewValue(1, "v")}}

// batchOf has a row for each id, with the value that changes names, or else 0. It refuses the negative ids.
func batchOf(ids []int64, changes map[int64]int64) *plugins.Batch {
	b := plugins.NewBatch([]plugins.Column{{Kind: plugins.KindInt64}, {Kind: plugins.KindInt64}})
	for _, id := range ids {
		if id < 0 {
			b.Refuse(plugins.RowError{Raw: strconv.FormatInt(id, 10)}, 0)
			continue
		}
		b.Columns[0].AppendInt(id)
		b.Columns[1].AppendInt(changes[id])
		b.EndRow(0)
	}
	return b
}

// throughJSON returns a value as a later process gets it.
func throughJSON[T any](t *testing.T, value T) (read T) {
	t.Helper()
	text, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(text, &read)
	}
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func setOf(t *testing.T, ids []int64) (s Set) {
	for _, d := range byFirst.Of(batchOf(ids, nil)) {
		s.Add(d)
	}
	return throughJSON(t, s)
}

// changedRows leaves the rows of a batch that a set lacks.
func changedRows(t *testing.T, s Set, columns Columns, b *plugins.Batch) *plugins.Batch {
	t.Helper()
	c := s.Compare(columns, 1)
	for _, d := range columns.Of(b) {
		c.Add(0, d)
	}
	filter, rows := c.Result(0)
	throughJSON(t, filter).Apply(b)
	if b.RowsRead() != rows {
		t.Errorf("%d rows pass the filter, and the comparison has counted %d", b.RowsRead(), rows)
	}
	return b
}

func TestOnlyNewAndChangedRowsPass(t *testing.T) {
	known := setOf(t, []int64{1, -2, 3, 4, 9})
	now := func() *plugins.Batch { return batchOf([]int64{1, -2, 3, -5, 4, 6}, map[int64]int64{3: 1}) }
	b := changedRows(t, known, byFirst, now())
	if !slices.Equal(b.Columns[0].Ints, []int64{3, 6}) || len(b.Refused) != 1 || b.Refused[0].Raw != "-5" || b.Refused[0].Index != 1 {
		t.Errorf("rows %v, refused %v", b.Columns[0].Ints, b.Refused)
	}
}

// Row 3 changes, and returns to its old value.
func TestOutdatedRowsPass(t *testing.T) {
	for _, rows := range []int64{5, MaxDigests + 1} {
		var ids []int64
		for id := range rows {
			ids = append(ids, id)
		}
		known := setOf(t, ids)
		c := known.Compare(byFirst, 1)
		for _, d := range byFirst.Of(batchOf(ids, map[int64]int64{3: 1})) {
			c.Add(0, d)
		}
		passed := changedRows(t, known.Doubt(c.Outdated()), byFirst, batchOf(ids, nil)).Columns[0].Ints
		if !slices.Contains(passed, 3) || len(passed) > 4 {
			t.Errorf("of %d rows, these pass: %v", rows, passed)
		}
	}
}

func TestManyRowsAreKnownByGroups(t *testing.T) {
	var ids []int64
	for id := range int64(3 * MaxDigests) {
		ids = append(ids, id+1)
	}
	known := setOf(t, ids)
	if len(known.Digests) != MaxDigests {
		t.Fatalf("the set has %d digests", len(known.Digests))
	}
	now := func() *plugins.Batch { return batchOf(append(ids, 0), map[int64]int64{7: 1}) }
	passed := changedRows(t, known, byFirst, now()).Columns[0].Ints
	if !slices.Contains(passed, 0) || !slices.Contains(passed, 7) || len(passed) > 30 {
		t.Errorf("rows %v", passed)
	}
}
