package ledger

// Loads of new files follow each other, because the list of LoadedFiles lacks the files of an unfinished one. This file has
// their rules in Decide.

// otherNewFiles ends the unfinished load of another run id, unless that is alive or has added rows.
func (d *decision) otherNewFiles(other *Load) *Verdict {
	if !d.TakesNewFiles || !other.TakesNewFiles || !other.IsUnfinished() || d.HasCommit {
		return nil
	}
	switch {
	case d.ask(IsRunning, other):
		return waitOrRefuse(other)
	case other.IsDirect && other.Holder != nil: // its slots could add rows after the next question
		return &Verdict{Action: Revoke, Other: other}
	case other.Mode != Upsert && (other.State == Committing || other.IsDirect && d.hasVisibleRows(other)):
		return refuse(PartOfFiles, other)
	}
	return &Verdict{Action: Abort, Other: other}
}

// filesLoadedSince gives up a plan whose files another run has loaded. That run would have ended a load that had begun.
func (d *decision) filesLoadedSince() *Verdict {
	if !d.TakesNewFiles || d.State == Committing || !d.ask(HasLoadedFiles, nil) {
		return nil
	}
	if d.IsNewPlan {
		d.Saved = ""
		return &Verdict{Action: Replan, Other: &d.Load}
	}
	return &Verdict{Action: ReadAgain, Reason: FilesLoaded}
}
