//go:build long

package hbase

import "testing"

func TestSyncChangesNoValue(t *testing.T) {
	u := newFixture(t).syncUser(t)
	u.DiffFlags = []string{"--target-reader", `column=[{"name": "a:id"}, {"name": "a:v"}]`}
	u.ProveLongNumbers()
}
