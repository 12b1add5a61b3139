//go:build long

package fault

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// storedRuns are runs of `weft run` whose state folder is on MinIO.
type storedRuns struct {
	*rig.Rig
	t      *testing.T
	points rig.Points
	bucket *cluster.Bucket
	target string
}

func newStoredRuns(t *testing.T) *storedRuns {
	r, points := noCluster.rigWithPoints(t)
	return &storedRuns{Rig: r, t: t, points: points, bucket: noCluster.Bucket(t, cluster.MinIO), target: t.TempDir()}
}

func (s *storedRuns) call(args ...string) rig.Call {
	return rig.Call{Args: append(args, "--state-dir", s.bucket.URI("weft")), Env: s.bucket.Store.Environ(), Concurrent: true}
}

func (s *storedRuns) weft(args ...string) rig.Ran { return s.Run(s.t, s.call(args...)) }

// job returns the file of a job with small units.
func (s *storedRuns) job(table *rig.Table, reader rig.Params) string {
	job := table.Job("file://"+s.target, 2, rig.Params{"writeMode": "append"})
	job.Reader, job.Setting["unitBytes"] = table.Reader(reader), 20_000
	return job.File(s.t)
}

// awaitEntries waits until the journal of a run has n entries.
func (s *storedRuns) awaitEntries(w *rig.Running, run string, n int) {
	w.Until(s.t, rig.Timeout, "entries in the journal", func(ctx context.Context) error {
		keys, err := s.bucket.Keys(ctx, "weft/runs/"+run+"/journal/part-")
		if err == nil && len(keys) < n {
			err = fmt.Errorf("it has %d", len(keys))
		}
		return err
	})
}

func TestLifeOfARunOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	table := s.Table(t, dataset.Bench(), 4000)
	job := s.job(table, nil)
	s.Hold(t)
	first := s.Start(t, s.call("run", job, "--run-id", "r"))
	s.awaitEntries(first, "r", 3)
	s.weft("status", "r").Want(t, 0, "RUNNING")
	s.weft("list").Want(t, 0, "RUNNING")
	s.weft("run", job, "--run-id", "r").Want(t, 11, "another process is running it", "weft run, process")
	s.weft("clean", "--yes", "-D", "clean.runs=1ms").Want(t, 0)
	s.weft("kill", "r")
	first.Wait(t).Want(t, 7, "killed by user")
	s.weft("list", "--all").Want(t, 0, "KILLED")
	s.weft("logs", "r").Want(t, 0, "the run ended")

	s.points.Kill(t, "run.put.journal.after", 1)
	s.Release(t)
	s.weft("run", job, "--run-id", "r").Want(t, -1)
	s.weft("resume", "r", "--from-scratch").Want(t, 0, "begins from scratch")
	table.Equal(t, compare.Local(s.target))
	s.weft("verify", "r").Want(t, 0)
	s.weft("run", job, "--run-id", "r").Want(t, 0, "has succeeded before")
	s.weft("run", job, "--run-id", "r", "--again", "2").Want(t, 0, "runs again")
	table.Equal(t, compare.Local(s.target))

	s.weft("clean", "--yes", "-D", "clean.runs=1ms").Want(t, 0)
	if keys, err := s.bucket.Keys(t.Context(), "weft/runs/"); err != nil || len(keys) > 0 {
		t.Errorf("left after clean: %q, %v", keys, err)
	}
}

// The process dies before or after each kind of write to the store. The next one starts at once.
func TestKilledRunsOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	table := s.Table(t, dataset.Bench(), 2000)
	for i, point := range []string{"gen.after", "journal.after", "plan.before", "plan.after", "journal.before", "commit.after", "result.before"} {
		s.target = t.TempDir()
		args, deaths := []string{"run", s.job(table, nil), "--run-id", fmt.Sprint("r", i)}, 0
		for skip := 0; skip < 4; skip += 3 {
			s.points.Kill(t, "run.put."+point, skip)
			if got := s.weft(args...); got.Code != 0 {
				got.Want(t, -1)
				deaths++
			}
		}
		s.points.Disarm(t)
		got := s.weft(args...)
		got.Want(t, 0)
		if deaths == 0 || strings.Contains(got.Stderr, "sign of life") {
			t.Errorf("%s: %d deaths, and then\n%s", point, deaths, got.Stderr)
		}
		table.Equal(t, compare.Local(s.target))
	}
}

// A process is frozen before it writes to the journal. A second one takes over after a minute. Then the first continues.
func TestTwoMastersOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	table := s.Table(t, dataset.Bench(), 4000)
	job := s.job(table, nil)
	s.points.Stop(t, "run.put.journal.before", 4)
	first := s.Start(t, s.call("run", job, "--run-id", "r"))
	first.AwaitStopped(t)
	second := s.weft("run", job, "--run-id", "r", "-o", "json")
	second.Want(t, 0, "rows accepted")
	first.Signal(t, syscall.SIGCONT)
	if got := first.Wait(t); got.Code == 0 {
		t.Errorf("the replaced process has succeeded:\n%s", got.Stderr)
	}
	s.weft("status", "r").Want(t, 0, "SUCCEEDED")
	s.weft("verify", "r").Want(t, 0)
	table.Equal(t, compare.Local(s.target))
}

func TestPositionOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	table := s.Table(t, dataset.Bench(), 3000)
	table.Exec(t, "CREATE TABLE later SELECT * FROM orders WHERE id >= 2000", "DELETE FROM orders WHERE id >= 2000")
	job := s.job(table, rig.Params{"increColumn": "id"})
	s.Hold(t)
	first := s.Start(t, s.call("run", job, "--run-id", "first"))
	s.awaitEntries(first, "first", 3)
	s.weft("run", job, "--run-id", "second").Want(t, 11, "run first", "reads them and has not ended")
	first.Signal(t, syscall.SIGKILL)
	first.Wait(t)
	s.Release(t)
	s.weft("resume", "first").Want(t, 0)
	s.weft("position", "show", job).Want(t, 0, "1999")
	table.Exec(t, "INSERT INTO orders SELECT * FROM later")
	s.weft("run", job, "--run-id", "third").Want(t, 0)
	s.weft("run", job, "--run-id", "fourth").Want(t, 0)
	table.Equal(t, compare.Local(s.target))
}

func TestManyTablesAndDirtyRowsOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	source := s.Table(t, dataset.Bench(), 1)
	schema, target := s.Schema(t)
	for _, name := range []string{"a", "b", "c"} {
		source.Exec(t, "CREATE TABLE "+name+" (id int PRIMARY KEY, v int) SELECT seq id, seq v FROM seq_1_to_130",
			"CREATE TABLE "+schema+"."+name+" (id int PRIMARY KEY, v tinyint)")
	}
	side := func(url string) rig.Side {
		return rig.Side{Name: "mysql", Parameter: rig.Params{"url": url, "username": "test", "password": "test"}}
	}
	job := rig.Job{Name: "many", Reader: side(source.JDBC()), Writer: side(s.JDBC(schema)), Content: rig.Params{"tables": []rig.Params{{"match": []string{"a", "b", "c"}}}},
		Setting: rig.Params{"errorLimit": rig.Params{"record": 100}}}.File(t)
	s.points.Kill(t, "run.put.result.after", 0)
	s.weft("run", job, "--run-id", "r").Want(t, -1)
	s.weft("resume", "r").Want(t, 0)
	var rows int
	must(t, target.QueryRowContext(t.Context(), "SELECT (SELECT COUNT(*) FROM a) + (SELECT COUNT(*) FROM b) + (SELECT COUNT(*) FROM c)").Scan(&rows))
	dirty := s.weft("dirty", "r", "--table", "b")
	dirty.Want(t, 0, "128", "130")
	if rows != 3*127 {
		t.Errorf("the targets have %d rows, want %d", rows, 3*127)
	}
}

// A proxy reports success for each conditional write, as a store does that ignores the condition.
func TestStoreWithoutConditionalWrites(t *testing.T) {
	s := newStoredRuns(t)
	store, err := url.Parse(s.bucket.Store.URL)
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(store)
	forward.ModifyResponse = func(r *http.Response) error {
		if r.StatusCode == http.StatusPreconditionFailed {
			r.StatusCode, r.Body, r.ContentLength, r.Header = http.StatusOK, http.NoBody, 0, http.Header{"Etag": {`"0"`}}
		}
		return nil
	}
	proxy := httptest.NewServer(forward)
	defer proxy.Close()
	call := s.call("run", s.job(s.Table(t, dataset.Bench(), 1), nil))
	call.Env = append(call.Env, "AWS_ENDPOINT_URL_S3="+proxy.URL)
	s.Run(t, call).Want(t, 1, "conditional writes", "keep the run folder on HDFS or a local disk")
	if keys, err := s.bucket.Keys(t.Context(), ""); err != nil || len(keys) > 0 {
		t.Errorf("the store has %q, %v", keys, err)
	}
}

// Masters start at the same moment, and each appends until it is fenced. The journal has what they were told, and no more.
func TestCompetingMastersOnRealStores(t *testing.T) {
	noCluster.acquire(t)
	for _, kind := range []cluster.StoreKind{cluster.MinIO, cluster.SeaweedFS} {
		bucket := noCluster.Bucket(t, kind)
		files := hadoop.NewFileSystems(testenv.Lookup(bucket.Store.Environ()), nil)
		defer files.Close()
		files.Wait(rig.Timeout, nil)
		opener, err := files.Opener(fsys.Settings{})
		must(t, err)
		store, dir, err := opener.Open(t.Context(), bucket.URI("runs/r"))
		must(t, err)
		folder := checkpoint.Folder{FS: store, Dir: dir}
		must(t, folder.Create(t.Context()))
		var mu sync.Mutex
		var masters sync.WaitGroup
		var generations []int64
		confirmed, fenced := 0, 0
		for range 4 {
			masters.Go(func() {
				for range 5 {
					generation, appended, err := appendUnits(t.Context(), folder, 8)
					if err != nil && !errors.Is(err, checkpoint.ErrFenced) {
						t.Errorf("%s: %v", kind, err)
					}
					mu.Lock()
					if confirmed += appended; generation > 0 {
						generations = append(generations, generation)
					}
					if err != nil {
						fenced++
					}
					mu.Unlock()
				}
			})
		}
		masters.Wait()
		state, err := checkpoint.ReadState(t.Context(), folder)
		must(t, err)
		slices.Sort(generations)
		if units := len(state.Units(1)); units != confirmed || confirmed == 0 || fenced == 0 || len(slices.Compact(slices.Clone(generations))) != len(generations) {
			t.Errorf("%s: %d units, %d confirmed, %d masters fenced; generations %v", kind, units, confirmed, fenced, generations)
		}
	}
}

// appendUnits claims a generation and appends the next n units of split 0.
func appendUnits(ctx context.Context, folder checkpoint.Folder, n int) (generation int64, appended int, _ error) {
	journal, state, err := checkpoint.Open(ctx, folder, "test")
	if err != nil {
		return 0, 0, err
	}
	defer journal.Close()
	next := len(state.Units(1))
	for err = journal.Compact(ctx); err == nil && appended < n; {
		if err = journal.Append(ctx, checkpoint.Record{Unit: &plugins.Manifest{Unit: plugins.Unit{Sequence: next + appended}}}); err == nil {
			appended++
		}
	}
	return journal.Generation(), appended, err
}

var recordFormat3 = flag.Bool("record-format-3", false, "TestDataOfFormat3 first writes its archive with this program")

const format3Folder, format3Archive = "/tmp/weft-format-3", "testdata/format-3.tar.gz"

// format3Job writes the ids 1 to 600 into a folder.
func format3Job(t *testing.T, run string) string {
	return rig.Job{Name: run, Setting: rig.Params{"unitBytes": 100, "speed": rig.Params{"record": 200}},
		Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": 600, "column": []rig.Params{{"name": "id", "type": "id"}}}},
		Writer: rig.Text("file://"+format3Folder+"/"+run, nil)}.File(t)
}

// Runs that were killed with their folders on a store are resumed: in the middle, after a restart, and during the commit.
func TestDataOfFormat3(t *testing.T) {
	if *recordFormat3 {
		t.Run("record", recordRunsOnAStore)
		return
	}
	s := newStoredRuns(t)
	rig.Unpack(t, format3Archive, format3Folder)
	objects := os.DirFS(format3Folder + "/bucket")
	must(t, fs.WalkDir(objects, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(objects, name)
		return errors.Join(err, s.bucket.Put(t.Context(), "weft/"+name, data))
	}))
	s.weft("resume", "committing", "--from-scratch").Want(t, 1, "its commit has begun")
	for run, told := range map[string]string{"middle": "rows accepted", "restarted": "rows accepted", "committing": "continues its unfinished commit"} {
		s.weft("resume", run).Want(t, 0, told)
		parts, err := filepath.Glob(format3Folder + "/" + run + "/part-*")
		var ids []string
		for _, part := range parts {
			data, readErr := os.ReadFile(part)
			ids, err = append(ids, strings.Fields(string(data))...), errors.Join(err, readErr)
		}
		if slices.Sort(ids); err != nil || len(ids) != 600 || len(slices.Compact(ids)) != 600 {
			t.Errorf("%s has %d rows in %q, %v", run, len(ids), parts, err)
		}
	}
}

func recordRunsOnAStore(t *testing.T) {
	s := newStoredRuns(t)
	rig.Reserve(t, format3Folder)
	die := func(point string, skip int, args ...string) {
		s.points.Kill(t, point, skip)
		s.weft(args...).Want(t, -1)
	}
	die("run.put.journal.after", 4, "run", format3Job(t, "middle"), "--run-id", "middle")
	die("resume.put.journal.after", 3, "resume", "middle")
	die("run.put.journal.after", 4, "run", format3Job(t, "restarted"), "--run-id", "restarted")
	die("resume.put.journal.after", 5, "resume", "restarted", "--from-scratch")
	die("run.rename.data.after", 0, "run", format3Job(t, "committing"), "--run-id", "committing")
	must(t, s.bucket.Download(t.Context(), "weft/", format3Folder+"/bucket"))
	if out, err := exec.Command("tar", "-czf", format3Archive, "--owner=0", "--group=0", "--exclude=local", "--exclude=logs", "--exclude=mailbox",
		"-C", format3Folder, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}
