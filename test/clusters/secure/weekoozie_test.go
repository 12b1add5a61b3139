//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// nightlyOozie starts an Oozie on the cluster of the weeks.
var nightlyOozie = sync.OnceValues(func() (*cluster.Oozie, error) {
	servers, err := sharedNightly()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	o, err := cluster.StartOozie(ctx, servers.hadoop)
	if err == nil {
		furtherServers = append(furtherServers, o)
	}
	return o, err
})

func oozieOfWeeks(t *testing.T) *cluster.Oozie {
	t.Helper()
	o, err := nightlyOozie()
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(o.Errors())
		}
	})
	return o
}

// The shipped coordinator runs a sync by log for a week. Its actions have only Oozie's tokens, also for the metastore.
// Runs are cleaned soon, so the old day is repeated without its run folder.
func TestOozieWeek(t *testing.T) {
	w := newWeek(t)
	files := []string{w.program.Path(t), filepath.Join(w.hive.ConfDir, "hive-site.xml"), rig.File(t, "source.password", cluster.DatabasePassword+"\n")}
	for _, name := range []string{"coordinator.xml", "sync.xml", "sync.sh"} {
		files = append(files, filepath.Join(workflows, name))
	}
	upload(t, w.hadoop, "/user/alice/weft-sync", files...)
	s := &oozieWeek{Oozie: oozieOfWeeks(t), hadoop: w.hadoop, actions: map[int]coordinatorAction{}, properties: shippedProperties(t, w.hadoop, "sync.properties")}
	maps.Copy(s.properties, map[string]string{"metastore": w.hive.MetastoreURI(), "metastorePrincipal": cluster.HivePrincipal,
		"source": w.source(), "target": "hive://" + w.schema, "flags": s.properties["flags"] + " --by=log -Dclean.runs=1s", "retrySeconds": "0"})
	w.live(t, s)
	if got := w.Run(t, withKeytab(w.hadoop, "alice", "status", "shop-"+date(firstDay+6))); got.Code != 0 || strings.Contains(got.Stdout+got.Stderr, "not renewed") {
		t.Errorf("the last run has not succeeded, or warns of Oozie's token:\n%s%s", got.Stdout, got.Stderr)
	}
	runs := slices.DeleteFunc(w.Names(t, "/user/alice/.weft/runs"), func(run string) bool { return !strings.HasPrefix(run, "shop-2025-") })
	if slices.Contains(runs, "shop-"+date(firstDay+1)) || !slices.Contains(runs, "shop-"+date(firstDay+6)) {
		t.Errorf("clean.auto has left the runs %q", runs)
	}
}

// oozieWeek implements scheduler. Its coordinator catches up to an end time, which moves on with each day.
type oozieWeek struct {
	*cluster.Oozie
	hadoop     *cluster.SecureHadoop
	properties map[string]string
	nightly    string // the id of the coordinator
	actions    map[int]coordinatorAction
}

// coordinatorAction names the newest action for a day.
type coordinatorAction struct {
	coordinator string
	number      int
}

func endOf(day int) string { return date(day) + "T23:00Z" }

// coordinate starts a coordinator for these days.
func (s *oozieWeek) coordinate(t *testing.T, first, last int) string {
	t.Helper()
	s.properties["start"], s.properties["end"] = date(first)+"T02:00Z", endOf(last)
	id, err := s.Run(t.Context(), s.properties)
	must(t, err)
	for day := first; day <= last; day++ {
		s.actions[day] = coordinatorAction{id, day - first + 1}
	}
	return id
}

// action waits until the action of a day has one of these states.
func (s *oozieWeek) action(t *testing.T, day int, states ...string) (a cluster.CoordinatorAction) {
	t.Helper()
	await(t, fmt.Sprint(states, " for ", date(day)), func() (err error) {
		if a, err = s.CoordinatorAction(t.Context(), s.actions[day].coordinator, s.actions[day].number); err == nil && !slices.Contains(states, a.Status) {
			err = errors.New(a.Status)
		}
		return err
	})
	return a
}

func (s *oozieWeek) begin(t *testing.T, day int) {
	if day == firstDay {
		s.nightly = s.coordinate(t, day, day)
		return
	}
	must(t, s.Change(t.Context(), s.nightly, "endtime="+endOf(day), "alice"))
	s.actions[day] = coordinatorAction{s.nightly, day - firstDay + 1}
}

func (s *oozieWeek) end(t *testing.T, day int) string {
	a := s.action(t, day, "SUCCEEDED", "KILLED", "FAILED", "SUSPENDED")
	if a.Status == "SUCCEEDED" {
		return ""
	}
	info, err := s.Wait(t.Context(), a.ExternalID, actionLimit)
	return fmt.Sprintf("%+v\n%+v\n%v", a, info, err)
}

// killTask first kills weft in the launcher, so that sync.sh retries it. Then it kills the launcher, which YARN starts again.
func (s *oozieWeek) killTask(t *testing.T, _ int) {
	// only waits until there is one process with this argument, which is not the earlier one.
	only := func(argument string, earlier cluster.Container) (found cluster.Container) {
		t.Helper()
		await(t, "a new process with "+argument, func() error {
			all, err := s.hadoop.Containers()
			all = slices.DeleteFunc(all, func(c cluster.Container) bool { return !slices.Contains(c.Args, argument) })
			if len(all) != 1 || all[0].PID == earlier.PID {
				return errors.Join(err, fmt.Errorf("the processes are %v", all))
			}
			found = all[0]
			return nil
		})
		return found
	}
	first := only("--submit", cluster.Container{})
	must(t, first.Kill())
	second := only("--submit", first)
	must(t, only("org.apache.oozie.action.hadoop.LauncherAM", cluster.Container{}).Kill())
	only("--submit", second)
}

func (s *oozieWeek) stop(t *testing.T, day int) {
	must(t, s.KillAction(t.Context(), s.actions[day].coordinator, s.actions[day].number, "alice"))
}

func (s *oozieWeek) repeat(t *testing.T, day int) {
	must(t, s.RerunAction(t.Context(), s.actions[day].coordinator, s.actions[day].number, "alice"))
}

// decide reruns the workflow with the properties that the manual names.
func (s *oozieWeek) decide(t *testing.T, day int, flag string) {
	properties := map[string]string{"user.name": "alice", "oozie.wf.rerun.failnodes": "false", "decision": flag}
	must(t, s.Rerun(t.Context(), s.action(t, day, "KILLED").ExternalID, properties))
	s.action(t, day, "RUNNING", "SUCCEEDED")
}

func (s *oozieWeek) backFill(t *testing.T, first, last int) { s.coordinate(t, first, last) }
