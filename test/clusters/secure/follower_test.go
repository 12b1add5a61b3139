//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Two followers with a keytab outlive each token of their submission: a stream into MariaDB, and rounds into Hive. After that
// they survive the death of their workers and masters. A third one has only a ticket. It warns at its start, ends with its
// tokens, and is resumed.
func TestFollowerOutlivesItsTokens(t *testing.T) {
	h := shortLived(t, true)
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	hive, err := cluster.StartHive(ctx, cluster.HiveOptions{Secure: h, Site: map[string]string{
		"hive.cluster.delegation.token.renew-interval": fmt.Sprint(renewInterval.Milliseconds(), "ms"),
		"hive.cluster.delegation.token.max-lifetime":   fmt.Sprint(tokenLife.Milliseconds(), "ms"),
	}})
	must(t, err)
	t.Cleanup(func() { must(t, hive.Close()) })
	must(t, errors.Join(h.Mkdir(ctx, "/user/alice", "alice", "700"), h.Mkdir(ctx, "/out", "alice", "700")))
	createDatabase(t, h, hive, "by_keytab")
	createDatabase(t, h, hive, "by_ticket")
	r := rig.New(t, h.Hadoop, databases.LoggedMariaDB(t), &program)
	warmUp(t, h, r)
	schema, source := r.Schema(t)
	mirror, target := r.Schema(t)
	orders := r.Named(schema, "orders", 0, source)
	orders.Exec(t, "CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, v int)", "INSERT INTO orders (v) VALUES (0), (0), (0)")
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		for _, run := range []string{"stream", "rounds", "ticket"} {
			got := r.Run(t, withKeytab(h, "alice", "logs", run))
			t.Logf("%s%s", got.Stdout[max(0, len(got.Stdout)-12_000):], got.Stderr)
		}
	})

	server := "mysql://test@" + r.DB.Addr() + "/"
	env := []string{"HIVE_CONF_DIR=" + hive.ConfDir, "WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword}
	follow := func(run, into string) []string {
		return []string{"sync", server + schema, into, "--by=log", "--on-gap=fail", "--every=5s", "--slots=2", "--submit", "--run-id=" + run, "--name=" + run}
	}
	const warning = "the run fails if it lasts longer than its tokens; with --principal and --keytab"
	apps := map[string]string{}
	for run, into := range map[string]string{"stream": server + mirror, "rounds": "hive://by_keytab"} {
		call := withKeytab(h, "alice", append(follow(run, into), "--detach")...)
		call.Env = env
		got := r.Run(t, call)
		if got.Want(t, 0); strings.Contains(got.Stderr, warning) {
			t.Errorf("%s warns although it has a keytab:\n%s", run, got.Stderr)
		}
		apps[run] = strings.TrimSpace(got.Stdout)
	}
	cache, err := h.KDC.Ticket(ctx, "alice", h.Keytab, 0)
	must(t, err)
	withTicket := append(slices.Clone(env), "KRB5CCNAME=FILE:"+cache)
	doomed := r.Start(t, rig.Call{Args: follow("ticket", "hive://by_ticket"), Env: withTicket, Concurrent: true})
	doomed.AwaitMessage(t, warning)
	tokensEnd := time.Now().Add(tokenLife)

	// changeArrives changes the source, and waits for its rows in MariaDB and in these databases of Hive.
	changeArrives := func(when string, databases ...string) {
		t.Helper()
		orders.Exec(t, "UPDATE orders SET v = v + 1", "INSERT INTO orders (v) VALUES (0)", "DELETE FROM orders ORDER BY id LIMIT 1")
		const query = "SELECT CONCAT(id, '|', v) FROM "
		want := sourceRows(t, source, query+"orders")
		for _, database := range databases {
			await(t, "the change "+when+" in "+database, func() error {
				rows, err := hive.Query(t.Context(), query+database+".orders")
				if got := slices.Sorted(slices.Values(slices.Concat(rows...))); err != nil || !slices.Equal(got, want) {
					return fmt.Errorf("rows %q, want %q: %v", got, want, err)
				}
				return nil
			})
		}
		await(t, "the change "+when+" in MariaDB", func() error {
			var got string
			err := target.QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(id, '|', v) FROM orders").Scan(&got)
			if err != nil || !slices.Equal(slices.Sorted(strings.SplitSeq(got, ",")), want) {
				return fmt.Errorf("rows %q, want %q: %v", got, want, err)
			}
			return nil
		})
	}
	changeArrives("at the start", "by_keytab", "by_ticket")
	for time.Now().Before(tokensEnd) {
		changeArrives("before the end of the tokens", "by_keytab")
	}
	changeArrives("after the end of the tokens", "by_keytab")
	doomed.Until(t, rig.Timeout, "the end of the follower without a keytab", func(context.Context) error {
		if !doomed.Ended() {
			return errors.New("it runs")
		}
		return nil
	})
	doomed.Wait(t).Want(t, errcode.ExitKilled, "the tokens of the run reach their maximum lifetime", "weft resume ticket")

	for _, killsMasters := range []bool{false, true} {
		for run, app := range apps {
			workers, masters, err := r.Programs(app)
			if err != nil || len(workers) == 0 || len(masters) != 1 || !strings.HasSuffix(masters[0].ID, "_01_000001") {
				t.Fatalf("%s has the workers %v and the masters %v, want its first master: %v", run, workers, masters, err)
			}
			if killsMasters {
				workers = masters
			}
			for _, c := range workers {
				must(t, c.Kill())
			}
		}
		changeArrives(fmt.Sprint("after a kill; of the masters: ", killsMasters), "by_keytab")
	}
	r.Run(t, rig.Call{Args: []string{"resume", "ticket", "--detach"}, Env: withTicket}).Want(t, 0, warning)
	changeArrives("after the resume", "by_keytab", "by_ticket")
	for _, run := range []string{"stream", "rounds", "ticket"} {
		r.Run(t, withKeytab(h, "alice", "kill", run)).Want(t, errcode.ExitKilled)
	}
}
