//go:build long

package fault

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The connections to the source are reset again and again, in two containers at the same time.
func TestF17SourceConnectionsReset(t *testing.T) {
	random := newRandom(t)
	r := haCluster.rig(t)
	table := r.Table(t, dataset.Wide(), 40_000)
	p := newProxy(t, r.DB)
	d := &slowRun{Rig: r, table: table, target: r.Target(t), run: "run-" + table.Schema}
	job := table.Job(d.target, 3, nil)
	job.Reader = d.proxyReader(p, rig.Params{})
	job.Setting["unitBytes"] = 300_000
	job.Setting["yarn"] = rig.Params{"slots": 2}
	left := 20
	p.CutEach(func() int64 { // planning is over after the first of them
		if left--; left < 0 {
			return -1
		}
		return 20_000 + random.Int64N(400_000)
	})
	d.file = job.File(t)
	d.weft = d.Start(t, d.call())
	d.app = d.weft.Application(t, r, d.run)
	result := d.wantSuccess(t)
	t.Logf("%d resets, %d splits in %d attempts", p.Cuts(), result.Splits, result.Attempts)
	if p.Cuts() < 8 {
		t.Errorf("only %d connections were reset", p.Cuts())
	}
}

// snapshotResult are the keys of a result that describe the snapshots of the source.
type snapshotResult struct {
	Consistency string `json:"consistency"`
	Snapshot    string `json:"snapshot"`
	Degraded    string `json:"degraded"`
}

const (
	accounts = 60_000
	each     = 100
)

// newTransfers has a table of accounts, and the job that reads it.
func newTransfers(t *testing.T, setting rig.Params) *slowRun {
	t.Helper()
	r := haCluster.rigWithHold(t)
	schema, pool := r.Schema(t)
	table := r.Named(schema, "accounts", accounts, pool)
	table.Exec(t, "CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL, filler varchar(200) NOT NULL)",
		fmt.Sprintf("INSERT INTO accounts SELECT seq, %d, REPEAT('x', 200) FROM seq_1_to_%d", each, accounts), "ANALYZE TABLE accounts")
	d := &slowRun{Rig: r, table: table, target: r.Target(t), run: "run-" + schema}
	job := table.Job(d.target, 4, nil)
	job.Reader.Parameter["column"] = []string{"id", "balance"}
	job.Setting = job.Setting.And(rig.Params{"speed": rig.Params{"channel": 4, "record": 7000}, "unitBytes": 30_000,
		"yarn": rig.Params{"slots": 2}}).And(setting)
	d.file = job.File(t)
	return d
}

// submitHeld submits the run of the accounts, whose four attempts stop in the middle of their splits.
func (d *slowRun) submitHeld(t *testing.T) {
	t.Helper()
	d.HoldAfter(t, accounts/8) // half of a split
	d.weft = d.Start(t, d.call())
	d.app = d.weft.Application(t, d.Rig, d.run)
	d.awaitAttempt(t, 4)
}

// beginTransfers submits a run of a table of accounts while money moves between them, until the test ends. It returns when
// all slots have the snapshot, money has moved since, and a unit is accepted.
func beginTransfers(t *testing.T, setting rig.Params) *slowRun {
	t.Helper()
	d := newTransfers(t, setting)
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	var transfers atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(4 * time.Millisecond) // limits the load, which would slow the run on a small machine
		defer tick.Stop()
		for ctx.Err() == nil && d.transfer(ctx) == nil {
			transfers.Add(1)
			<-tick.C
		}
	}()
	t.Cleanup(func() { stop(); <-ended })
	d.submitHeld(t)
	transfers.Store(0)
	d.weft.Until(t, rig.Timeout, "100 transfers", func(context.Context) error {
		if n := transfers.Load(); n < 100 {
			return fmt.Errorf("only %d", n)
		}
		return nil
	})
	d.awaitJournalFiles(t, 4) // prepared target, holders of the snapshot, one unit, and a file that may be open
	return d
}

// transfer moves some money from one account to another, far away.
func (d *slowRun) transfer(ctx context.Context) error {
	tx, err := d.table.Pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	from, to := 1+rand.N(accounts), 1+rand.N(accounts)
	for _, change := range []struct{ id, by int }{{min(from, to), -each}, {max(from, to), each}} {
		if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + ? WHERE id = ?", change.by, change.id); err != nil {
			return err
		}
	}
	return tx.Commit()
}

// balance returns the sum of the balances and the number of rows in the target.
func (d *slowRun) balance(t *testing.T) (sum, rows int64) {
	t.Helper()
	folder := d.Folder(d.target)
	names, err := folder.List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		file, err := folder.Open(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		for in := bufio.NewScanner(file); in.Scan(); rows++ {
			_, text, _ := strings.Cut(in.Text(), "\x01")
			n, err := strconv.ParseInt(text, 10, 64)
			if err != nil {
				t.Fatalf("%s: %q", name, in.Text())
			}
			sum += n
		}
		file.Close()
	}
	return sum, rows
}

func snapshotResultOf(t *testing.T, got rig.Ran) snapshotResult {
	t.Helper()
	var v snapshotResult
	if err := json.Unmarshal([]byte(got.Stdout), &v); err != nil {
		t.Fatalf("%s: %v", got.Stdout, err)
	}
	return v
}

// Money moves between splits while two containers read them. The total in the target is correct, even if one container
// dies and the other takes its splits.
func TestSnapshotWhileMoneyMoves(t *testing.T) {
	d := beginTransfers(t, rig.Params{"consistency": "snapshot"})
	living := d.weft.Containers(t, d.Rig, d.app, 2)
	if err := living[0].Kill(); err != nil {
		t.Fatal(err)
	}
	d.Release(t)
	got := d.weft.Wait(t)
	result := d.Succeeded(t, got, d.target, accounts)
	if sum, rows := d.balance(t); sum != accounts*each || rows != accounts {
		t.Errorf("%d rows with a balance of %d, want %d with %d", rows, sum, accounts, accounts*each)
	}
	if v := snapshotResultOf(t, got); v.Consistency != "snapshot" || v.Degraded != "" {
		t.Errorf("result %+v", v)
	}
	t.Logf("%d splits in %d attempts", result.Splits, result.Attempts)
}

// All containers die, so the snapshot is lost. The run fails with this cause, or continues if the job allows it.
func TestSnapshotLostWithItsContainers(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"fail", "degrade"} {
		t.Run(policy, func(t *testing.T) {
			d := beginTransfers(t, rig.Params{"consistency": "snapshot", "onSnapshotLoss": policy})
			living := d.weft.Containers(t, d.Rig, d.app, 2)
			for _, c := range living {
				if err := c.Kill(); err != nil {
					t.Fatal(err)
				}
			}
			if policy == "fail" {
				d.wantFailure(t, 1, "error[E3020]", "no slot has it any more", "weft resume RUN --consistency split")
				d.resume(t, "--consistency", "split")
			}
			d.Release(t)
			got := d.weft.Wait(t)
			d.Succeeded(t, got, d.target, accounts)
			if v := snapshotResultOf(t, got); v.Consistency != "split" || v.Degraded == "" {
				t.Errorf("result %+v", v)
			}
		})
	}
}

// The ApplicationMaster that took the snapshot dies. Its containers keep the snapshot and finish the run. If they end
// too, the snapshot is lost.
func TestSnapshotOutlivesItsMaster(t *testing.T) {
	t.Parallel()
	for _, keep := range []bool{true, false} {
		t.Run(fmt.Sprintf("keep=%t", keep), func(t *testing.T) {
			d := beginTransfers(t, rig.Params{"consistency": "snapshot", "am": rig.Params{"keepContainers": keep}})
			d.awaitRunningSplits(t, 1, 4)
			if err := d.awaitMaster(t).Kill(); err != nil {
				t.Fatal(err)
			}
			if !keep {
				d.wantFailure(t, 1, "error[E3020]", "it ended with the master")
				return
			}
			d.Release(t)
			got := d.weft.Wait(t)
			result := got.Result(t)
			if sum, rows := d.balance(t); sum != accounts*each || rows != accounts {
				t.Errorf("%d rows with a balance of %d, want %d with %d", rows, sum, accounts, accounts*each)
			}
			if v := snapshotResultOf(t, got); v.Consistency != "snapshot" || v.Degraded != "" || result.AMAttempts != 2 {
				t.Errorf("result %+v %+v", result, v)
			}
		})
	}
}

// The table has its stamp when the master dies with its containers. Its files are not visible yet, so the next master reads it again.
func TestWrittenTableIsReadAgainAfterItsMaster(t *testing.T) {
	d := newTransfers(t, rig.Params{"am": rig.Params{"keepContainers": false}})
	d.submitHeld(t)
	d.awaitJournalFiles(t, 4)
	d.table.Exec(t, fmt.Sprintf("UPDATE accounts SET balance = balance + IF(id = 1, -1, 1) WHERE id IN (1, %d)", accounts))
	must(t, d.awaitMaster(t).Kill())
	d.Release(t)
	got := d.weft.Wait(t)
	got.Want(t, 0, "the table is read again")
	if sum, rows := d.balance(t); sum != accounts*each || rows != accounts {
		t.Errorf("%d rows with a balance of %d, want %d with %d", rows, sum, accounts, accounts*each)
	}
}
