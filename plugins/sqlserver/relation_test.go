//go:build long

package sqlserver

import "testing"

func TestOwnSourceThroughViews(t *testing.T) {
	target := newSchema(t, "CREATE TABLE ~.t (id int)", "CREATE VIEW ~.v AS SELECT id FROM ~.t")
	source := newSchema(t, "CREATE VIEW ~.t AS SELECT id FROM "+target.expand("~.v"))
	target.weftFrom(source, "copy", "t", 2, "which is where it writes", "--append")
	newSchema(t).weftFrom(source, "copy", "t", 0, "SUCCEEDED")
}
