package sqldb

import (
	"context"
	"strconv"
	"testing"
)

func TestInterpolate(t *testing.T) {
	numbered := Dialect{Placeholder: func(n int) string { return "$" + strconv.Itoa(n) }}
	marked := Dialect{Placeholder: func(int) string { return "?" }}
	quote := func(text string) string { return "'" + text + "'" }
	for _, c := range []struct {
		d         Dialect
		statement string
		args      []any
		want      string
	}{
		{numbered, "a = $1 AND b = $2 OR c = $3", []any{"$2 ?", 5, int64(-6)}, "a = '$2 ?' AND b = 5 OR c = -6"},
		{marked, "a = ? AND b = ?", []any{"?", 5}, "a = '?' AND b = 5"},
		{marked, "SELECT '?'", nil, "SELECT '?'"},
		{marked, "a = ?", []any{1, 2}, ""},
		{marked, "a = ?", []any{1.5}, ""},
	} {
		if got, err := c.d.Interpolate(c.statement, c.args, quote); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s %v: %s, %v, want %s", c.statement, c.args, got, err, c.want)
		}
	}
}

// What locks and limits a query stands where each database has it.
func TestReadingACheckpointRow(t *testing.T) {
	c := Checkpoints{Table: "c", Run: "r", Dialect: Dialect{Quotes: '"', Placeholder: func(int) string { return "?" }, LockHint: " WITH (UPDLOCK)", LockClause: " FOR UPDATE"}}
	seen := &seenQueries{}
	for _, lock := range []bool{false, true} {
		if _, err := c.read(t.Context(), seen, 1, lock); err != nil {
			t.Fatal(err)
		}
	}
	const columns = `SELECT "generation", "attempt", "sequence", "manifest" FROM c`
	if want := columns + ` WHERE "run" = ? AND "split" = ?`; seen.list[0] != want {
		t.Errorf("got %s, want %s", seen.list[0], want)
	}
	if want := columns + ` WITH (UPDLOCK) WHERE "run" = ? AND "split" = ? FOR UPDATE`; seen.list[1] != want {
		t.Errorf("got %s, want %s", seen.list[1], want)
	}
}

// seenQueries is a Conn that answers nothing.
type seenQueries struct {
	Conn
	list []string
}

func (s *seenQueries) Query(_ context.Context, query string, _ ...any) ([][]*string, error) {
	s.list = append(s.list, query)
	return nil, nil
}
