package lostrows

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/plugins"
)

func columnsOf(names string) (columns []plugins.Column) {
	for name := range strings.FieldsSeq(names) {
		columns = append(columns, plugins.Column{Name: name})
	}
	return columns
}

func TestRowsArePairedByTheFirstWrittenKey(t *testing.T) {
	for _, c := range []struct {
		rule, source, target, stored string
		keys                         [][]string
		want                         []rowdiff.Pair
	}{
		{"the first key", "id mail", "mail id", "", [][]string{{"id"}, {"mail"}}, []rowdiff.Pair{{0, 1}}},
		{"a key that is partly written is none", "a b", "id a b", "", [][]string{{"id", "a"}, {"b"}}, []rowdiff.Pair{{1, 2}}},
		{"without a key, all common columns", "a x b", "b own a", "", nil, []rowdiff.Pair{{0, 2}, {2, 0}}},
		{"another case", "ID n", "id n", "", [][]string{{"id"}}, []rowdiff.Pair{{0, 0}}},
		{"the same case first", "id", "ID id", "", nil, []rowdiff.Pair{{0, 1}}},
		{"the stored name", "uid id", "id n", "id n", [][]string{{"id"}}, []rowdiff.Pair{{0, 0}}},
	} {
		if got := pairKey(columnsOf(c.source), columnsOf(c.target), strings.Fields(c.stored), c.keys); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.rule, got, c.want)
		}
	}
}

func TestLossCountsAllRowsAndShowsTheFirst(t *testing.T) {
	var loss Loss
	for id := 39; id >= 10; id-- {
		row := rowdiff.Row{Key: map[string]*string{"id": new(fmt.Sprint(id))}}
		loss.add(describe(row, columnsOf("id part"), []rowdiff.Pair{{0, 0}, {1, 1}}))
	}
	if loss.Count != 30 || len(loss.Rows) != shownRows || loss.Rows[0] != `(id="10", part=NULL)` || !slices.IsSorted(loss.Rows) {
		t.Errorf("%+v", loss)
	}
}

func TestRefusalsHaveARemedyAndNoValue(t *testing.T) {
	alone := Loss{Count: 2, Rows: []string{`(mail="ann")`}, target: "users"}
	among := alone
	among.Table = "users"
	for _, c := range []struct {
		err      *plugins.Error
		reason   plugins.Reason
		cause    string
		excludes bool
	}{
		{alone.Refusal(), plugins.ReasonMassDelete, "would delete 2 rows", false},
		{among.Refusal(), plugins.ReasonMassDelete, "would delete 2 rows", true},
		{Referred{Loss: alone, Child: "posts"}.Refusal(), plugins.ReasonConfig, "users would change", false},
		{Referred{Loss: among, Child: "posts", Deletes: true}.Refusal(), plugins.ReasonConfig, "would change or delete", true},
	} {
		cause, hint := c.err.Err.Error(), c.err.Hint
		if c.err.Reason != c.reason || !strings.Contains(cause, c.cause) || strings.Contains(hint, "as it is") != c.excludes || strings.Contains(cause+hint, "ann") {
			t.Errorf("%s: %s; %s", c.err.Reason, cause, hint)
		}
	}
}
