//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Each account of the bank begins with the same balance, and transfers keep the sum.
const (
	bankAccounts = 100_000
	firstBalance = 100
)

// transfer moves money between distant accounts until the returned function is called.
func (w *week) transfer(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var application sync.WaitGroup
	application.Go(func() {
		ticks := time.Tick(5 * time.Millisecond) // leaves processor time to the cluster
		for n := 0; ctx.Err() == nil; n++ {
			<-ticks
			const move = "UPDATE accounts SET balance = balance + IF(id = ?, -2, 1) WHERE id IN (?, ?, ?)"
			from := 1 + n%1000
			if _, err := w.db.ExecContext(context.WithoutCancel(ctx), move, from, from, from+bankAccounts/2, bankAccounts-from); err != nil {
				t.Errorf("the application has failed: %v", err)
				return
			}
		}
	})
	stop = func() {
		cancel()
		application.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// The nightly job of the guide loads a busy database, and has no flag for safety.
func TestWeekOfABusySource(t *testing.T) {
	w := newWeek(t)
	fill := fmt.Sprintf("INSERT INTO accounts SELECT seq, %d, REPEAT('x', 50) FROM seq_1_to_%d", firstBalance, bankAccounts)
	w.change(t, "CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL, note varchar(80))", fill, "ANALYZE TABLE accounts",
		"CREATE TABLE branches (id int PRIMARY KEY)", "INSERT INTO branches VALUES (1), (2)")
	runID := func(day int) string { return w.schema + "-" + date(day) }
	start := func(day int, run string) *rig.Running {
		call := withKeytab(w.hadoop, "alice", "copy", w.source(), "hive://"+w.schema, "--partition=dt="+date(day), "--replace", "--slots=2",
			"--submit", "--run-id="+run)
		call.Env = []string{"HIVE_CONF_DIR=" + w.hive.ConfDir, "WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword}
		return w.Start(t, call)
	}
	quietNight := func(day int) {
		t.Helper()
		got := start(day, runID(day)).Wait(t)
		got.Want(t, 0)
		if day > 1 && (strings.Contains(got.Stderr, "WARN") || strings.Contains(got.Stderr, "warning")) {
			t.Errorf("%s warns:\n%s", date(day), got.Stderr)
		}
	}
	wantDays := func(last int) {
		t.Helper()
		rows, err := w.hive.Query(t.Context(), "SELECT dt, balance FROM "+w.schema+".accounts") // a sum would need MapReduce
		must(t, err)
		counts, sums := map[string]int{}, map[string]int{}
		for _, row := range rows {
			balance, err := strconv.Atoi(row[1])
			must(t, err)
			counts[row[0]]++
			sums[row[0]] += balance
		}
		var got, want []string
		for day, count := range counts {
			got = append(got, fmt.Sprint(day, " ", count, " ", sums[day]))
		}
		for day := 1; day <= last; day++ {
			want = append(want, fmt.Sprint(date(day), " ", bankAccounts, " ", bankAccounts*firstBalance))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Fatalf("Hive has the days, rows and sums %q, want %q", got, want)
		}
	}

	stop := w.transfer(t)
	quietNight(1)
	quietNight(2)

	w.HoldAfter(t, 1000)
	weft := start(3, runID(3))
	app := weft.Application(t, w.Rig, runID(3))
	weft.Until(t, rig.Timeout, "the kill of the master of "+app, func(context.Context) error {
		containers, masters, err := w.Programs(app)
		if err != nil || len(containers) == 0 || len(masters) == 0 {
			return errors.Join(err, errors.New("it has no container yet"))
		}
		return masters[0].Kill()
	})
	w.Release(t)
	weft.Wait(t).Want(t, 0)
	quietNight(4)

	stop()
	w.change(t, "TRUNCATE accounts")
	start(4, runID(4)+"-again").Wait(t).Want(t, 1, "would replace the 100000 rows of partition dt="+date(4), "by none")
	w.change(t, "INSERT INTO accounts VALUES (1, 0, 'the load of the source has begun')")
	start(4, runID(4)+"-again").Wait(t).Want(t, 1, "would replace the 100000 rows", "by only 1 row")
	w.change(t, "TRUNCATE accounts")
	wantDays(4)
	w.change(t, fill)
	w.transfer(t)
	quietNight(5)
	wantDays(5)
}
