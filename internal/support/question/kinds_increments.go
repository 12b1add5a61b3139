package question

// The kinds of questions about the position and the counts of an increment.
const (
	// OldIncrement: the rerun of an old day would replace the rows of that day with the new rows of today.
	OldIncrement Kind = "old-increment"
	// MissingRows: the target has been rolled back, or the folder of an older day is gone.
	MissingRows Kind = "missing-rows"
	// LateRows: the job has missed rows that came late, and cannot add exactly those rows.
	LateRows Kind = "late-rows"
	// LoadedRange: a back-fill would load a range a second time.
	LoadedRange Kind = "loaded-range"
	// UnclearPosition: the position may belong to another job, or a changed where selects rows below it.
	UnclearPosition Kind = "unclear-position"
	// RestoredTarget: the target has been restored to an earlier position.
	RestoredTarget Kind = "restored-target"
	// EmptiedTarget: the target of an increment or an inbox is missing or empty, or an SQL table has lost most rows of the last runs.
	EmptiedTarget Kind = "emptied-target"
	// ArchivedRows: a table that was synced by a column, and may be an archive, would lose its first row in a comparison.
	ArchivedRows Kind = "archived-rows"
)

// The answers to EmptiedTarget besides Drained, and those to ArchivedRows.
const (
	Reload   = "reload"
	Continue = "continue"
	Delete   = "delete"
	Keep     = "keep"
)

// UnmarshalText implements encoding.TextUnmarshaler. Stored questions and answers have two names for EmptiedTarget.
func (k *Kind) UnmarshalText(text []byte) error {
	if *k = Kind(text); *k == "emptied-inbox" {
		*k = EmptiedTarget
	}
	return nil
}

// Current returns the name under which an answer is stored. For an emptied target, Restart is another name for Reload.
func (q Question) Current(answer string) string {
	if q.Kind == EmptiedTarget && answer == Restart {
		return Reload
	}
	return answer
}

var incrementKinds = map[Kind]guard{
	OldIncrement: {NextLoadOfPart, []answer{{name: "replace", effect: says("the next try replaces all rows of that old day with the new rows, and the next day does not get these")}}},
	MissingRows:  {NoLoad, []answer{{name: Continue, effect: says("the job continues at its position, and never loads the rows that the target has lost")}}},
	LateRows: {NoLoad, []answer{{name: "skip", effect: func(q Question) string {
		return "the job continues at its position. It never loads " + q.rows() + " that came late, nor any other that is late by now"
	}}}},
	LoadedRange: {NextLoadOfPart, []answer{{name: "add", effect: says("the next back-fill of this range adds all its rows, and doubles those that the target still has")}}},
	UnclearPosition: {NoLoad, []answer{
		{name: Continue, effect: says("the job continues after the value in the refusal, and never loads the older rows that the target lacks")},
		{name: Restart, effect: says("the next run reads all rows, and an append doubles those that the target has")},
	}},
	RestoredTarget: {NoLoad, []answer{{name: "rewind", effect: says("the position goes back to that of the target, so the next run reads the lost rows again")}}},
	EmptiedTarget: {NextLoadOfPart, []answer{
		{name: Reload, effect: func(q Question) string {
			if q.Count > 0 { // only an inbox counts
				return "the next run loads " + q.files() + " again"
			}
			return "the next run loads the lost rows again"
		}},
		{name: Continue, effect: says("the job goes on with the new rows, and never loads those that the target has lost")},
		{name: Drained, lasts: true, effect: says("the target is emptied on purpose, so all later runs of this job load only the new rows")},
	}},
	ArchivedRows: {AllLoads, []answer{
		{name: Delete, lasts: true, effect: says("the target follows its source, so each comparison deletes the rows that the source lacks")},
		{name: Keep, lasts: true, effect: says("the target is an archive, so no comparison of this job deletes a row")},
	}},
}

// Warning returns the message of a question that a run asks although it succeeds.
func (k Kind) Warning() string {
	if k == EmptiedTarget { // only a stored result has this warning
		return "the target has been emptied since the last run, and gets only the new rows"
	}
	return "the day stays as it is, because a later day exists"
}
