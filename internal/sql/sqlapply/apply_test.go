package sqlapply

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// fakeTable has keys of one letter, and ignores their case. It notes each change in a transcript.
type fakeTable struct {
	changelog.AppliedTable
	name   string
	traits Traits
	// live and softDeleted are the stored keys. referenced has those to which a child refers, until any row is updated.
	live, softDeleted, referenced string
	transcript                    *[]string
}

func batchOf(keys string) []*plugins.Batch {
	b := plugins.NewBatch([]plugins.Column{{Name: "id", Kind: plugins.KindInt64}})
	for _, key := range keys {
		b.Columns[0].AppendInt(int64(key))
		b.EndRow(0)
	}
	return []*plugins.Batch{b}
}

func (t *fakeTable) Traits() Traits { return t.traits }

func (t *fakeTable) ConvertKeys(b *plugins.Batch) (stored, normal []string) {
	for row := range b.Rows {
		stored = append(stored, string(rune(b.Columns[0].Ints[row])))
	}
	return stored, stored
}

func (t *fakeTable) ConvertRows(_ context.Context, b *plugins.Batch) (rows []int32, keys []string, _ error) {
	for row := range b.Rows {
		rows = append(rows, int32(row))
	}
	_, keys = t.ConvertKeys(b)
	return rows, keys, nil
}

func (t *fakeTable) LookUp(_ context.Context, keys []string, visit func(string, bool) error) error {
	for key := range strings.SplitSeq(t.live+t.softDeleted, "") {
		if strings.Contains(strings.ToLower(strings.Join(keys, "")), key) {
			if err := visit(key, strings.Contains(t.live, key)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *fakeTable) note(verb string, b *plugins.Batch, rows []int32) (int64, error) {
	keys, _ := t.ConvertKeys(b)
	for _, row := range rows {
		*t.transcript = append(*t.transcript, verb+" "+t.name+"."+keys[row])
	}
	return 0, nil
}

func (t *fakeTable) Insert(_ context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	return t.note("insert", b, rows)
}

func (t *fakeTable) Update(_ context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	return t.note("update", b, rows)
}

func (t *fakeTable) UpdateExisting(context.Context, *plugins.Batch, []int32) (int64, error) {
	return 0, errors.New("a small batch has trusted the log")
}

func (t *fakeTable) Hash(*plugins.Batch) uint64 { return 0 }

func (t *fakeTable) DeleteUnlessReferenced(_ context.Context, keys []string) ([]string, string, error) {
	for i, key := range keys {
		if strings.Contains(t.referenced, key) && !strings.Contains(strings.Join(*t.transcript, ""), "update") {
			return keys[i:], "child", nil
		}
		*t.transcript = append(*t.transcript, "delete "+t.name+"."+key)
	}
	return nil, "", nil
}

func (t *fakeTable) DeleteEqualRows(_ context.Context, gone []*plugins.Batch) (rows, bytes int64, _ error) {
	*t.transcript = append(*t.transcript, "delete from "+t.name)
	return int64(gone[0].Rows), 0, nil
}

// fakeTransaction makes no try, which only a large batch needs. The tests of test/cdc have those.
type fakeTransaction struct{}

func (fakeTransaction) Check() error { return nil }

func (fakeTransaction) Try(context.Context, func() error) (bool, error) {
	return false, errors.New("a small batch has asked for a try")
}

func TestApply(t *testing.T) {
	keyed, key := Traits{HasKey: true}, []string{"fk"}
	parent, child := Traits{HasKey: true, ReferencedBy: key}, Traits{HasKey: true, ForeignKeys: key}
	// change has the changed keys, and those of them that still have a row.
	type change struct {
		table      fakeTable
		keys, rows string
	}
	for _, c := range []struct {
		name    string
		changes []change
		want    string
	}{
		{"deletes free unique values, and so do updates", []change{{fakeTable{name: "t", traits: keyed, live: "ab"}, "cabd", "cb"}},
			"delete t.a, update t.b, insert t.c; +1 ~1 -1"},
		{"a tree gets its new parents first", []change{{fakeTable{name: "t", traits: Traits{HasKey: true, ForeignKeys: key, ReferencedBy: key}, live: "a"}, "ab", "ab"}},
			"insert t.b, update t.a; +1 ~1 -0"},
		{"a parent is deleted when its child has moved", []change{{fakeTable{name: "c", traits: child, live: "xy"}, "xy", "x"},
			{fakeTable{name: "p", traits: parent, live: "ab", referenced: "b"}, "abn", "n"}},
			"delete c.y, delete p.a, insert p.n, update c.x, delete p.b; +0 ~1 -1; +1 ~0 -2"},
		{"a parent keeps its child", []change{{fakeTable{name: "p", traits: parent, live: "a", referenced: "a"}, "a", ""}},
			"p: a deleted row still has children in child"},
		{"a row comes back after a soft delete", []change{{fakeTable{name: "t", traits: keyed, softDeleted: "ab"}, "ab", "a"}},
			"update t.a; +1 ~0 -0"},
		{"deleted rows are kept", []change{{fakeTable{name: "t", traits: Traits{HasKey: true, KeepsDeletedRows: true}, live: "a"}, "a", ""}},
			"; +0 ~0 -0"},
		{"the target ignores case", []change{{fakeTable{name: "t", traits: keyed, live: "a"}, "A", "A"}},
			"t: the target takes two keys of the source for equal, or spells a key in another way"},
		{"no key", []change{{fakeTable{name: "t"}, "a", "bb"}}, "delete from t, insert t.b, insert t.b; +2 ~0 -1"},
		{"no key, but children", []change{{fakeTable{name: "t", traits: Traits{ReferencedBy: key}}, "a", ""}}, "t: it has children, but no key"},
	} {
		var transcript []string
		var tables []*changelog.TableChanges
		for _, change := range c.changes {
			change.table.transcript = &transcript
			changes := &changelog.TableChanges{Table: &change.table, Keys: batchOf(change.keys), Rows: batchOf(change.rows)}
			if !change.table.traits.HasKey {
				changes.Gone, changes.Keys = changes.Keys, nil
			}
			tables = append(tables, changes)
		}
		failed, err := Apply(t.Context(), tables, fakeTransaction{})
		got := strings.Join(transcript, ", ")
		for _, table := range tables {
			got += fmt.Sprintf("; +%d ~%d -%d", table.Changes.Inserted, table.Changes.Updated, table.Changes.Deleted)
		}
		if err != nil {
			got = failed.(*fakeTable).name + ": " + err.Error()
		}
		if got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}
