//go:build long

package hbase

import "testing"

func TestDiffFindsThePositionOfATable(t *testing.T) {
	u := newFixture(t).syncUser(t, "--table", "t").UseLoggedSource().UseStream()
	u.ProveLaggingDiff("--table", "t", "--target-reader", `column=[{"name": "a:id"}, {"name": "a:v"}]`)
}
