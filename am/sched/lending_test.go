package sched

import (
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// effectOf steps a machine, and returns its first effect of a type.
func effectOf[E Effect](t *testing.T, m *Machine, ev Event) E {
	t.Helper()
	effects := m.Step(time.Unix(1, 0), ev)
	for _, e := range effects {
		if found, ok := e.(E); ok {
			return found
		}
	}
	t.Fatalf("%T gives %+v, want %T", ev, effects, *new(E))
	panic("unreachable")
}

func TestTableAdoptsTheClaimsThatItsRunHasCollected(t *testing.T) {
	now, config := time.Unix(1, 0), Config{Run: "r", Generation: 2, Slots: 1}
	run := New(config)
	config.Borrows = true
	table := New(config)
	for _, ev := range []Event{ContainerKept{Container: "c"}, ResourceManagerAnswered{}, Workload{Open: 1, IsUnfinished: true}, Planned{NextUnit: func(int) int { return 1 }}} {
		run.Step(now, ev)
	}
	sender := umbilical.Sender{Run: "r", Generation: 1, Container: "c", Attempt: 1}
	outdated := umbilical.Progress{Sender: sender}
	if effects := run.Step(now, TableCalled{umbilical.Request{Progress: &outdated}}); len(effects) != 1 {
		t.Fatalf("a report that is older than the journal gives %+v, want only its answer", effects)
	}
	start := umbilical.UnitStart{Unit: 1, From: "7"}
	current := umbilical.Progress{Sender: sender, UnitStart: start, Accepted: start}
	claims := effectOf[Adopt](t, run, TableCalled{umbilical.Request{Progress: &current}}).Claims

	table.Step(now, ResourceManagerAnswered{})
	effects := table.Step(now, Planned{Splits: []SplitStart{{Next: 1, From: "7"}}, Claims: claims})
	if len(effects) != 2 || !slices.Equal(effects[1].(Adopt).Attempts, []job.AttemptID{{Generation: 1, Number: 1}}) {
		t.Fatalf("the claim gives %+v, want it adopted", effects)
	}
	if run.Step(now, effects[0].(SlotAdopted)); run.LentSlots() != 1 {
		t.Errorf("%d slots are lent, want the adopted one", run.LentSlots())
	}
	returned := effectOf[SlotReturned](t, table, AttemptEnded{AttemptEnd: umbilical.AttemptEnd{Sender: sender, Outcome: umbilical.OutcomeDrained}})
	if run.Step(now, returned); run.LentSlots() != 0 {
		t.Errorf("%d slots are lent after the end of the attempt", run.LentSlots())
	}
}

func TestCommitOfTheOnlyTableFreesTheContainersAndOutlastsKill(t *testing.T) {
	now, run := time.Unix(1, 0), New(Config{Run: "r", Generation: 1})
	for _, ev := range []Event{ResourceManagerAnswered{}, Workload{Open: 1, IsUnfinished: true}, Planned{}, Fenced{}, ContainerGranted{Container: "c"},
		TaskRequested{TaskRequest: umbilical.TaskRequest{Run: "r", Container: "c"}}} {
		run.Step(now, ev)
	}
	effectOf[NoMoreWork](t, run, Workload{IsUnfinished: true, IsCommitting: true})
	run.Step(now, Kill{Reason: job.ReasonKilled})
	effectOf[Commit](t, run, Workload{IsCommitting: true})
}
