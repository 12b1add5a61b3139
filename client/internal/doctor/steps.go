package doctor

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/check/scenario"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// steps are played in this order. Each returns a text that says what it has shown.
var steps = []struct {
	name string
	play func(*trial, context.Context) (string, error)
}{
	{"plan", (*trial).plan},
	{"copy", (*trial).copy},
	{"repeated run id", afterCopy(acrossMachines((*trial).repeat))},
	{"retry", afterCopy(acrossMachines((*trial).retry))},
	{"overlap", afterCopy(acrossMachines((*trial).overlap))},
	{"upsert", afterCopy((*trial).upsert)},
	{"replace", afterCopy((*trial).replace)},
	{"linked tables", afterCopy((*trial).replaceLinked)},
	{"sync", afterCopy((*trial).sync)},
	{"schema change", afterCopy((*trial).changeSchema)},
	{"diff", afterCopy((*trial).findDifference)},
	{"retire", afterCopy((*trial).retire)},
}

// afterCopy skips a step that would only repeat the failure of the first copy.
func afterCopy(play func(*trial, context.Context) (string, error)) func(*trial, context.Context) (string, error) {
	return func(t *trial, ctx context.Context) (string, error) {
		if !t.hasCopy {
			return "", &failure{text: "it needs the first copy", isRefusal: true}
		}
		return play(t, ctx)
	}
}

// acrossMachines is for a step that needs a second state folder. Without a ledger it is played with one, so it can fail,
// but it cannot pass.
func acrossMachines(play func(*trial, context.Context) (string, error)) func(*trial, context.Context) (string, error) {
	return func(t *trial, ctx context.Context) (string, error) {
		text, err := play(t, ctx)
		if err != nil || t.hasLedger {
			return text, err
		}
		return "", &failure{text: "it was tried only with one state folder. The target has no ledger, so all its runs must share one", isRefusal: true}
	}
}

// plan also finds out whether the target takes a key in a plain copy.
func (t *trial) plan(ctx context.Context) (string, error) {
	first := loadOf(scenario.FirstCopy, 1, t.source.main)
	t.keyFlags = []string{"--key=id"}
	if t.refusalOf(ctx, first) != nil {
		t.keyFlags = nil
	}
	return "weft logs in, and finds a type for each column", t.call(ctx, append(t.jobArgs(first), "--dry-run")...).err()
}

func (t *trial) copy(ctx context.Context) (string, error) {
	got := t.run(ctx, loadOf(scenario.FirstCopy, 1, t.source.main))
	t.result.Server = productIn(t.main.Describe(ctx))
	if err := got.err(); err != nil {
		return "", err
	}
	t.hasLedger = got.Get("ledger").Str == string(job.LedgerInTarget)
	t.hasCopy = true
	return "a new table gives awkward texts, numbers, times and bytes back unchanged", t.compare(ctx, t.source.main)
}

func (t *trial) repeat(ctx context.Context) (string, error) {
	return "it adds no row, also from another machine", t.loadAndCompare(ctx, loadOf(scenario.FirstCopy, 1, t.source.main).in(t.otherFolder()))
}

// slowNights give a slow copy its rows. It then takes about ten seconds, in which it sends a heartbeat.
const slowNights = 4

// startSlowly begins a slow copy, and returns when it has written some rows, or has ended.
func (t *trial) startSlowly(ctx context.Context, l load) (ended <-chan answer, _ error) {
	for night := 2; night <= slowNights; night++ {
		if err := t.source.trade(ctx, l.mode, night, l.tables...); err != nil {
			return nil, err
		}
	}
	result := make(chan answer, 1)
	go func() { result <- t.run(ctx, l.with("--setting=unitBytes=1", "--setting=speed.record=10")) }()
	for len(result) == 0 && t.call(ctx, "status", l.runID(), t.stateFlag(l.folder)).Get("rows_written").Int() == 0 {
		if retry.Sleep(ctx, 100*time.Millisecond) != nil { // the run ends too
			break
		}
	}
	return result, nil
}

func (t *trial) retry(ctx context.Context) (string, error) {
	l := loadOf(scenario.FirstCopy, 1, t.source.retried)
	slow, stop := context.WithCancel(ctx)
	defer stop()
	ended, err := t.startSlowly(slow, l)
	if err != nil {
		return "", err
	}
	stop()
	<-ended
	if t.run(ctx, l.in(t.otherFolder())).code == errcode.ExitOK {
		return "the command of a stopped copy completes it, also from another machine", t.compare(ctx, l.tables...)
	}
	return "the command of a stopped copy completes it, but only with the state folder of that try", t.loadAndCompare(ctx, l)
}

func (t *trial) overlap(ctx context.Context) (string, error) {
	l := loadOf(scenario.FirstCopy, 1, t.source.overlapped)
	ended, err := t.startSlowly(ctx, l)
	if err != nil {
		return "", err
	}
	second := t.run(ctx, loadOf(l.mode, 2, l.tables...).in(t.otherFolder()))
	first := <-ended
	switch {
	case first.code == errcode.ExitOK && second.code == errcode.ExitOK:
		return "", wrong("two copies into one empty table have both succeeded")
	case first.code != errcode.ExitOK && second.code != errcode.ExitOK:
		return "", first.failure()
	}
	return "only one of two copies fills an empty table", t.compare(ctx, l.tables...)
}

func (t *trial) upsert(ctx context.Context) (string, error) {
	return "it updates old rows, and adds new ones", t.playNight(ctx, loadOf(scenario.Upsert, 2, t.source.main))
}

func (t *trial) replace(ctx context.Context) (string, error) {
	return "the table has only the new rows", t.playNight(ctx, loadOf(scenario.Replace, 3, t.source.main))
}

// linked returns a load of the parent and the child, with their keys and indexes if the target can have those.
func (t *trial) linked(ctx context.Context, mode *scenario.Mode, night int) load {
	l := loadOf(mode, night, t.source.parent, t.source.child)
	if withAll := l.with("--with=all"); t.refusalOf(ctx, withAll) == nil {
		return withAll
	}
	return l
}

func (t *trial) replaceLinked(ctx context.Context) (string, error) {
	if err := t.loadAndCompare(ctx, t.linked(ctx, scenario.FirstCopy, 1)); err != nil {
		return "", err
	}
	return "one run copies a parent and its child, and the next one replaces both", t.playNight(ctx, t.linked(ctx, scenario.Replace, 2))
}

func (t *trial) sync(ctx context.Context) (string, error) {
	for night := 3; night <= 4; night++ {
		if err := t.playNight(ctx, t.linked(ctx, scenario.Sync, night)); err != nil {
			return "", err
		}
	}
	t.syncs = true
	return "two nights bring their inserts, updates and deletes", nil
}

func (t *trial) changeSchema(ctx context.Context) (string, error) {
	mode := scenario.Sync
	if !t.syncs {
		mode = scenario.Replace
	}
	l := t.linked(ctx, mode, 5)
	if err := t.source.exec(ctx, "ALTER TABLE "+t.source.child.Name+" ADD grade integer DEFAULT 7"); err != nil {
		return "", err
	}
	return "a table gets the new column of its source", t.playNight(ctx, l)
}

func (t *trial) findDifference(ctx context.Context) (string, error) {
	table := t.source.main
	if err := t.source.exec(ctx, "UPDATE "+table.Name+" SET big = 9007199254740992 WHERE big = 9007199254740993"); err != nil {
		return "", err
	}
	got := t.diff(ctx, table)
	switch got.code {
	case errcode.ExitOK:
		return "", wrong("weft diff calls different rows equal")
	case errcode.ExitMismatch:
		return "it finds a number whose last digit differs", nil
	}
	return "", got.failure()
}

func (t *trial) retire(ctx context.Context) (string, error) {
	return "it removes what a job keeps in the target", t.call(ctx, "retire", t.source.parent.Name, "--yes", t.stateFlag(home)).err()
}
