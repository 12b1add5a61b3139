package cdc

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Each read of a slot decodes from the oldest open transaction on, so a run must not read twice. The changed table and the
// idle one have the same position, but different ones after their queries.
func TestRunLetsPostgreSQLDecodeOnce(t *testing.T) {
	for name, flags := range map[string][]string{"stream": nil, "spool": {"--setting=verify=checksum"}} {
		t.Run(name, func(t *testing.T) {
			source, requests := dbrig.BehindProxy(dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "CREATE TABLE idle (id int PRIMARY KEY)"))
			target, flags := dbrig.NewSQLite(t), dbrig.ByLog(append(flags, "--reader", "tls.mode=off")...)
			source.SyncSays(target, 0, "SUCCEEDED", flags...)
			var reads atomic.Int64
			requests.BeforeRequest(func(piece []byte) {
				reads.Add(int64(bytes.Count(piece, []byte("START_REPLICATION")) + bytes.Count(piece, []byte("pg_logical_slot_peek"))))
			})
			for id := range 2 {
				source.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 0)", id))
				source.SyncSays(target, 0, "1 inserted", flags...)
				if n := reads.Swap(0); n != 1 {
					t.Errorf("run %d has read the slot %d times", id+2, n)
				}
			}
		})
	}
}
