package am_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
)

// seeds is the number of lives of TestSimulation; `make fault SEEDS=10000` has more.
var (
	seeds     = flag.Int("seeds", 250, "lives of TestSimulation")
	firstSeed = flag.Uint64("seed", 0, "first seed of TestSimulation; 0 for that of WEFT_SEED")
)

// regressions are seeds that have failed once.
var regressions = []uint64{}

// TestSimulation lives the life of a run under a seed: its size, its target, what dies when, what hangs how long, whose
// answers are lost. The clock is virtual, and what every part does next waits for it a random while, so that the seed
// decides who comes first. Whatever happens, the run ends with each row once.
func TestSimulation(t *testing.T) { simulate(t, *seeds, func(*simulation) {}) }

// startCodecs makes the journal compress and read a block. Its codecs serve the whole process, so their channels must
// not belong to the bubble of the first life that needs them.
func startCodecs(t *testing.T) {
	folder := checkpoint.Folder{FS: mem.New(mem.Options{}), Dir: "/"}
	journal, _, err := checkpoint.Open(t.Context(), folder, "test")
	if err != nil {
		t.Fatal(err)
	}
	unit := plugins.Manifest{Files: []plugins.File{{Path: strings.Repeat("x", 1<<20)}}}
	if err := errors.Join(journal.Append(t.Context(), checkpoint.Record{Unit: &unit}), journal.Close()); err != nil {
		t.Fatal(err)
	}
	if state, err := checkpoint.ReadState(t.Context(), folder); err != nil || len(state.Units(1)) != 1 {
		t.Fatalf("the journal lacks its unit: %v", err)
	}
}

// simulate lives n lives. setUp changes each before it begins.
func simulate(t *testing.T, n int, setUp func(*simulation)) {
	startCodecs(t)
	name := t.Name()
	first := *firstSeed
	if first == 0 {
		first = testenv.Seed(t)
	}
	all := regressions
	for i := range uint64(n) {
		all = append(all, first+i)
	}
	seen := map[string]int{}
	for _, seed := range all {
		t.Run(fmt.Sprint(seed), bubble(func(t *testing.T) {
			s := newSimulation(t, seed)
			setUp(s)
			s.live()
			for what, n := range s.happened {
				seen[what] += n
			}
			if t.Failed() {
				t.Errorf("go test ./am -run '%s$' -seeds 1 -seed %d: %v", name, seed, s.happened)
			}
		}))
	}
	t.Logf("%d lives: %v", len(all), seen)
	for _, what := range []string{"master killed", "master replaced", "container killed", "container frozen", "split stalled", "read failed", "answer lost", "commit lost",
		"container preempted", "reading back failed", "dirty rows", "many tables", "split divided", "division failed", "fault at a division"} {
		if seen[what] == 0 && n >= 100 {
			t.Errorf("%s: not once", what)
		}
	}
	if seen["state on a store"] == 0 && seen["fault at a shared write"] == 0 && n >= 100 {
		t.Error("no fault has met a shared write")
	}
}

// simulation is one life.
type simulation struct {
	t       *testing.T
	yard    *yard
	fixture *enginetest.Fixture
	current *attempt
	// replaced are masters that lived on when another came. They notice.
	replaced []*attempt
	// slowness stretches the time of the rows of split 0. dividing has a value when a split is being divided.
	slowness time.Duration
	dividing chan struct{}
	// sharing has a value when the tables are writing a file together.
	sharing chan struct{}

	mu       sync.Mutex
	random   *rand.Rand
	happened map[string]int
	stalled  map[int]time.Time    // split -> until when nothing of it is read
	frozen   map[string]time.Time // container -> until when nothing in it moves
	troubled bool                 // reads, writes and answers may fail
}

func newSimulation(t *testing.T, seed uint64) *simulation {
	r := rand.New(rand.NewPCG(seed, 1))
	s := &simulation{t: t, random: r, happened: map[string]int{}, stalled: map[int]time.Time{},
		frozen: map[string]time.Time{}, troubled: true, slowness: 1, dividing: make(chan struct{}, 1), sharing: make(chan struct{}, 1)}
	s.fixture = &enginetest.Fixture{Dir: "/out", Splits: 1 + r.IntN(5), Rows: r.IntN(400), BatchRows: 1 + r.IntN(60), NoPositions: r.IntN(8) == 0}
	if r.IntN(2) == 0 {
		s.fixture.Database = &enginetest.Database{OnCommit: s.onCommit, OnRead: s.onRead}
	}
	if r.IntN(3) == 0 {
		s.happened["dirty rows"]++
		s.fixture.Refused = func(id int64) bool { return id%7 == 3 }
	}
	if r.IntN(3) == 0 {
		s.happened["many tables"]++
		s.fixture.Tables, s.fixture.Rows = tablesFixture(2+r.IntN(6)).Tables, s.fixture.Rows/4
	}
	slots := 1 + r.IntN(3)
	if s.fixture.Divides = r.IntN(2) == 0; s.fixture.Divides {
		slots, s.slowness = slots+1+r.IntN(3), time.Duration(2+r.IntN(8))
		s.fixture.BatchRows = 1 + s.fixture.BatchRows/4
	}
	spec := s.fixture.Spec(slots)
	spec.Setting.YARN.Slots = 1 + r.IntN(2)
	spec.Setting.UnitBytes = 16 * int64(1+r.IntN(150))
	spec.Setting.MaxAttempts = 50 // what is tried here is not how soon it gives up
	spec.Setting.ErrorLimit.Record, spec.Setting.ErrorLimit.Percentage = -1, 100
	s.yard = newYard(t, s.fixture, spec)
	s.yard.keep = r.IntN(4) > 0
	s.yard.lease = time.Duration(5+r.IntN(30)) * time.Second
	s.yard.minGain = time.Duration(100+r.IntN(900)) * time.Millisecond
	s.yard.of = s.container
	return s
}

// below is a random time shorter than limit.
func (s *simulation) below(limit time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.random.Int64N(int64(limit)))
}

// pick is a random number below n.
func (s *simulation) pick(n int) int { return int(s.below(time.Duration(n))) }

func (s *simulation) note(what string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.happened[what]++
}

func (s *simulation) trouble(n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.troubled && s.random.IntN(n) == 0
}

var errLost = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Op: "simulated", Err: errors.New("connection lost")}

// wait lets virtual time pass.
func wait(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// container is the fixture and the link of one container, which can be frozen as SIGSTOP does.
func (s *simulation) container(id string) (*enginetest.Fixture, umbilical.Link) {
	w := s.master()
	w.FS = s.fixture.FS
	w.BeforeRow = func(ctx context.Context, row int64) error {
		s.thaw(id)
		s.mu.Lock()
		pause := time.Until(s.stalled[int(row/enginetest.SplitStride)])
		s.mu.Unlock()
		takes := s.below(20 * time.Millisecond)
		if row < enginetest.SplitStride {
			takes *= s.slowness
		}
		if err := wait(ctx, max(pause, 0)+takes); err != nil {
			return err
		}
		if s.trouble(700) {
			s.note("read failed")
			return errLost
		}
		return nil
	}
	w.BeforeSeal = func(ctx context.Context, _ plugins.Unit) error {
		err := wait(ctx, s.below(300*time.Millisecond))
		s.thaw(id)
		return err
	}
	return w, &frozenLink{Link: s.yard, thaw: func() { s.thaw(id) }}
}

// thaw waits while a container is frozen; no context ends that.
func (s *simulation) thaw(id string) {
	s.mu.Lock()
	pause := time.Until(s.frozen[id])
	s.mu.Unlock()
	if pause > 0 {
		_ = wait(context.Background(), pause+s.below(50*time.Millisecond))
	}
}

// frozenLink is the link of a container that can be frozen.
type frozenLink struct {
	umbilical.Link
	thaw func()
}

func (l *frozenLink) Report(ctx context.Context, p umbilical.Progress) (umbilical.Instruction, error) {
	l.thaw()
	return l.Link.Report(ctx, p)
}

func (l *frozenLink) Sealed(ctx context.Context, u umbilical.SealedUnit) (umbilical.Verdict, error) {
	l.thaw()
	return l.Link.Sealed(ctx, u)
}

// onCommit is what befalls a transaction.
func (s *simulation) onCommit() (before, after error) {
	switch {
	case s.trouble(40):
		s.note("deadlock")
		return errLost, nil
	case s.trouble(20):
		s.note("commit lost")
		return nil, errLost
	}
	return nil, nil
}

// onRead is what befalls who reads the table back.
func (s *simulation) onRead(context.Context) error {
	if s.trouble(3) {
		s.note("reading back failed")
		return errLost
	}
	return nil
}

// files is a master's file system: each durable operation takes a while, and now and then its answer is lost.
func (s *simulation) files(_ *attempt, inner fsys.FS) fsys.FS {
	if client, ok := inner.(*mem.FS); ok {
		inner = &slowSharing{client, s}
	}
	f := faulty.Wrap(inner)
	f.Add(faulty.Rule{When: faulty.After, Err: fsys.ErrOutcomeUnknown, Match: func(op faulty.Op) bool {
		if op.Durable == 0 || op.Kind == faulty.Create || op.Kind == faulty.CreateExclusive || !s.trouble(60) {
			return false
		}
		s.note("answer lost")
		return true
	}})
	return f
}

// slowSharing lets time pass around the write of a file that tables share, so that others collect behind it. Now and then it
// invites a fault.
type slowSharing struct {
	*mem.FS
	s *simulation
}

func (f *slowSharing) RenameNoReplace(ctx context.Context, from, to string) error {
	if !isShared(to) {
		return f.FS.RenameNoReplace(ctx, from, to)
	}
	invite := func() {
		if f.s.trouble(20) {
			select {
			case f.s.sharing <- struct{}{}:
			default:
			}
		}
		_ = wait(ctx, f.s.below(50*time.Millisecond)) // the rename notices the end
	}
	f.s.note("shared write")
	invite()
	defer invite()
	return f.FS.RenameNoReplace(ctx, from, to)
}

func isShared(name string) bool { return strings.HasPrefix(name, "/weft/runs/r1/shared/") }

// master is the target as a master sees it.
func (s *simulation) master() *enginetest.Fixture {
	return &enginetest.Fixture{Dir: s.fixture.Dir, Splits: s.fixture.Splits, Rows: s.fixture.Rows, BatchRows: s.fixture.BatchRows,
		NoPositions: s.fixture.NoPositions, Database: s.fixture.Database, Refused: s.fixture.Refused, Tables: s.fixture.Tables,
		Divides: s.fixture.Divides, BeforeDivide: s.beforeDivide}
}

// beforeDivide is what befalls a division. It also invites a fault at about this moment.
func (s *simulation) beforeDivide(ctx context.Context) error {
	select {
	case s.dividing <- struct{}{}:
	default:
	}
	if s.trouble(8) {
		s.note("division failed")
		return errLost
	}
	return wait(ctx, s.below(300*time.Millisecond))
}

func (s *simulation) start() { s.current = s.yard.start(s.master(), s.files) }

// live lets things happen, and then the run end.
func (s *simulation) live() {
	s.start()
	for range 1 + s.pick(8) {
		timer := time.NewTimer(s.below(6 * time.Second))
		select {
		case <-timer.C:
			s.happen()
		case <-s.dividing:
			timer.Stop()
			select {
			case <-time.After(s.below(500 * time.Millisecond)):
				s.note("fault at a division")
				s.happen()
			case <-s.current.ended: // the next round sees that
			}
		case <-s.sharing:
			timer.Stop()
			s.note("fault at a shared write")
			s.happen()
		case <-s.current.ended:
			timer.Stop()
			if s.ended() {
				s.finish()
				return
			}
			s.start()
		}
	}
	s.mu.Lock()
	s.troubled = false
	s.mu.Unlock()
	for range 10 {
		<-s.current.ended
		if s.ended() {
			break
		}
		s.start()
	}
	s.finish()
}

// finish is the oracle.
func (s *simulation) finish() {
	result := s.yard.finish(s.current)
	if result.Divided > 0 {
		s.note("split divided")
	}
	if s.yard.states != nil {
		defer s.checkFolder(result) // after the replaced masters have ended
	}
	dirty := int64(0)
	for id := range s.fixture.Splits * s.fixture.Rows {
		if s.fixture.Refused != nil && s.fixture.Refused(int64(id/s.fixture.Rows*enginetest.SplitStride+id%s.fixture.Rows)) {
			dirty++
		}
	}
	if dirty *= int64(max(len(s.fixture.Tables), 1)); result.RowsDirty != dirty {
		s.t.Errorf("%d dirty rows were counted, want %d", result.RowsDirty, dirty)
	}
	for _, old := range s.replaced {
		<-old.ended
		if old.told != nil {
			s.t.Errorf("a replaced master told YARN %+v", old.told)
		}
	}
}

// ended says that the current master has brought the run to its end. One that gave up is followed by another, as with
// weft resume; why it gave up must be one of the troubles.
func (s *simulation) ended() bool {
	a := s.current
	if a.err == nil && a.result.State == job.StateSucceeded {
		return true
	}
	s.note("master gave up")
	if a.err == nil && plugins.Reason(a.result.Reason) == job.ReasonErrorLimit {
		s.t.Fatalf("ended for dirty rows: %+v", a.result)
	}
	a.die()
	return false
}

// happen is one fault.
func (s *simulation) happen() {
	ids := s.yard.ids()
	switch n := s.pick(13); {
	case n == 12 && len(ids) > 0:
		s.note("container preempted")
		id := ids[s.pick(len(ids))]
		s.yard.mu.Lock()
		s.yard.wanted = append(s.yard.wanted, id)
		s.yard.mu.Unlock()
	case n < 2:
		s.note("master killed")
		s.current.die()
		_ = wait(context.Background(), s.below(2*s.yard.lease)) // YARN takes its time
		s.start()
	case n < 4:
		s.note("master replaced")
		s.replaced = append(s.replaced, s.current)
		s.start()
	case n < 7 && len(ids) > 0:
		s.note("container killed")
		id := ids[s.pick(len(ids))]
		s.yard.mu.Lock()
		if end := s.yard.living[id]; end != nil {
			end(errors.New("killed"))
		}
		s.yard.mu.Unlock()
	case n < 9 && len(ids) > 0:
		s.note("container frozen")
		s.mu.Lock()
		s.frozen[ids[s.random.IntN(len(ids))]] = time.Now().Add(time.Duration(s.random.Int64N(int64(3 * s.yard.lease))))
		s.mu.Unlock()
	default:
		s.note("split stalled")
		s.mu.Lock()
		s.stalled[s.random.IntN(s.fixture.Splits)] = time.Now().Add(time.Duration(s.random.Int64N(int64(3 * s.yard.lease))))
		s.mu.Unlock()
	}
}
