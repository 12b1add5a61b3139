package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// SQLite gives a missing table the code SQLITE_SCHEMA if another connection creates a table at the same moment.
func TestMissingTableIsNoPassingFaultWhileOthersAreCreated(t *testing.T) {
	db, err := sql.Open("sqlite", filepath.Join(t.TempDir(), "a.db")+"?_pragma=journal_mode(wal)&_pragma=synchronous(off)&_pragma=busy_timeout(60000)")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(t.Context(), "CREATE TABLE first (id integer)"); err != nil {
		t.Fatal(err)
	}
	creating, stop := context.WithCancel(t.Context())
	var creator sync.WaitGroup
	defer creator.Wait()
	creator.Go(func() {
		defer stop()
		for i := range 300 {
			if _, err := db.ExecContext(t.Context(), fmt.Sprintf("CREATE TABLE t%d (id integer)", i)); err != nil {
				t.Error(err)
				return
			}
		}
	})
	for creating.Err() == nil {
		_, err := db.ExecContext(t.Context(), "INSERT INTO missing VALUES (1)")
		if err = wrapError("insert", err); plugins.ClassOf(err) != plugins.Fatal || plugins.ReasonOf(err) != plugins.ReasonNotFound {
			t.Fatalf("class %v: %v", plugins.ClassOf(err), err)
		}
	}
}
