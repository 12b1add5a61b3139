package postgresql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// The tables of one run drop and add their common keys at the same time.
func TestKeysHaveDefinitionsWhileAnotherSessionDropsThem(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE c (n int CONSTRAINT k REFERENCES t)")
	session, err := s.newWriter("run", `{"table": "t"}`).DB.Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() {
		_, err := s.db.Query(t.Context(), s.name, `DO $$ BEGIN FOR i IN 1..200 LOOP
			ALTER TABLE c DROP CONSTRAINT k; COMMIT;
			ALTER TABLE c ADD CONSTRAINT k FOREIGN KEY (n) REFERENCES t; COMMIT;
			END LOOP; END $$`)
		done <- err
	}()
	for len(done) == 0 {
		keys, err := partitionKeys(t.Context(), session, sqlconn.Table{Name: "t"})
		if err != nil && plugins.ClassOf(err) != plugins.Transient {
			t.Fatal(err)
		}
		if len(keys) > 0 && !strings.HasPrefix(keys[0].Definition, "FOREIGN KEY (n)") {
			t.Fatalf("got the definition %q", keys[0].Definition)
		}
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}
