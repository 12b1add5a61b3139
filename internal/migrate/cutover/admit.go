package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Admission describes a run that is about to change its target.
type Admission struct {
	Spec *job.Spec
	// Tables is nil unless the job has many.
	Tables   []job.Table
	Run      string
	Registry *plugins.Registry
	Log      *slog.Logger
	// IsNew is false for a resumed run, and for a round of a repeated one. Their --take-over may be older than the cut-over.
	IsNew bool
	// Round is nil unless the run is a round of a follower.
	Round *Round
}

// activePause is the time between two looks at an active cut-over.
const activePause = 250 * time.Millisecond

// Admit precedes all changes of a run. It waits while a cut-over of the job is active, and refuses a sync into a closed
// mirror. With --take-over it opens that mirror again.
func Admit(ctx context.Context, a Admission) error {
	if a.Spec.Dialect != plugins.DialectNative {
		return nil
	}
	var lead *job.Spec
	var targets []sqlconn.Table
	takesOver := a.IsNew && !a.Spec.IsOfCutover
	for _, spec := range a.Spec.TableJobs(a.Tables) {
		database, err := targetdb.Open(spec, a.Registry, a.Run, a.Log)
		if errors.Is(err, targetdb.ErrNoDatabase) {
			return nil
		}
		if err != nil {
			continue // the table's run reports it
		}
		_ = database.Close() // it has opened nothing
		if database.CutoverDatabase() != "" {
			lead, targets = spec, append(targets, database.Target)
			takesOver = takesOver && database.Config.Sync.TakeOver
		}
	}
	if lead == nil {
		return nil
	}
	database, err := targetdb.Open(lead, a.Registry, a.Run, a.Log)
	if err != nil {
		return err
	}
	if !database.Config.Sync.HasLog() { // without a position, two syncs cannot outdate each other's
		a.Round = nil
	}
	if err = a.admit(ctx, database, targets, takesOver); err != nil || a.Round == nil {
		return cmp.Or(err, database.Close())
	}
	a.Round.begin(ctx, database)
	return nil
}

func (a Admission) admit(ctx context.Context, database *sqldb.Database, targets []sqlconn.Table, takesOver bool) error {
	askForCutover := pick.If(a.Round == nil, database.IsCutoverActive, database.AnnounceRound)
	for hasWaited := false; !a.Spec.IsOfCutover; hasWaited = true {
		isActive, err := askForCutover(ctx)
		if err != nil {
			return ctx.Err() // the tables report a target that refuses the connection
		}
		if !isActive {
			break
		}
		if !hasWaited {
			a.Log.Warn("weft cutover is at work in the target, so this run waits for its end", "subject", "writer")
		}
		takesOver = false
		if err := retry.Sleep(ctx, activePause); err != nil {
			return err
		}
	}
	marks, err := database.ReadList(ctx, sqldb.CutoverTable, targets)
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonPermission || reason == plugins.ReasonNotFound {
		return nil // such an account cannot read the records either, so it changes no table that has rows
	}
	if err != nil {
		return err
	}
	for _, t := range targets {
		text, isClosed := marks[t]
		if isClosed && takesOver {
			a.Log.Warn("--take-over opens the mirror again that a cut-over has closed", "subject", "writer")
			return database.RemoveFromList(ctx, sqldb.CutoverTable, targets)
		}
		if isClosed {
			return closedError(t, parseMark(text))
		}
	}
	return nil
}

func closedError(t sqlconn.Table, m mark) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonClosedMirror,
		Err: fmt.Errorf("weft cutover has closed this mirror on %s, so table %s belongs to the application", m.Closed.Format(time.DateTime+" MST"), t)}).
		WithAdvice(remedy.Hint("%s; remove this sync from its scheduler. "+
			"To overwrite the target with the source again, and lose what the application has written, sync once with %s and without %s",
			remedy.NothingChanged, remedy.TakeOver, remedy.Every))
}
