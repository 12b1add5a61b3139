package decide

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// inspectTables takes lines such as "a database=other at=". Their words are those of the job and of the inspection in a transcript.
func inspectTables(t *testing.T, lines ...string) (all Ways, events []Inspected) {
	for _, text := range lines {
		l := parseLine(text)
		all = append(all, Way{Name: l.verb, Table: New(l.job(Sync))})
		events = append(events, l.inspected())
		if len(l.values) > 0 {
			t.Fatalf("%q has unknown words: %v", text, l.values)
		}
	}
	return all, events
}

func wantActions(t *testing.T, all Ways, want ...string) {
	t.Helper()
	var got []string
	for _, w := range all {
		got = append(got, strings.TrimSpace(string(w.Action.Do)+" "+w.Action.Why.Text))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the actions are\n%q\nwant\n%q", got, want)
	}
}

func TestStreamWritesIntoOneDatabase(t *testing.T) {
	all, events := inspectTables(t, "a database=other at=", "b", "c database=other", "d")
	all.Inspect(events, len(all))
	wantActions(t, all, "spool the target has no position", "stream", "spool the stream writes into another database", "stream")
}

func TestForeignKeysAreReadOnlyIfSomeTablesStayOutside(t *testing.T) {
	for _, c := range []struct {
		tables     []string
		tableCount int
		want       bool
	}{
		{[]string{"a", "b"}, 2, false},
		{[]string{"a at=", "b at="}, 2, false},
		{[]string{"a", "b at="}, 2, true},
		{[]string{"a", "b database=other"}, 2, true},
		{[]string{"a", "b"}, 3, true},
	} {
		all, events := inspectTables(t, c.tables...)
		if got := all.Inspect(events, c.tableCount); got != c.want {
			t.Errorf("%q of %d tables need the foreign keys: %v", c.tables, c.tableCount, got)
		}
	}
}

func TestLinkedTablesLeaveTheStreamTogether(t *testing.T) {
	all, events := inspectTables(t, "orders", "customers at=", "items", "prices", "notes")
	all.Inspect(events, 6)
	all.KeepLinkedTogether([][]string{{"orders", "customers"}, {"items", "prices"}, {"notes", "unlogged"}})
	want := []string{"spool foreign keys link it to customers", "spool the target has no position", "stream", "stream",
		"spool foreign keys link it to unlogged"}
	wantActions(t, all, want...)

	all.Inspect(events, 6)
	wantActions(t, all, want...)
}

func TestEndlessStreamLeavesTablesToTheirRuns(t *testing.T) {
	const hasRun, mayBeLinked = "spool it has a run in this round", "spool a new table may get a foreign key to it"
	const takesNone = "spool the job or its target takes no stream"
	for _, c := range []struct {
		second      Round
		wantOffered int
		want        []string
	}{
		{Round{IsIdle: true, AddsForeignKeys: true}, 2, []string{"stream", "stream", takesNone}},
		{Round{AddsForeignKeys: true}, 1, []string{"stream", hasRun, takesNone}},
		{Round{IsNew: true}, 1, []string{"stream", hasRun, takesNone}},
		{Round{IsNew: true, AddsForeignKeys: true}, 0, []string{mayBeLinked, mayBeLinked, mayBeLinked}},
	} {
		all, events := inspectTables(t, "a stream=endless", "b stream=endless", "c stream=endless database=")
		if offered := all.BeginEndlessStream([]Round{{IsIdle: true}, c.second, {IsIdle: true}}); offered != c.wantOffered {
			t.Errorf("%+v: %d tables may join, want %d", c.second, offered, c.wantOffered)
		}
		all.Inspect(events, len(all))
		wantActions(t, all, c.want...)
	}
}

func TestWhyLeavesStream(t *testing.T) {
	joined := cdc.TableState{Definition: "d1", Storage: "s1", Dependencies: "t1", Partitioning: partitions("12")}
	for words, want := range map[string]Code{
		"": "", "has-days=23": "", "definition=d2": SchemaChanged, "storage=s2": SchemaChanged, "types=t2": SchemaChanged,
		"unordered=deferrable": Unordered, "unlogged=temporary definition=d2": NotLogged,
	} {
		if got := WhyLeavesStream(joined, parseLine("inspected "+words).inspected().Source); got.Code != want {
			t.Errorf("%q: the reason is %+v, want the code %q", words, got, want)
		}
	}
}
