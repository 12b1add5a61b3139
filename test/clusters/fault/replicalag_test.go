//go:build long

package fault

import (
	"context"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The source fails over to a replica that lacks the newest row of the plan. The run fails with this cause. It can
// continue when the replica has caught up.
func TestF18FailoverToALaggingReplica(t *testing.T) {
	singleCluster.acquire(t)
	primary, replica := startDatabase(t, cluster.Replicated(1)), startDatabase(t, cluster.Replicated(2))
	if err := replica.Follow(t.Context(), primary); err != nil {
		t.Fatal(err)
	}
	r := rig.New(t, singleCluster.Hadoop(t), primary, &singleCluster.withPoints)
	r.HoldAfter(t, 1000)
	schema, pool := r.Schema(t)
	table := r.Named(schema, "orders", 12_001, pool)
	table.Exec(t, "CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(250) NOT NULL)",
		"INSERT INTO orders SELECT seq, RPAD(MD5(seq), 250, 'x') FROM seq_1_to_12000", "ANALYZE TABLE orders")
	stopReplication(t, replica, primary)
	table.Exec(t, "INSERT INTO orders VALUES (12001, 'the newest')")

	p := newProxy(t, primary)
	d := &slowRun{Rig: r, table: table, target: r.Target(t), run: "run-" + schema}
	job := table.Job(d.target, 2, nil)
	job.Reader = d.proxyReader(p, rig.Params{"queryTimeOut": 3})
	job.Setting = job.Setting.And(rig.Params{"speed": rig.Params{"channel": 2, "record": 3_000}, "unitBytes": 100_000, "yarn": rig.Params{"slots": 2}})
	d.file = job.File(t)
	d.weft = d.Start(t, d.call())
	d.app = d.weft.Application(t, r, d.run)
	d.awaitJournalFiles(t, 2)
	p.Lead(replica.Addr())
	d.Release(t)
	d.wantFailure(t, 5, "error[E3021]", "the server lacks transaction 0-1-", "weft resume "+d.run)

	if _, err := replica.Admin().Exec("START SLAVE"); err != nil {
		t.Fatal(err)
	}
	d.weft = d.Start(t, d.call())
	d.wantSuccess(t)
}

// stopReplication stops the replication at the primary's current position.
func stopReplication(t *testing.T, replica, primary *cluster.Database) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var position string
	var reached int
	err := primary.Admin().QueryRowContext(ctx, "SELECT @@GLOBAL.gtid_current_pos").Scan(&position)
	if err == nil {
		err = replica.Admin().QueryRowContext(ctx, "SELECT MASTER_GTID_WAIT(?, 50)", position).Scan(&reached)
	}
	if err == nil {
		_, err = replica.Admin().ExecContext(ctx, "STOP SLAVE")
	}
	if err != nil || reached != 0 {
		t.Fatalf("hold the replica back at %s: %d, %v", position, reached, err)
	}
}
