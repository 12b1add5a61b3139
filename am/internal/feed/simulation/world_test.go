package simulation

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var listsRequests = flag.Bool("requests", false, "add each request to the history of a failed test")

type (
	row = enginetest.Row
	tx  = enginetest.Tx
)

// world is a source, a store and the job between them. Only the goroutine of the test may change the job.
type world struct {
	t         *testing.T
	began     time.Time
	source    *enginetest.Source
	store     *enginetest.Store
	files     *mem.FS
	processes sync.WaitGroup
	followers []*follower

	// onlyTable is "" in a job with all tables. settings are further JSON members of the setting "sync".
	onlyTable, settings string
	// keepsEvenRows gives the job a filter.
	keepsEvenRows            bool
	slots, slotsPerContainer int

	mu      sync.Mutex
	random  *rand.Rand
	runs    []*run
	history []string
	// requests counts by name, and by name and table, as in "store write t".
	requests map[string]int
	// interceptor may be nil.
	interceptor func(*process, enginetest.Op) error
}

// inWorld runs a test under a simulated clock. It prints the history of a failure.
func inWorld(t *testing.T, kind enginetest.StoreKind, seed uint64, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, began: time.Now(), source: enginetest.NewSource(), store: enginetest.NewStore(kind), files: mem.New(mem.Options{}),
			slots: 2, slotsPerContainer: 2, random: rand.New(rand.NewPCG(seed, 1)), requests: map[string]int{}}
		defer w.end()
		test(w)
	})
}

// inEachWorld runs a test with some kinds of stores, or with all. The source has the tables t and idle, with three rows each.
func inEachWorld(t *testing.T, test func(*world), kinds ...enginetest.StoreKind) {
	if kinds == nil {
		kinds = enginetest.StoreKinds
	}
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			inWorld(t, kind, 1, func(w *world) {
				w.createTable("t", 3)
				w.createTable("idle", 3)
				test(w)
			})
		})
	}
}

// streamingKinds are the stores that take the stream.
var streamingKinds = []enginetest.StoreKind{enginetest.KeyedStream, enginetest.Transactional}

// end kills all processes that are left.
func (w *world) end() {
	for _, f := range w.followers {
		f.cancel()
		f.allRounds() // it waits for a round that is being started
	}
	w.mu.Lock()
	runs := w.runs
	w.mu.Unlock()
	for _, r := range runs {
		r.kill()
	}
	w.processes.Wait()
	if w.t.Failed() {
		w.t.Log("the history:\n" + strings.Join(w.history, "\n"))
	}
}

// note adds a line to the history.
func (w *world) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.history = append(w.history, fmt.Sprintf("%9.3f ", time.Since(w.began).Seconds())+fmt.Sprintf(format, args...))
}

// processLog adds the log of a process to the history.
type processLog struct{ process *process }

func (l processLog) Write(line []byte) (int, error) {
	if p := l.process; !p.isDead() {
		p.run.world.note("  %s: %s", p.name, strings.TrimSpace(string(line)))
	}
	return len(line), nil
}

func (w *world) logOf(p *process) *slog.Logger {
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	return slog.New(slog.NewTextHandler(processLog{p}, &slog.HandlerOptions{ReplaceAttr: withoutTime}))
}

// pick returns a random number below n.
func (w *world) pick(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.random.IntN(n)
}

// below returns a random time that is shorter than limit.
func (w *world) below(limit time.Duration) time.Duration { return time.Duration(w.pick(int(limit))) }

// delay lets each request take a random time, so that the seed decides which process comes first.
func (w *world) delay(ctx context.Context) error {
	return retry.Sleep(ctx, 2*time.Millisecond+w.below(8*time.Millisecond))
}

// pass lets simulated time pass.
func (w *world) pass(d time.Duration) { _ = retry.Sleep(context.Background(), d) }

// onRequest lets a function see each further request of a living process. It may kill the process. Unless the request is a
// folderOp, it may also block, or return the error of the request. nil ends that.
func (w *world) onRequest(interceptor func(*process, enginetest.Op) error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.interceptor = interceptor
}

func (w *world) intercept(p *process, op enginetest.Op) error {
	if *listsRequests {
		w.note("    %s: %+v", p.name, op)
	}
	w.mu.Lock()
	if !op.IsAnswer && op.Name != folderOp {
		w.requests[op.Name]++
		w.requests[op.Name+" "+op.Table]++
	}
	interceptor := w.interceptor
	w.mu.Unlock()
	if interceptor == nil {
		return nil
	}
	return interceptor(p, op)
}

// count returns how many requests have had a name, or a name and a table.
func (w *world) count(request string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.requests[request]
}

// commit runs a transaction in the source.
func (w *world) commit(what string, change func(*tx)) {
	w.source.Commit(change)
	w.note("source, up to offset %d: %s", w.source.End(), what)
}

// createTable creates a table whose rows have the ids from 1 on. Each has its id in the column n too.
func (w *world) createTable(table string, rows int64) {
	w.commit(fmt.Sprintf("create %s with %d rows", table, rows), func(tx *tx) {
		tx.CreateTable(table, enginetest.KeyColumn, "n")
		for id := range rows {
			tx.Put(table, id+1, row{"n": id + 1})
		}
	})
}

func (w *world) put(table string, id, n int64) {
	w.commit(fmt.Sprintf("put %s %d = %d", table, id, n), func(tx *tx) { tx.Put(table, id, row{"n": n}) })
}

// spec returns the job as it is now. It is named after the test, because a process keeps the plans of streams by that name.
func (w *world) spec() *job.Spec {
	spec := new(enginetest.Fixture).Spec(w.slots)
	spec.Name, spec.Key = job.ID(w.t.Name()), plugins.NewSecret("key")
	spec.Setting.Verify, spec.Setting.YARN.Slots = job.VerifyCount, w.slotsPerContainer
	spec.Reader = job.Side{Plugin: "source", Config: json.RawMessage(fmt.Sprintf(`{"table": %q}`, w.onlyTable))}
	spec.Writer = job.Side{Plugin: "store", Config: enginetest.SyncConfig(w.onlyTable, strings.TrimSuffix(`{"by": "log", `+w.settings, ", ")+"}")}
	if w.onlyTable == "" {
		spec.Rules = []job.Rule{{Match: []string{job.MatchAll}}}
	}
	if w.store.Refuses != nil {
		spec.Setting.ErrorLimit.Record, spec.Setting.ErrorLimit.Percentage = -1, 100
	}
	if w.keepsEvenRows {
		spec.Transforms = []job.Transform{{Where: "n % 2 = 0"}}
	}
	return spec
}

// tables returns the names of the tables of the job.
func (w *world) tables() []string {
	if w.onlyTable != "" {
		return []string{w.onlyTable}
	}
	return w.source.Tables()
}

// launch is start for a world that must end the run. An empty id stands for a new run.
func (w *world) launch(id string, spec *job.Spec, following *am.Following) *run {
	w.mu.Lock()
	if id == "" {
		id = fmt.Sprint("r", len(w.runs)+1)
	}
	w.mu.Unlock()
	r := w.start(id, spec, following)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.runs = append(w.runs, r)
	return r
}

// startSync starts a new run of the job.
func (w *world) startSync() *run { return w.launch("", w.spec(), nil) }

// resume starts the next master of a run that has ended.
func (r *run) resume() *run { return r.world.launch(r.id, r.spec, nil) }

// wait returns the run when its master has ended.
func (r *run) wait() *run {
	r.world.t.Helper()
	limit := time.NewTimer(time.Hour)
	defer limit.Stop()
	select {
	case <-r.ended:
	case <-limit.C:
		r.world.t.Fatalf("%s has not ended within an hour", r.name)
	}
	return r
}

func (r *run) hasSucceeded() bool { return r.err == nil && r.result.State == job.StateSucceeded }

// outcome describes the end of the run and of its tables.
func (r *run) outcome() string {
	if r.err != nil {
		return r.err.Error()
	}
	describe := func(state job.State, cause string, way job.SyncWay) string {
		text := strings.TrimSpace(string(state) + " " + cause)
		if way.ComparedBecause != "" {
			text += ", compared because " + way.ComparedBecause
		}
		return text
	}
	text := describe(r.result.State, r.result.Cause, r.result.SyncWay)
	for _, t := range r.result.Tables {
		text += "; " + t.Table + " " + describe(t.State, t.Cause, t.SyncWay)
	}
	return text
}

// succeeds waits for the run, and fails the test unless each table then equals its source.
func (r *run) succeeds() *run {
	r.world.t.Helper()
	if !r.wait().hasSucceeded() {
		r.world.t.Fatalf("%s has not succeeded: %s", r.name, r.outcome())
	}
	r.world.requireEqual(r.world.tables()...)
	return r
}

// fails waits for the run, and fails the test unless the run has failed with a text.
func (r *run) fails(text string) *run {
	r.world.t.Helper()
	if r.wait().hasSucceeded() || !strings.Contains(r.outcome(), text) {
		r.world.t.Fatalf("%s should fail with %q: %s", r.name, text, r.outcome())
	}
	return r
}

// scansOf runs a function, and returns the tables that were read whole meanwhile.
func (w *world) scansOf(do func()) (scanned []string) {
	before := map[string]int{}
	for _, table := range w.source.Tables() {
		before[table] = w.source.Scans(table)
	}
	do()
	return slices.DeleteFunc(w.source.Tables(), func(table string) bool { return w.source.Scans(table) == before[table] })
}

// reading fails the test unless a function lets weft read exactly some tables whole. Their names are in order.
func (w *world) reading(do func(), tables ...string) {
	w.t.Helper()
	if scanned := w.scansOf(do); !slices.Equal(scanned, tables) {
		w.t.Fatalf("the tables %q were read whole, want %q", scanned, tables)
	}
}

// sync runs a sync that must succeed, and compare exactly some tables.
func (w *world) sync(compared ...string) (r *run) {
	w.t.Helper()
	w.reading(func() { r = w.startSync().succeeds() }, compared...)
	return r
}

// firstSync runs a sync that must compare all tables.
func (w *world) firstSync() { w.sync(w.tables()...) }

// contents has the rows of a table by their keys. In a table without a key it has the number of copies of each row.
type contents map[string]string

func contentsOf(columns []string, rows []row) contents {
	c := contents{}
	for _, r := range rows {
		text := fmt.Sprint(r.Only(columns))
		if id, hasKey := r[enginetest.KeyColumn]; hasKey {
			c[fmt.Sprint(id)] = text
		} else {
			c[text] += "|"
		}
	}
	return c
}

// dirty stands for a row that the store refuses. The target may have any older version of it, or none.
const dirty = "dirty"

// allows reports whether the target may have a text for a key, while the source has these contents.
func (c contents) allows(key, stored string) bool { return c[key] == stored || c[key] == dirty }

// wanted returns what the job selects from a table at an offset.
func (w *world) wanted(table string, at cdc.Offset) contents {
	columns, rows := w.source.TableAt(table, at)
	rows = slices.DeleteFunc(rows, func(r row) bool { return w.keepsEvenRows && r["n"]%2 != 0 })
	c := contentsOf(columns, rows)
	for _, r := range rows {
		if w.store.Refuses != nil && w.store.Refuses(r) {
			c[fmt.Sprint(r[enginetest.KeyColumn])] = dirty
		}
	}
	return c
}

// stored returns the rows of a table in the store, without the columns that the source has dropped.
func (w *world) stored(table string) contents {
	columns, _ := w.source.TableAt(table, w.source.End())
	return contentsOf(columns, w.store.Contents().Rows(table))
}

func (w *world) isEqual(table string) bool {
	stored, wanted := w.stored(table), w.wanted(table, w.source.End())
	return !slices.ContainsFunc(keysOf(stored, wanted), func(key string) bool { return !wanted.allows(key, stored[key]) })
}

func keysOf(a, b contents) []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
}

func (w *world) requireEqual(tables ...string) {
	w.t.Helper()
	for _, table := range tables {
		if !w.isEqual(table) {
			w.t.Fatalf("table %s differs:\nsource %.2000s\ntarget %.2000s", table, fmt.Sprint(w.wanted(table, w.source.End())), fmt.Sprint(w.stored(table)))
		}
	}
}

// awaitEqual waits until a follower has made some tables equal to their sources.
func (w *world) awaitEqual(limit time.Duration, tables ...string) {
	w.t.Helper()
	for end := time.Now().Add(limit); time.Now().Before(end) && slices.ContainsFunc(tables, func(t string) bool { return !w.isEqual(t) }); {
		w.pass(250 * time.Millisecond)
	}
	w.requireEqual(tables...)
}

// position returns the position that the store has for a table; "" if it has no valid one. Each release must read this form.
func (w *world) position(table string) cdc.Position {
	type cursor struct{ At, Stream string }
	var record struct{ Position struct{ Log cursor } }
	stored := w.store.Contents()
	_ = json.Unmarshal([]byte(stored.Record(table)), &record) // a missing record has no position
	log := record.Position.Log
	if log.At == "" && log.Stream != "" {
		_ = json.Unmarshal([]byte(stored.Record("_weft stream "+log.Stream)), &log) // nor has a missing entry
	}
	return cdc.Position(log.At)
}

// follower runs the job in rounds, as package rounds does. A kill of its master ends it.
type follower struct {
	world *world
	every time.Duration
	// stopping ends the pause between two rounds. ended is closed after the last round.
	stopping context.Context
	cancel   context.CancelFunc
	ended    chan struct{}

	mu     sync.Mutex
	rounds []*run
}

// follow starts a follower. If interrupted is not empty, its first round resumes that run.
func (w *world) follow(every time.Duration, interrupted string) *follower {
	f := &follower{world: w, every: every, ended: make(chan struct{})}
	f.stopping, f.cancel = context.WithCancel(context.Background())
	w.followers = append(w.followers, f)
	spec := w.spec()
	w.processes.Go(func() { f.repeat(spec, interrupted) })
	return f
}

func (f *follower) repeat(spec *job.Spec, id string) {
	defer close(f.ended)
	following := am.NewFollowing(f.every)
	var pause time.Duration
	for ; ; id = "" {
		began := time.Now()
		pause = min(max(2*pause, time.Second), time.Minute)
		following.RetryPause = pause
		f.mu.Lock()
		if f.stopping.Err() != nil {
			f.mu.Unlock()
			return
		}
		r := f.world.launch(id, spec, following)
		f.rounds = append(f.rounds, r)
		f.mu.Unlock()
		if <-r.ended; r.err == error(errDead) {
			return
		}
		if r.hasSucceeded() {
			pause = 0
		}
		_ = retry.Sleep(f.stopping, max(f.every, pause)-time.Since(began)) // the next round notices the stop
	}
}

// allRounds returns the rounds that have begun.
func (f *follower) allRounds() []*run {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.rounds)
}

func (f *follower) hasEnded() bool {
	select {
	case <-f.ended:
		return true
	default:
		return false
	}
}

// stop ends the follower as a signal does.
func (f *follower) stop() {
	f.world.t.Helper()
	f.world.note("the follower is stopped")
	f.cancel()
	if rounds := f.allRounds(); len(rounds) > 0 {
		newest := rounds[len(rounds)-1]
		newest.master.Kill(job.ReasonKilled, "a signal", 10*time.Second)
		newest.wait()
	}
	<-f.ended
}
