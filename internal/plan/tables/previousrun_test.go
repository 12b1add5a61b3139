package tables_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/plugins"
)

// changingSource answers each call with the next of its lists, in which a letter is a table.
type changingSource struct {
	source
	lists []string
	calls int
}

func (s *changingSource) List(ctx context.Context, c plugins.Config, setup plugins.Setup, schema string) ([]plugins.Table, error) {
	names := strings.Split(s.lists[min(s.calls, len(s.lists)-1)], "")
	s.calls++
	return source{"shop": names}.List(ctx, c, setup, schema)
}

// prover is a reader that knows which letters are tables.
type prover struct {
	plugins.Reader
	existing string
}

func (prover) Close() error { return nil }

func (p prover) IsAbsent(_ context.Context, schema, table string) (bool, error) {
	return schema != "shop" || !strings.Contains(p.existing, table), nil
}

func TestRunListsAgainWhileAKnownTableIsMissingAndExists(t *testing.T) {
	for name, c := range map[string]struct {
		existing        string
		lists, vanished []string
	}{
		"no table has changed":               {"abc", []string{"abc"}, nil},
		"a table is new":                     {"abcd", []string{"abcd"}, nil},
		"a table is dropped":                 {"ac", []string{"ac"}, []string{"shop.b"}},
		"a table is altered twice":           {"abc", []string{"ac", "ac", "abc"}, nil},
		"two tables are altered in turn":     {"abc", []string{"ac", "ab", "abc"}, nil},
		"one is dropped, and one is altered": {"ac", []string{"a", "ac"}, []string{"shop.b"}},
		"the account no longer sees a table": {"abc", []string{"ab", "ab", "ab", "ab", "ab"}, []string{"shop.c"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := &changingSource{lists: c.lists}
			o, err := loadJob(t, s, prover{existing: c.existing}, `{"match": "*"}`)
			if err != nil {
				t.Fatal(err)
			}
			root := checkpoint.Root{FS: mem.New(mem.Options{}).Client(), Dir: "/weft"}
			if err := root.PutKnownTables(t.Context(), o.Spec.SeriesName(), []string{"shop.a", "shop.b", "shop.c"}); err != nil {
				t.Fatal(err)
			}
			list, err := tables.ListForRun(t.Context(), o, root)
			if err != nil {
				t.Fatal(err)
			}
			got := strings.ReplaceAll(strings.Join(tables.SourceNames(list.Tables), ""), "shop.", "")
			if want := c.lists[len(c.lists)-1]; got != want || !slices.Equal(list.Vanished, c.vanished) || s.calls != len(c.lists) {
				t.Errorf("after %d lists the run has the tables %s and lacks %q; want %d lists, %s and %q", s.calls, got, list.Vanished, len(c.lists), want, c.vanished)
			}
		})
	}
}
