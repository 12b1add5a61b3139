//go:build long

package oracle

import "testing"

func TestOwnSourceThroughViews(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (id NUMBER(9))", "CREATE TABLE other (id NUMBER(9))",
		"CREATE VIEW v AS SELECT id FROM t", "CREATE VIEW outer_v AS SELECT id FROM v")
	weftSays(t, 2, "which is where it writes", "copy", urlOf(s, "OUTER_V"), urlOf(s, "T"), "--append")
	weftSays(t, 0, "SUCCEEDED", "copy", urlOf(s, "OUTER_V"), urlOf(s, "OTHER"), "--append")
}
