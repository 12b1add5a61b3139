package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func TestDamagedPosition(t *testing.T) {
	t.Parallel()
	t.Run("the ledger has it", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		write(t, j.positionFile(), "{")
		j.night(1).want(t, 0, " 1 read").lacks(t, "WARN")
		j.wantLoaded("1 2")
		if got := readText(t, j.positionFile()+".damaged"); got != "{" {
			t.Errorf("the file that was moved aside has %q", got)
		}
	})
	t.Run("only the state folder has it", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(`, "exactlyOnce": false`))
		j.night(1).want(t, 0)
		write(t, j.positionFile(), "")
		j.night(1).want(t, errcode.ExitUsage, errcode.Position, "position set")
		j.runDay(1).want(t, errcode.ExitUsage, errcode.Position)
		weft(t, nil, j.command("position set", 1, "--at", "1")...).want(t, 0)
		j.runDay(1).want(t, 0, " 1 read")
		j.wantLoaded("1 2")
	})
}

func TestNewMachineFindsThePositionsOfItsTarget(t *testing.T) {
	t.Parallel()
	t.Run("the condition has changed", func(t *testing.T) {
		j := newDailyJob(t, `, "where": "dt <> ''"`, toFolder("out", "append"))
		j.night(1).want(t, 0)
		for _, j.reader = range []string{`, "where": "dt <> '' AND id > 0"`, `, "where": "dt <> ''"`} {
			j.lose(".weft")
			j.night(1).want(t, 0, " 1 read")
		}
		j.wantLoaded("1 2 3")
	})
	t.Run("the job has another name", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		j.lose(".weft")
		j.name = "renamed"
		j.follow(j.night(1).want(t, errcode.ExitUsage, "job orders has a position"), "position set")
		j.lose(".weft")
		j.runDay(1).want(t, 0, " 1 read")
		j.lose(".weft")
		j.name = "orders"
		j.runDay(1).want(t, errcode.ExitUsage, "job renamed has a position")
		j.wantLoaded("1 2")
	})
}
