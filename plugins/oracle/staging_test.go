//go:build long

package oracle

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// The server has no view redaction_policies, as it seems to most accounts.
func TestStagingWithoutThePolicyOfTheTargetIsAskedForOnce(t *testing.T) {
	s := newSchema(t, `CREATE TABLE t (id NUMBER(9) PRIMARY KEY)`)
	state, rows := "--state-dir="+t.TempDir(), rig.File(t, "rows.csv", "id\n1\n2\n")
	replace := []string{"copy", rows, urlOf(s, "T"), "--replace", state}
	must(t, server.Declare(t.Context(), s.user, "T", "WRITE_POLICY", "YES"))
	must(t, server.Declare(t.Context(), s.user, "T", "POLICY", "NO"))
	weftSays(t, 0, "SUCCEEDED", replace...)

	s = newSchema(t, `CREATE TABLE t (id NUMBER(9) PRIMARY KEY)`)
	replace[2] = urlOf(s, "T")
	must(t, server.Declare(t.Context(), s.user, "T", "POLICY", "YES"))
	const refusal = "a security policy, which the staging table"
	weftSays(t, 2, refusal, "copy", rows, urlOf(s, "T"), state) // the rows of a file are staged too
	weftSays(t, 2, refusal, append(replace, "--run-id=asked")...)
	wantRows(t, s.stored("*", "T"))
	weftSays(t, 0, "", "accept", "asked", "always-load", state)
	for range 2 {
		weftSays(t, 0, "SUCCEEDED", replace...)
	}
	wantRows(t, s.stored("*", "T"), "1", "2")
}
