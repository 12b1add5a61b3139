package simulation

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var (
	seeds     = flag.Int("seeds", 100, "histories of TestSimulation")
	firstSeed = flag.Uint64("seed", 0, "first seed of TestSimulation; 0 for that of WEFT_SEED")
)

// TestSimulation runs a job for some nights. The seed chooses the kind of store, the changes of the source, the gaps, and
// the requests at which a process dies. Each night ends with an undisturbed sync. These rules must hold:
//
//   - After a successful sync of a resting source, the target equals the source. So does the target of a follower, soon.
//   - After any other successful sync, each row is as it was at some moment of that run.
//   - A table is read whole only after something that its log cannot show.
//   - The source removes no log that a stored position needs.
func TestSimulation(t *testing.T) {
	first := *firstSeed
	if first == 0 {
		first = testenv.Seed(t)
	}
	happened := map[string]int{}
	for i := range uint64(*seeds) {
		seed := first + i
		isGood := t.Run(fmt.Sprint(seed), func(t *testing.T) {
			kinds := enginetest.StoreKinds
			inWorld(t, kinds[seed%uint64(len(kinds))], seed, func(w *world) { newHistory(w, happened).run() })
		})
		if !isGood {
			t.Errorf("go test ./am/internal/feed/simulation -run TestSimulation -seeds 1 -seed %d -requests", seed)
		}
	}
	t.Logf("%d histories: %v", *seeds, happened)
	for _, what := range []string{"master killed", "container killed", "killed at the store", "killed at the log", "killed at the folder", "orphans left",
		"answer lost", "run resumed", "run overtaken", "follower resumed", "one table", "table without a key", "rows looked up", "dirty rows", "failover", "purge", "truncate",
		"schema change without a comparison", "night without a comparison"} {
		if happened[what] == 0 && *seeds >= 100 {
			t.Errorf("%s: not once", what)
		}
	}
}

// history is the test of one seed.
type history struct {
	*world
	// backup is the store at the end of an earlier night. replicated is the offset that no failover takes back.
	backup     *enginetest.Contents
	replicated cdc.Offset
	// value is the newest value in any row. breaks counts the events after which old rows cannot be compared with new ones.
	value  int64
	breaks int
	// calm is the number of changes of the source among which one is a gap, and one a harmless schema change.
	calm int
	// columns has the names of all columns that a table has had, as in "a c1".
	columns map[string]bool

	guard    sync.Mutex
	happened map[string]int
	// mayCompare has the tables that weft may read whole in this night. anyTable stands for all.
	mayCompare map[string]bool
	// isAltered has those whose schema has changed in this night in a way that has kept all values.
	isAltered  map[string]bool
	isUnlogged map[string]bool
}

const (
	anyTable = "*"
	// keyless is the table without a key.
	keyless = "keyless"
	// maxID keeps the tables small, so that the changes often meet the same row.
	maxID = 12
)

func newHistory(w *world, happened map[string]int) *history {
	h := &history{world: w, happened: happened, calm: 6 << w.pick(4), columns: map[string]bool{}, isUnlogged: map[string]bool{}}
	w.settings = `"allowMassDelete": true` // the small tables often become empty
	w.slots, w.slotsPerContainer = 1+w.pick(3), 1+w.pick(2)
	w.source.LogsDDL, w.source.OmitsValues, w.source.OnConfirm = w.pick(2) == 0, w.pick(3) == 0, h.checkConfirm
	for _, table := range []string{"a", "b", "c"}[:2+w.pick(2)] {
		w.createTable(table, int64(w.pick(maxID)))
	}
	if w.store.Kind == enginetest.Transactional && w.pick(2) == 0 {
		h.happen("table without a key")
		w.commit("create "+keyless, func(tx *tx) { tx.CreateTable(keyless, "n") })
	}
	if w.pick(4) == 0 {
		h.happen("one table")
		w.onlyTable = h.someTable()
	}
	w.note("store %q, %d slots, only table %q, LogsDDL %t", w.store.Kind, w.slots, w.onlyTable, w.source.LogsDDL)
	return h
}

func (h *history) happen(what string) {
	h.guard.Lock()
	defer h.guard.Unlock()
	h.happened[what]++
}

// allowComparison lets weft read a table whole until the end of the night.
func (h *history) allowComparison(table string) {
	h.guard.Lock()
	defer h.guard.Unlock()
	h.mayCompare[table] = true
}

func (h *history) someTable() string {
	tables := h.tables()
	return tables[h.pick(len(tables))]
}

func (h *history) run() {
	h.replicated = h.source.End()
	for night := range 3 + h.pick(3) {
		h.note("night %d", night)
		h.mayCompare, h.isAltered = maps.Clone(h.isUnlogged), map[string]bool{}
		h.mayCompare[anyTable] = night == 0
		scanned := h.scansOf(h.night)
		for _, table := range scanned {
			if !h.mayCompare[table] && !h.mayCompare[anyTable] {
				h.t.Fatalf("table %s was read whole, although the log has had all its changes", table)
			}
		}
		for table := range h.isAltered {
			if !slices.Contains(scanned, table) {
				h.happen("schema change without a comparison")
			}
		}
		if len(scanned) == 0 {
			h.happen("night without a comparison")
		}
	}
	if h.count("source look up") > 0 {
		h.happen("rows looked up")
	}
}

func (h *history) night() {
	h.changeJobOrTarget()
	for range h.pick(8) {
		h.changeSource()
	}
	switch h.pick(7) {
	case 0:
	case 1, 2:
		h.followWithFaults()
	case 3:
		h.overtake()
	default:
		h.syncWithFaults()
	}
	h.onRequest(nil)
	h.startSync().succeeds()
	h.processes.Wait() // for orphans
	h.requireEqual(h.tables()...)
	if h.pick(3) == 0 {
		h.backup = h.store.Contents()
	}
}

// changeJobOrTarget does what a person may do between two syncs.
func (h *history) changeJobOrTarget() {
	var err error
	switch table := h.someTable(); h.pick(30) {
	case 0:
		h.note("the job gets another filter")
		h.keepsEvenRows = !h.keepsEvenRows
		h.allowComparison(anyTable)
	case 1:
		h.note("the target of %s is emptied", table)
		err = h.store.Empty(h.t.Context(), table)
		h.allowComparison(table)
	case 2, 3:
		if h.backup != nil {
			h.note("the target is restored")
			err = h.store.Restore(h.t.Context(), h.backup)
			h.allowComparison(anyTable)
		}
	case 4, 5, 6, 7, 8, 9:
		h.toggleConstraint()
	}
	if err != nil {
		h.t.Fatal(err)
	}
}

// toggleConstraint lets the store refuse some rows, or take them again. The table without a key has no such value.
func (h *history) toggleConstraint() {
	if h.store.Refuses != nil {
		h.note("the store takes all rows again")
		h.store.Refuses = nil
		return
	}
	h.happen("dirty rows")
	h.note("the store refuses each row with n %% 7 = 5")
	h.store.Refuses = func(r row) bool { return r["n"]%7 == 5 }
}

// changeSource mostly writes rows.
func (h *history) changeSource() {
	switch h.pick(h.calm) {
	case 0:
		h.makeGap(h.someTable())
	case 1:
		h.alter(h.someTable())
	default:
		h.write()
	}
}

// someValues returns new values for all columns that a table may have. A table without a key gets equal rows often.
func (h *history) someValues(table string) row {
	if h.value++; table == keyless {
		return row{"n": int64(h.pick(4))}
	}
	return row{"n": h.value, fmt.Sprint("c", h.pick(3)): h.value}
}

// write commits a transaction over one table or more.
func (h *history) write() {
	tables := h.source.Tables()
	var steps []string
	h.source.Commit(func(tx *tx) {
		for range 1 + h.pick(4) {
			table, id := tables[h.pick(len(tables))], int64(1+h.pick(maxID))
			switch h.pick(6) {
			case 0, 1:
				tx.Delete(table, id)
				steps = append(steps, fmt.Sprintf("delete %s %d", table, id))
			case 2:
				to := int64(1 + h.pick(maxID))
				tx.ChangeKey(table, id, to)
				steps = append(steps, fmt.Sprintf("move %s %d to %d", table, id, to))
			default:
				values := h.someValues(table)
				tx.Put(table, id, values)
				steps = append(steps, fmt.Sprintf("put %s %d = %v", table, id, values))
			}
		}
	})
	h.note("source, up to offset %d: %s", h.source.End(), strings.Join(steps, ", "))
}

// makeGap does something that the changes in the log cannot repair.
func (h *history) makeGap(table string) {
	h.breaks++
	kind := h.pick(9)
	if kind < 3 {
		table = anyTable
	}
	h.allowComparison(table)
	switch kind {
	case 0:
		h.happen("purge")
		h.note("the log is purged")
		h.source.Purge()
	case 1, 2:
		h.happen("failover")
		at := max(h.source.End()-min(h.source.End(), cdc.Offset(h.pick(4))), h.replicated)
		h.note("failover to offset %d", at)
		h.source.Failover(at)
	case 3:
		h.happen("truncate")
		h.commit("truncate "+table, func(tx *tx) { tx.Truncate(table) })
	case 4:
		h.commit("a statement changes "+table, func(tx *tx) { tx.PutAsStatement(table, int64(1+h.pick(maxID)), h.someValues(table)) })
	case 5:
		h.commit("convert the values of "+table, func(tx *tx) { tx.Convert(table, "n", func(n int64) int64 { return n + 1001 }) })
	case 6:
		name := fmt.Sprint("c", h.pick(3))
		h.columns[table+" "+name] = true
		h.commit("add "+name+" with a default to "+table, func(tx *tx) { tx.AddColumn(table, name, new(int64(7))) })
	case 7:
		isLogged := h.isUnlogged[table]
		h.isUnlogged[table] = !isLogged
		h.commit(fmt.Sprintf("%s is logged: %t", table, isLogged), func(tx *tx) { tx.SetLogged(table, isLogged) })
		h.replicated = h.source.End()
	case 8:
		name := fmt.Sprint("new", h.breaks)
		h.allowComparison(name)
		h.allowComparison(keyless) // a job with other tables gives each table a run
		h.createTable(name, 2)
		h.replicated = h.source.End()
	}
}

// alter changes a schema, and keeps all values. weft must prove that for one such change of a table with a key.
func (h *history) alter(table string) {
	h.breaks++
	name := fmt.Sprint("c", h.pick(3))
	if h.isAltered[table] || table == keyless {
		h.allowComparison(table)
	}
	h.isAltered[table] = true
	columns, _ := h.source.TableAt(table, h.source.End())
	switch {
	case h.pick(3) == 0:
		h.commit("vacuum "+table, func(tx *tx) { tx.Vacuum(table) })
	case slices.Contains(columns, name):
		h.commit("drop "+name+" from "+table, func(tx *tx) { tx.DropColumn(table, name) })
	default:
		if h.columns[table+" "+name] { // the target has the values of the earlier column
			h.allowComparison(table)
		}
		h.columns[table+" "+name] = true
		h.commit("add "+name+" to "+table, func(tx *tx) { tx.AddColumn(table, name, nil) })
	}
}

// allowDoubts follows a disturbed run. That may have lost the proof of a schema change, or taken a table without a key
// out of the stream.
func (h *history) allowDoubts() {
	h.allowComparison(keyless)
	for table := range h.isAltered {
		h.allowComparison(table)
	}
}

var errConnection = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: errors.New("the connection is lost")}

// planFault lets one of the next requests kill its process. It may also let connections break. The result reports whether
// any of that has happened.
func (h *history) planFault() (hasHappened func() bool) {
	var left atomic.Int64
	var isHit atomic.Bool
	hitsMaster, breaksConnections, keepsContainers := h.pick(3) > 0, h.pick(3) == 0, h.pick(3) == 0
	place := []string{"store", "store", "log", folderOp}[h.pick(4)]
	if left.Store(int64(1 + h.pick(4<<h.pick(5)))); h.pick(5) == 0 {
		left.Store(0)
	}
	h.onRequest(func(p *process, op enginetest.Op) error {
		if strings.HasPrefix(op.Name, place) && (hitsMaster || !p.isMaster()) && left.Add(-1) == 0 {
			isHit.Store(true)
			h.kill(p, op, hitsMaster, keepsContainers)
			h.happen("killed at the " + place)
		}
		if !breaksConnections || op.Name == folderOp || h.pick(60) > 0 {
			return nil
		}
		isHit.Store(true)
		if h.note("%s loses its connection at %+v", p.name, op); op.IsAnswer {
			h.happen("answer lost")
		}
		return errConnection
	})
	return isHit.Load
}

// kill kills the process of a request, or its master.
func (h *history) kill(p *process, op enginetest.Op, hitsMaster, keepsContainers bool) {
	r := p.run
	switch {
	case !hitsMaster:
		h.happen("container killed")
		h.note("%s is killed at %+v", p.name, op)
		p.kill()
		return
	case keepsContainers:
		h.happen("orphans left")
		r.keepContainers()
		if h.store.Kind == enginetest.KeyedStream { // a keyed store cannot refuse the last write of a fenced stream
			h.allowComparison(anyTable)
		}
	}
	h.happen("master killed")
	h.note("%s is killed at %+v of %s; its containers live on: %t", r.name, op, p.name, keepsContainers)
	r.kill()
}

// changeSourceUntil changes the source at random times, until a channel is closed or a number of changes is made.
func (h *history) changeSourceUntil(ended <-chan struct{}, changes int, pause time.Duration) {
	for range changes {
		timer := time.NewTimer(h.below(pause))
		select {
		case <-timer.C:
			h.changeSource()
		case <-ended:
			timer.Stop()
			return
		}
	}
}

// syncWithFaults starts some masters. Each resumes the run of the one before, or begins a new run.
func (h *history) syncWithFaults() {
	defer h.allowDoubts()
	var r *run
	var start cdc.Offset
	var breaks int
	for range 1 + h.pick(3) {
		hasFault := h.planFault()
		if r != nil && !r.hasSucceeded() && h.pick(2) == 0 {
			h.happen("run resumed")
			r = r.resume()
		} else {
			start, breaks = h.source.End(), h.breaks
			r = h.startSync()
		}
		h.changeSourceUntil(r.ended, h.pick(3)*h.pick(8), 300*time.Millisecond)
		switch r.wait(); {
		case !r.hasSucceeded() && !hasFault():
			h.t.Fatalf("%s has failed without a fault: %s", r.name, r.outcome())
		case r.hasSucceeded() && breaks == h.breaks:
			h.requireRowsSince(start)
		}
		for range h.pick(2) * h.pick(4) {
			h.changeSource()
		}
	}
}

// overtake lets a run hang or die at a request. A second run passes it, and then the first one goes on.
func (h *history) overtake() {
	h.happen("run overtaken")
	h.allowComparison(anyTable)
	var left atomic.Int64
	left.Store(int64(1 + h.pick(8<<h.pick(5))))
	dies := h.pick(2) == 0
	// A keyed store cannot refuse a late write, and only a stream notices it afterwards. Nor does the fake fence its commit.
	unfenced := []string{folderOp, "store apply", "store write", "store delete"}
	if h.store.Kind == enginetest.Transactional {
		unfenced = unfenced[:2]
	}
	stopped, passed := make(chan struct{}), make(chan struct{})
	h.onRequest(func(p *process, op enginetest.Op) error {
		if !dies && !op.IsAnswer && slices.Contains(unfenced, op.Name) || left.Add(-1) != 0 {
			return nil
		}
		h.note("%s stops at %+v, and dies: %t", p.name, op, dies)
		if close(stopped); dies {
			p.run.kill()
			return nil
		}
		limit := time.NewTimer(20 * time.Second) // it may hold the lock of the store
		defer limit.Stop()
		select {
		case <-passed:
		case <-limit.C:
		}
		return nil
	})
	first := h.startSync()
	select {
	case <-stopped:
	case <-first.ended:
	}
	h.onRequest(nil)
	for range h.pick(4) {
		h.changeSource()
	}
	second := h.startSync()
	h.changeSourceUntil(second.ended, h.pick(4), 300*time.Millisecond)
	if h.pick(2) == 0 {
		second.wait()
	}
	if close(passed); dies {
		first = first.wait().resume()
	}
	h.changeSourceUntil(first.ended, h.pick(4), 300*time.Millisecond)
	first.wait()
	second.wait()
}

// requireRowsSince fails unless each row of the target, or its absence, is as it was in the source at some offset from start on.
func (h *history) requireRowsSince(start cdc.Offset) {
	for _, table := range h.tables() {
		stored := h.stored(table)
		var states []contents
		for at := start; at <= h.source.End(); at++ {
			states = append(states, h.wanted(table, at))
		}
		for _, key := range keysOf(stored, states[0]) {
			if !slices.ContainsFunc(states, func(c contents) bool { return c.allows(key, stored[key]) }) {
				h.t.Fatalf("table %s has %q for the key %s. The source has not had that since offset %d, where it had %q", table, stored[key], key, start, states[0][key])
			}
		}
	}
}

// followWithFaults runs a follower beside a busy source, and starts it again after each kill. It must catch up when the source rests.
func (h *history) followWithFaults() {
	defer h.allowDoubts()
	every := time.Duration(1+h.pick(10)) * time.Second
	f := h.follow(every, "")
	restart := func() {
		if !f.hasEnded() {
			return
		}
		h.happen("follower resumed")
		rounds := f.allRounds()
		f = h.follow(every, rounds[len(rounds)-1].id)
	}
	for range 1 + h.pick(3) {
		h.planFault()
		h.changeSourceUntil(f.ended, 1+h.pick(12), time.Second<<h.pick(5))
		restart()
	}
	h.onRequest(nil)
	h.pass(15 * time.Second) // a killed master ends
	restart()
	h.awaitEqual(3*time.Minute, h.tables()...)
	f.stop()
}

// checkConfirm precedes the removal of the log before an offset. The source is locked meanwhile.
func (h *history) checkConfirm(at cdc.Offset) {
	h.note("the source removes its log before offset %d", at)
	h.guard.Lock()
	defer h.guard.Unlock()
	for _, table := range []string{"a", "b", "c", keyless} {
		position := h.position(table)
		if _, needed := enginetest.ParsePosition(position); position != "" && needed < at && !h.mayCompare[table] && !h.mayCompare[anyTable] {
			h.t.Errorf("the log is confirmed up to offset %d, although table %s is at %s", at, table, position)
		}
	}
}
