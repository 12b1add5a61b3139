//go:build long

package iceberg_test

import "testing"

func TestNewMaskLeavesNoClearValues(t *testing.T) {
	tb, source := newTable(t), pairs(t, `[1,"a"]`, `[2,"b"]`)
	tb.syncFrom(source, "--key=id", "--deletes=keep").Want(t, 0)
	wantFailure(t, "the rows that the source has deleted", tb.syncFrom(source, "--deletes=keep", "--mask=v"))
	wantFailure(t, "sync once with --prune", tb.syncFrom(source, "--deletes=keep", "--drop=v"))
	tb.syncFrom(source, "--deletes=keep", "--drop=v", "--prune").Want(t, 0)
	tb.syncFrom(source, "--deletes=keep", "--drop=v").Want(t, 0)
	tb.has(`[1]`, `[2]`)
}
