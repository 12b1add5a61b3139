//go:build long

package sqlserver

import "testing"

func TestStagingWithoutTheProtectionOfTheTargetIsAskedForOnce(t *testing.T) {
	for want, protect := range map[string]string{
		"a security policy": "ALTER TABLE ~.t ENABLE ROW LEVEL SECURITY",
		"a masked column":   "INSERT INTO sys.masked_columns VALUES ('~.t'::regclass, 'n')",
	} {
		s := newSchema(t)
		n := s.nightly()
		n.Change("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 1)")
		n.Sync(0, "1 inserted")
		s.stored("CREATE POLICY hides ON ~.t USING (id > 0)") // it is not enabled
		n.Change("INSERT INTO t VALUES (2, 2)")
		n.Sync(0, "1 inserted")
		s.stored(protect)
		n.Change("INSERT INTO t VALUES (3, 3)")
		n.Accept(want+", which the staging table", "always-load")
		s.equal(s.stored("SELECT id FROM ~.t ORDER BY id"), "1", "2")
		n.Sync(0, "1 inserted")
		n.Change("INSERT INTO t VALUES (4, 4)")
		n.Sync(0, "1 inserted")
	}
}
