package sched

import (
	"fmt"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// TestCostOfASplitDoesNotGrow counts the comparisons of splits, and the splits that the machine holds unpacked. Only
// these can be reached without a new loop over splitList.entries.
func TestCostOfASplitDoesNotGrow(t *testing.T) {
	const slots, splits = 50, 20_000
	m, now := New(Config{Run: "r", Generation: 1, Slots: slots}), time.Unix(1, 0)
	comparisons, before := 0, m.splits.queue.before
	m.splits.queue.before = func(a, b int32) bool { comparisons++; return before(a, b) }
	var tasks []umbilical.Sender
	step := func(container string, ev Event) {
		for _, e := range m.Step(now, ev) {
			if a, ok := e.(Assign); ok {
				tasks = append(tasks, umbilical.Sender{Run: "r", Generation: 1, Container: container, Split: a.Split, Attempt: a.Attempt})
			}
		}
	}
	ask := func(container string) {
		step(container, TaskRequested{TaskRequest: umbilical.TaskRequest{Run: "r", Container: container}})
	}
	starts := make([]SplitStart, splits)
	for id := range starts {
		starts[id] = SplitStart{ID: id, Weight: int64(id * 7919 % splits)}
	}
	for _, ev := range []Event{ResourceManagerAnswered{}, Planned{Splits: starts}, Fenced{}} {
		step("", ev)
	}
	for i := range slots {
		step("", ContainerGranted{Container: fmt.Sprint(i)})
		ask(fmt.Sprint(i))
	}
	for done := 0; done < len(tasks); done++ {
		sender := tasks[done]
		weight := starts[sender.Split].Weight
		if weight != int64(splits-1-done) {
			t.Fatalf("task %d has the weight %d: the largest splits must go first", done, weight)
		}
		unit := plugins.Unit{Last: true, Position: "end", Counters: plugins.Counters{RowsRead: weight, RowsWritten: weight}}
		step("", UnitOffered{SealedUnit: umbilical.SealedUnit{Sender: sender, Manifest: plugins.Manifest{Split: sender.Split, Unit: unit}}})
		step("", Journalled{Split: sender.Split})
		step("", AttemptEnded{AttemptEnd: umbilical.AttemptEnd{Sender: sender, Outcome: umbilical.OutcomeDone}})
		if ask(sender.Container); len(m.byID) > slots {
			t.Fatalf("after %d splits, %d are not packed", done+1, len(m.byID))
		}
	}
	if each := comparisons / splits; each > 40 || len(m.splits.states) > 24*splits {
		t.Errorf("%d comparisons and %d bytes for each split", each, len(m.splits.states)/splits)
	}
	want := Totals{Done: Weights{Splits: splits, Known: splits, Sum: splits * (splits - 1) / 2}, Attempts: splits}
	if s := m.Overview(splits - 1); len(s.Splits) > 0 || s.Unlisted != want || s.Phase != "committing" {
		t.Errorf("overview %+v, want only %+v", s, want)
	}
	if s := m.Status().Splits; len(s) != splits || s[0].State != "done" || s[0].Attempt != 1 || s[0].Counters.RowsWritten != splits-1 {
		t.Errorf("the status has %d splits, the first is %+v", len(s), s[0])
	}
}
