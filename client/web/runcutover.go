package web

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/cutoverjob"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
)

// cutoverTargets are the plugins into which weft can cut over.
var cutoverTargets = []string{"mysql", "postgresql"}

// OffersCutover reports whether the run is a follower whose target an application can take over.
func (v *runView) OffersCutover() bool {
	return v.Status.Rounds != nil && v.IsSync && slices.Contains(cutoverTargets, v.to.Plugin)
}

// cutoverView is the result of a cut-over, or of its dry run.
type cutoverView struct {
	shownRun
	*cutover.Report
}

// Grade returns the class of the notice.
func (v cutoverView) Grade() string {
	if v.ExitCode == 0 {
		return "ok"
	}
	return "warn"
}

// StateKey returns the key of the text for the state.
func (v cutoverView) StateKey() string {
	if v.State == cutover.NotReady {
		return "cutover.notReady"
	}
	return "cutover." + v.State
}

// ProofAge returns the age of the oldest proof; 0 if a table has none.
func (v cutoverView) ProofAge() time.Duration {
	if proved := v.OldestProof().Proved; !proved.IsZero() {
		return time.Since(proved)
	}
	return 0
}

// MayStart reports whether the page offers the cut-over itself.
func (v cutoverView) MayStart() bool { return v.State != cutover.Done }

// NeedsAcceptance reports whether the target lacks objects or counters, has another time zone, or keeps stale parts.
func (v cutoverView) NeedsAcceptance() bool {
	return slices.ContainsFunc(v.Problems, func(f cutover.Finding) bool {
		return slices.Contains([]string{"missing", "counters", "zone", "stale"}, f.Kind)
	})
}

func (c *call) checkCutover() error { return c.showCutover(c.ctx, cutoverjob.Options{DryRun: true}) }

// cutOver goes on if the browser leaves, because the application is down meanwhile.
func (c *call) cutOver() error {
	o := cutoverjob.Options{CompareAll: c.r.PostFormValue("compareAll") == "1"}
	if c.r.PostFormValue("acceptMissing") == "1" {
		o.AcceptMissing = []string{cutover.AllKinds}
	}
	return c.showCutover(context.WithoutCancel(c.ctx), o)
}

func (c *call) showCutover(ctx context.Context, o cutoverjob.Options) error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	report, err := cutoverjob.OfRun(ctx, run.Run, o)
	if err != nil {
		return err
	}
	return c.pageOrFragment(run.ID, "cutover", cutoverView{run, report})
}
