package jobledger

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// WhyRowsOfSuccessStay ends a hint that asks a person to remove the rows of a run that has succeeded.
const WhyRowsOfSuccessStay = "weft cannot remove them, because the checkpoints that prove its rows go when a run succeeds"

// Refusal returns the error for a verdict that keeps a run from going on.
func Refusal(r ledger.Request, v ledger.Verdict) error {
	err := explain(r, v)
	if q := questionOf(r, v); q != nil {
		err = q.Mark(err)
	}
	if obstacle := obstacleOf(r, v); obstacle != "" {
		return obstacle.Mark(err)
	}
	return err
}

// obstacleOf returns "" if the same command gets past the verdict by itself. Any other reason needs a person.
func obstacleOf(r ledger.Request, v ledger.Verdict) job.Obstacle {
	switch {
	case v.Action == ledger.ReadAgain:
		return ""
	case v.Reason == ledger.Running, v.Reason == ledger.TakenOver, v.Reason == ledger.Revoked:
		return job.Overlap
	case v.Reason == ledger.InCommit && v.Other != nil && v.Other.IsUnfinished() && v.Other.Run != r.Run: // its own retry completes it
		return job.Overlap
	case v.Reason == ledger.Twin, v.Reason == ledger.FilesLoaded, v.Reason == ledger.LoadedSince && r.FirstTable == "":
		return job.NewerLoad
	case v.Reason != ledger.Overwritten:
		return job.NeedsPerson
	case v.Other.IsUnfinished(): // it may still fail
		return job.Overlap
	case v.Other.State == ledger.Committed && replacesAll(r, v):
		return job.NewerLoad
	}
	return job.NeedsPerson // this run may have rows that the newer one lacks
}

// replacesAll reports whether the other load of a verdict replaces all rows of the target.
func replacesAll(r ledger.Request, v ledger.Verdict) bool {
	return slices.Contains(v.Other.Overwrites, ledger.AllRowsOf(r.Part))
}

func explain(r ledger.Request, v ledger.Verdict) error {
	own := job.WithoutTableRuns(r.Run)
	other := own
	if v.Other != nil {
		other = job.WithoutTableRuns(v.Other.Run)
	}
	switch v.Reason {
	case ledger.Overwritten:
		return overwrittenError(r, v, other)
	case ledger.OtherJob:
		hint := remedy.Hint("%s; a new %s starts a new run, and %s runs the changed job under this id", remedy.NothingChanged, remedy.RunID, nextAgain(r, v))
		if v.WouldDouble {
			hint = remedy.Hint("%s. Its rows would be duplicated then, so first remove them, and add %s. %s", hint, remedy.AcceptDeleted, WhyRowsOfSuccessStay)
		}
		return fault.Fatal(job.ReasonRunning, hint,
			"run %s has loaded the target %s with another job, or the job has changed", own, at(v.Other.Changed))
	case ledger.OtherFiles:
		return fault.Fatal(job.ReasonRunning,
			remedy.Hint("%s; if each machine has its own rows, put its name into %s. Otherwise %s on that machine", remedy.NothingChanged, remedy.RunID, remedy.Repeat),
			"run %s has written to the target from another machine, whose local files or database differ from those here", own)
	case ledger.Replaced:
		return fault.Fatal(plugins.ReasonGone,
			remedy.Hint("if that run has loaded the same rows, this one is no longer needed. Otherwise take a new %s, and add %s", remedy.RunID, remedy.GiveUp.To(own)),
			"run %s has replaced the target since, and with it the rows that this run had added", other)
	case ledger.Emptied:
		again := remedy.Hint("%s", nextAgain(r, v))
		if r.AddsRows() {
			again = remedy.Hint("%s %s", again, remedy.AcceptDeleted)
		}
		return fault.Fatal(plugins.ReasonGone,
			remedy.Hint("%s; %s with %s to load them again. %sIf they were moved elsewhere on purpose, the run is not needed",
				remedy.NothingChanged, remedy.Repeat, again, warnOfOtherTables(r)),
			"run %s has succeeded before, but its rows are gone: the target has been emptied or dropped since, or has lost most of them", own)
	case ledger.Doubles:
		return fault.Fatal(job.ReasonCheckpoint,
			remedy.Hint("%s; remove these rows from the target, and %s with %s. A new %s adds the rows once more. %s",
				remedy.NothingChanged, remedy.Repeat, remedy.AcceptDeleted, remedy.RunID, WhyRowsOfSuccessStay),
			"the rows that run %s has loaded %s would be duplicated", own, at(v.Other.Changed))
	case ledger.Running:
		if r.TakesNewFiles && v.Other.TakesNewFiles {
			return fault.Fatal(job.ReasonRunning, remedy.Hint("%s; when that run has ended, the next start loads the files that are left", remedy.NothingChanged),
				"run %s loads new files into the same target, and is under way", other)
		}
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("wait for its end, or call %s where it runs. If its machine is gone, %s", remedy.Command("kill", other), wayPast(v.Other)),
			"run %s writes the same rows of the target, and is under way", other)
	case ledger.Revoked:
		return LeaseLost(r.Run)
	case ledger.Unfinished:
		if !r.HasJobOf(v.Other) {
			return CannotContinue(r.Run, "the job has changed since")
		}
		return CannotContinue(r.Run, "the ledger lacks its plan, as it does for targets other than SQL databases and Kafka, for jobs with masks or a snapshot, and for very large plans")
	case ledger.Ended:
		if v.Action == ledger.ReadAgain {
			return fault.Fatal(plugins.ReasonGone, readAgainHint(r), "a later run has removed the staged rows of run %s", own)
		}
		return fault.Fatal(plugins.ReasonGone, remedy.Hint("the run cannot be resumed; take a new %s, unless a later run has loaded its rows", remedy.RunID),
			"a later run has given this one up")
	case ledger.OtherSource:
		return fault.Fatal(plugins.ReasonForeignRows,
			remedy.Hint("%s; give each source its own target. If this one replaces the other, run it once with %s", remedy.NothingChanged, remedy.TakeOver),
			"the partition has the rows of another source, %s: run %s has loaded them %s", v.Other.Source.Name, other, at(v.Other.Changed))
	case ledger.OldSnapshot:
		return fault.Fatal(plugins.ReasonExists,
			remedy.Hint("%s, and that day needs no run. To give it the rows that the source has now, %s with %s", remedy.NothingChanged, remedy.Repeat, remedy.AllowOlder),
			"%s is an old snapshot, because the later day %s has read the same source: run %s has loaded it %s, and the source has only today's rows",
			r.Part, v.LaterDay, other, at(v.Other.Changed))
	case ledger.Interleaved:
		return fault.Fatal(job.ReasonCheckpoint, readAgainHint(r), "run %s may have overwritten rows of this run with older values", other)
	case ledger.Filled:
		return fault.Fatal(plugins.ReasonExists,
			remedy.Hint("if that run has loaded the same rows, this one is no longer needed. Otherwise %s with a new run id, and with %s or %s",
				remedy.Repeat, remedy.Append, remedy.Replace),
			"the target is not empty: run %s has filled it since this run began", other)
	case ledger.PartOfFiles:
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("%s; %s completes it, if need be with a higher error limit. So does its command with %s. "+
				"That needs its files as they were, and after dirty rows also its state folder. Corrected files need a target without its rows, and %s",
				remedy.NothingChanged, remedy.Resume.Of(other), remedy.RunID.To(other), remedy.GiveUp.To(other)),
			"run %s has loaded a part of the new files, and has not ended", other)
	case ledger.PartOfRows:
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("%s; %s continues it, and repeats only the rows that were under way. "+
				"If those rows have all left the source or the target since, add %s",
				remedy.NothingChanged, remedy.Resume.Of(other), remedy.GiveUp.To(other)),
			"run %s has added rows of the same source, and has not ended: they would be there twice", other)
	case ledger.AllRows:
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("%s; %s completes it, and adds no row. If you want the rows a second time, add %s",
				remedy.NothingChanged, remedy.Resume.Of(other), remedy.GiveUp.To(other)),
			"run %s has added the rows of the same source, and has stopped just before its end: they would be there twice", other)
	case ledger.PartOfRun:
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("%s; %s loads only the missing tables. If only they need other settings, add %s %s to this command. "+
				"If those rows have all left the source or the target since, add %s",
				remedy.NothingChanged, remedy.Resume.Of(other), remedy.RunID.To(other), remedy.AcceptChanged, remedy.GiveUp.To(other)),
			"run %s has added these rows %s, but has not completed all its tables: the rows would be there twice", other, at(v.Other.Changed))
	case ledger.LoadedSince:
		return fault.Fatal(plugins.ReasonUnfinished, loadedSinceHint(r),
			"run %s has loaded the same source %s, after this run had begun: the rows would be there twice", other, at(v.Other.Changed))
	case ledger.DateAppended:
		return fault.Fatal(plugins.ReasonExists,
			remedy.Hint("if that run has all rows of the date, this one is not needed. If you have removed them, or if the source has only other rows now, %s with %s",
				remedy.Repeat, remedy.AllowOlder),
			"run %s has appended rows of this date already, %s: they would be there twice", other, at(v.Other.Changed))
	case ledger.SameFiles:
		return fault.Fatal(plugins.ReasonExists,
			remedy.Hint("%s; if this is a retry, nothing is left to do. A run with a new %s adds the rows once more", remedy.NothingChanged, remedy.RunID),
			"run %s has appended the same files %s, and they have not changed: the target would get the same rows twice", other, at(v.Other.Changed))
	case ledger.FilesLoaded:
		return fault.Fatal(job.ReasonCheckpoint, "the run is no longer needed; the next run of the job loads the files that are left",
			"a later run has taken over the new files of run %s", own)
	case ledger.InCommit:
		return inCommitError(r, v)
	case ledger.Restored, ledger.Forgotten:
		return restoredError(r, v)
	case ledger.Twin:
		return fault.Fatal(plugins.ReasonUnfinished,
			remedy.Hint("none of this run's rows is visible, and it is no longer needed. If both shall add their rows, give each its own %s", remedy.RunID),
			"another run of the same command has taken the place of this one, and adds the same rows")
	}
	return TakenOver(r.Run)
}

func loadedSinceHint(r ledger.Request) plugins.Advice {
	if r.FirstTable == "" {
		return remedy.Hint("%s; this run is no longer needed. To add the rows once more, %s", remedy.NothingChanged, remedy.NewRun)
	}
	return remedy.Hint("that table is complete. When the others are too, add %s to the next run of the job",
		remedy.GiveUp.To(job.WithoutTableRuns(r.Run)))
}

// wayPast says how to go on if a load counts as running although its machine is gone.
func wayPast(running *ledger.Load) plugins.Advice {
	giveUp := remedy.GiveUp.To(job.WithoutTableRuns(running.Run))
	endSessions := remedy.Hint("end its sessions in the target, and %s", remedy.Repeat)
	switch holder := running.Holder; {
	case !running.AddsRows():
		return remedy.Hint("add %s", giveUp)
	case holder == nil || holder.IsTagged || holder.Lease > 0: // its rows would stay, and come a second time
		return endSessions
	}
	return remedy.Hint("%s. If it has none, remove the rows that it has added, and add %s", endSessions, giveUp)
}

// LeaseLost is the error of a master whose heartbeat has found that its entry is no longer its own.
func LeaseLost(run string) error {
	return job.Overlap.Mark(fault.Fatal(plugins.ReasonUnfinished, remedy.Hint("%s when that run has ended", remedy.Repeat),
		"run %s has lost its lease on the target: another run has taken it for dead, or has ended it", job.WithoutTableRuns(run)))
}

// TakenOver is the error of a master whose entry somebody else has changed.
func TakenOver(run string) error {
	return fault.Fatal(plugins.ReasonUnfinished, remedy.Hint("%s when that has ended", remedy.Repeat),
		"another process has taken the load of run %s over, or has ended it", job.WithoutTableRuns(run))
}

// CannotContinue refuses a load that has visible rows of a try with another state folder.
func CannotContinue(run, why string) error {
	run = job.WithoutTableRuns(run)
	refusal := job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonUnfinished,
		remedy.Hint("%s; %s with the state folder of that try. If its rows have left the target, add %s", remedy.NothingChanged, remedy.Repeat, remedy.GiveUp.To(run)),
		"the target has rows of an earlier try of run %s, and only its own state folder can continue it: %s", run, why))
	return question.UnfinishedRun.About(run).Mark(refusal)
}

// warnOfOtherTables returns a sentence for a hint with --accept-deleted, which applies to all tables of a run.
func warnOfOtherTables(r ledger.Request) string {
	if !r.AddsRows() || job.WithoutTableRuns(r.Run) == r.Run {
		return ""
	}
	return "That loads all tables of the run again, so first remove its rows from the others too. "
}

func at(moment time.Time) string { return moment.UTC().Format("at 2006-01-02 15:04:05 UTC") }

func readAgainHint(r ledger.Request) plugins.Advice {
	if r.HasCommit {
		return remedy.Hint("its first command with %s reads the source again", remedy.RunID.To(job.WithoutTableRuns(r.Run)))
	}
	return remedy.Hint("%s reads the source again", remedy.FromScratch.Of(job.WithoutTableRuns(r.Run)))
}

func overwrittenError(r ledger.Request, v ledger.Verdict, other string) error {
	way := remedy.Hint("%s with %s", remedy.Repeat, remedy.AllowOlder)
	switch {
	case v.Action == ledger.ReadAgain:
		way = readAgainHint(r)
	case r.HasCommit && (r.HasScheduleOf(v.Other) || v.Other.IsManualLoadAfter(&r.Load)):
		way = remedy.Hint("a new %s with %s reads the source again", remedy.RunID, remedy.AllowOlder)
	case r.HasCommit:
		way = remedy.Hint("a new %s reads the source again", remedy.RunID)
	}
	switch {
	case replacesAll(r, v):
		return fault.Fatal(job.ReasonCheckpoint, remedy.Hint("the run is no longer needed. If you still want it, %s", way),
			"run %s has replaced the target since, and this run has older rows", other)
	case v.Other.Mode == ledger.Upsert && v.Action == ledger.Refuse:
		hint := remedy.Hint("%s. If both runs have some of the same keys, then load the later ones again", way)
		if r.Series != v.Other.Series && r.HasScheduleOf(v.Other) { // only the name of the job relates them
			hint = remedy.Hint("%s. If the two sources never share a key, give each job its own %s", hint, remedy.Name)
		}
		return fault.Fatal(job.ReasonCheckpoint, hint, "run %s has written newer values since, and this run could overwrite them with older ones", other)
	case v.Other.AddsRows() && len(v.Other.Overwrites) == 0:
		return fault.Fatal(job.ReasonCheckpoint, remedy.Hint("%s. Then load the later days again", way),
			"run %s has added the rows of a later day, and this run would overwrite them with older ones", other)
	}
	return fault.Fatal(job.ReasonCheckpoint, way, "run %s may have replaced some of the same rows since, and this run has older ones", other)
}

func inCommitError(r ledger.Request, v ledger.Verdict) error {
	stopped := v.Stopped
	run := job.WithoutTableRuns(stopped.Run)
	if stopped.HasEnded {
		return fault.Fatal(plugins.ReasonExists,
			remedy.Hint("if this is a retry, nothing is left to do. To send the rows all the same, choose a new %s, or %s", remedy.RunID, stopped.Undo),
			"run %s has already delivered its files to %s with another state folder, so the receiver would get the rows twice", run, stopped.Target)
	}
	var hint plugins.Advice
	switch {
	case v.Other != nil && v.Other.State == ledger.GivenUp:
		hint = remedy.Hint("that run has been given up, so %s", stopped.Undo)
	case stopped.Run == r.Run:
		hint = remedy.Hint("%s with the state folder of that try, which completes the commit. To start again instead, %s", remedy.Repeat, stopped.Undo)
	default:
		hint = remedy.Hint("%s completes that commit, and so does its command with %s. To start again instead, %s",
			remedy.Resume.Of(run), remedy.RunID.To(run), stopped.Undo)
	}
	if stopped.WhyByHand != "" {
		hint = remedy.Hint("%s. weft cannot remove those rows, because %s", hint, stopped.WhyByHand.Error())
	} else if stopped.Run == r.Run {
		hint = remedy.Hint("%s. weft cannot do that, because only that state folder has the list of the files", hint)
	}
	return fault.Fatal(plugins.ReasonUnfinished, hint,
		"run %s has stopped within its commit: %s may have a part of its rows, which could be there twice", run, stopped.Target)
}

// nextAgain returns --again with a key that neither the run nor its entry in the ledger has.
func nextAgain(r ledger.Request, v ledger.Verdict) remedy.Remedy {
	if v.Other == nil {
		return remedy.AgainAfter(r.Again)
	}
	return remedy.AgainAfter(r.Again, v.Other.Again)
}

func restoredError(r ledger.Request, v ledger.Verdict) error {
	run := job.WithoutTableRuns(r.Run)
	again := remedy.Hint("%s with %s %s", remedy.Repeat, nextAgain(r, v), remedy.AcceptDeleted)
	switch {
	case v.Reason == ledger.Forgotten:
		return fault.Fatal(plugins.ReasonGone,
			remedy.Hint("%s; if the target lacks the rows of this run, %s. %sIf the target has them, the run is not needed",
				remedy.NothingChanged, again, warnOfOtherTables(r)),
			"run %s has succeeded before, but the ledger of the target does not know it: the target was restored, or its ledger was deleted", run)
	case r.Step != ledger.AtReport:
		return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s; a new %s loads the rows again", remedy.NothingChanged, remedy.RunID),
			"the target was restored to a time before run %s, so its commit cannot be completed", run)
	}
	hint := remedy.Hint("%s; remove the rows of this run from the target, and %s. %s", remedy.NothingChanged, again, WhyRowsOfSuccessStay)
	if v.Other.State != ledger.Committed { // the backup has its checkpoints
		hint = remedy.Hint("%s; %s with a new %s. That run offers to remove the rows of this one, or says why it cannot",
			remedy.NothingChanged, remedy.Repeat, remedy.RunID)
	}
	return fault.Fatal(plugins.ReasonGone, hint,
		"run %s has succeeded before, but the target was restored to a time before its end, and may have only a part of its rows", run)
}
