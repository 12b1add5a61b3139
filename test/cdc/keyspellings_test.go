package cdc

import (
	"bytes"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The target ignores the case of its key, and the source does not. The source changes while a sync by log compares it, so
// the sync reads the changed keys again.
func TestBusyComparisonKeepsKeysApartThatDifferInCase(t *testing.T) {
	const (
		beforeTheRead = "CREATE TABLE IF NOT EXISTS `_weft_"
		afterTheRead  = "SELECT COUNT(*) FROM `_weft_"
		addsRed       = "INSERT INTO t VALUES ('Red', 7)"
		isRefused     = 4
	)
	for name, c := range map[string]struct {
		before, moment, meanwhile string
		code                      int
		want                      []string
	}{
		"another row changes":    {addsRed, afterTheRead, "UPDATE t SET n = 9 WHERE k = 'busy'", isRefused, []string{"busy|1", "red|1"}},
		"the new key changes":    {addsRed, afterTheRead, "UPDATE t SET n = 8 WHERE k = 'Red'", isRefused, []string{"busy|1", "red|1"}},
		"the old key changes":    {addsRed, afterTheRead, "UPDATE t SET n = 8 WHERE k = 'red'", isRefused, []string{"busy|1", "red|1"}},
		"the new key goes again": {addsRed, afterTheRead, "DELETE FROM t WHERE k = 'Red'", 0, []string{"busy|2", "red|1"}},
		"a key comes and goes":   {"SELECT", afterTheRead, addsRed + "; DELETE FROM t WHERE k = 'Red'", 0, []string{"busy|2", "red|1"}},
		"the case changes early": {"SELECT", beforeTheRead, "UPDATE t SET k = 'Red' WHERE k = 'red'", 0, []string{"busy|2", "Red|1"}},
		"the case changes late":  {"SELECT", afterTheRead, "UPDATE t SET k = 'Red' WHERE k = 'red'", 0, []string{"busy|2", "Red|1"}},
	} {
		t.Run(name, func(t *testing.T) {
			source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (k varchar(9) PRIMARY KEY, n int)", "INSERT INTO t VALUES ('red', 1), ('busy', 2)", c.before)
			target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (k varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY, n int)", "INSERT INTO t VALUES ('red', 1), ('busy', 1)")
			proxied, p := dbrig.BehindProxy(target)
			var once sync.Once
			p.BeforeRequest(func(request []byte) {
				if bytes.Contains(request, []byte(c.moment)) && bytes.Contains(request, []byte("_new_t")) {
					once.Do(func() { source.Exec(c.meanwhile) })
				}
			})
			source.SyncSays(proxied, c.code, "", source.WithSlot([]string{"--by", "log", "--with", "schema", "--take-over", "--writer", "tls.mode=off"})...)
			once.Do(func() { t.Error("the source has not changed during the sync") })
			target.Expect("SELECT k, n FROM t ORDER BY k", c.want...)
		})
	}
}
