package dbrig

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/cluster"
)

// longestPause bounds the time between two questions of Eventually.
const longestPause = 500 * time.Millisecond

// Eventually asks until the answer is yes. After each no it rests four times as long as the question has taken. A question
// may start a process or a session, and would otherwise take a whole processor from the run that it waits for.
func Eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	err := cluster.Await(t.Context(), time.Minute, what, func(context.Context) error {
		asked := time.Now()
		if holds() {
			return nil
		}
		<-time.After(min(4*time.Since(asked), longestPause))
		return errors.New("not yet")
	})
	if err != nil {
		t.Fatal(err)
	}
}

// AwaitTrue waits until a condition in SQL holds.
func (d *Database) AwaitTrue(condition string) {
	d.T.Helper()
	Eventually(d.T, condition, func() bool { return d.Rows("SELECT CASE WHEN " + condition + " THEN 1 END")[0] == "1" })
}

// Must returns a function that gives the value, or fails its test with the error.
func Must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// Expect checks the rows of a query.
func (d *Database) Expect(query string, want ...string) {
	d.T.Helper()
	if diff := cmp.Diff(want, d.Rows(query)); diff != "" {
		d.T.Errorf("%s (-want +got):\n%s", query, diff)
	}
}

// Same checks that two lists of rows are equal, and not empty.
func Same(t *testing.T, what string, want, got []string) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" || len(want) == 0 {
		t.Errorf("%s, %d lines (-want +got):\n%s", what, len(want), diff)
	}
}

// Equals checks that each query has the same rows in both databases.
func (d *Database) Equals(target *Database, queries ...string) {
	target.T.Helper()
	for _, query := range queries {
		Same(target.T, query, d.Rows(query), target.Rows(query))
	}
}
