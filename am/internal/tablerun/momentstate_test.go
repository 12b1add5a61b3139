package tablerun

import (
	"log/slog"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

const testStamp sqlread.Moment = "stamp:1"

// refusedTable has eight splits, and a slot that has just found its stamp outdated.
func refusedTable(t *testing.T) *moments {
	m := &moments{log: slog.New(slog.DiscardHandler), insists: true, isWatched: true, stamps: map[string]sqlread.Moment{"0.0": testStamp}}
	refused := sched.AttemptEnded{AttemptEnd: umbilical.AttemptEnd{Outcome: umbilical.OutcomeFailed, Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost}}
	if got := m.attemptEnded(time.Now(), refused, func(int) string { return "0.0" }, false); got.Outcome != umbilical.OutcomeStopped {
		t.Errorf("the refusal counts as %v", got.Outcome)
	}
	return m
}

func TestRefusedMomentLeavesTheSplitsToItsHolders(t *testing.T) {
	all := sched.WantSlots{Ready: 6, Open: 8}
	for name, c := range map[string]struct {
		attempts, kept int
		hasUnit        bool
		want           sched.WantSlots
		moment         sqlread.Moment
	}{
		"two slots read":              {attempts: 2, want: sched.WantSlots{Open: 2}, moment: testStamp},
		"one is between two splits":   {kept: 1, hasUnit: true, want: sched.WantSlots{Open: 1}, moment: testStamp},
		"none has read a row":         {want: sched.WantSlots{Ready: 1, Open: 1}, moment: sqlread.OwnView},
		"none is left after the unit": {hasUnit: true, want: all},
	} {
		t.Run(name, func(t *testing.T) {
			m := refusedTable(t)
			m.kept = make([]keptView, c.kept)
			if c.hasUnit {
				m.see("0.0 " + string(testStamp))
			}
			effects := m.limit([]sched.Effect{all}, c.attempts)
			if len(effects) != 1 || effects[0] != c.want || m.of(plugins.Split{}) != c.moment {
				t.Errorf("the effects are %+v, and the next moment is %q", effects, m.of(plugins.Split{}))
			}
			if m.allowsParts(plugins.Split{}) {
				t.Error("a split may be divided")
			}
		})
	}
}

func TestOnlyAWrittenTableIsRepaired(t *testing.T) {
	for reason, want := range map[plugins.Reason]int{plugins.ReasonChanged: 1, plugins.ReasonSnapshotLost: 0} {
		repairs := 0
		m := &moments{log: slog.New(slog.DiscardHandler), insists: true, isWatched: true, repair: func() bool { repairs++; return true }}
		m.see("0.0 stamp:1")
		refused := umbilical.AttemptEnd{Outcome: umbilical.OutcomeFailed, Class: plugins.Lost, Reason: reason}
		m.attemptEnded(time.Now(), sched.AttemptEnded{AttemptEnd: refused}, func(int) string { return "0.0" }, false)
		m.see("0.0 own:A")
		m.see("0.0 own:B")
		if repairs != want {
			t.Errorf("after a refusal for the reason %v the table was repaired %d times", reason, repairs)
		}
	}
}

func TestUnitsShowWhetherTheMomentIsLost(t *testing.T) {
	for name, c := range map[string]struct {
		units  []string
		isLost bool
	}{
		"one moment":               {[]string{"0.0 stamp:1", "0.0 stamp:1"}, false},
		"one moment of each shard": {[]string{"0.0 own:A", "1.0 own:B", "0.0 own:A"}, false},
		"rows of another source":   {[]string{"0.0 own:A", ""}, false},
		"two moments":              {[]string{"0.0 stamp:1", "0.0 own:A"}, true},
		"two moments in one unit":  {[]string{"0.0 several"}, true},
	} {
		m := &moments{isWatched: true}
		for _, unit := range c.units {
			m.see(unit)
		}
		if m.isLost != c.isLost {
			t.Errorf("%s: the moment is lost: %t", name, m.isLost)
		}
	}
}
