package cli

import "testing"

func TestNewTableWithoutTheIncreasingColumnCanBeLeftOut(t *testing.T) {
	n := newNightShift(t)
	load := []string{"copy", n.source, n.target, "--incremental", "id"}
	n.run(load...).want(t, 0)
	n.exec(n.source, "CREATE TABLE notes (text text)")
	got := n.run(load...)
	if got.code == 0 {
		t.Fatal("a table without the column has passed")
	}
	got.want(t, got.code, "--exclude notes leaves this table out")
	n.run(append(load, "--exclude", "notes")...).want(t, 0)
}
