package question

// The kinds of questions about the position and the counts of an increment.
const (
	OldIncrement    Kind = "old-increment"
	MissingRows     Kind = "missing-rows"
	LateRows        Kind = "late-rows"
	LoadedRange     Kind = "loaded-range"
	UnclearPosition Kind = "unclear-position"
	RestoredTarget  Kind = "restored-target"
	EmptiedTarget   Kind = "emptied-target"
	EmptiedInbox    Kind = "emptied-inbox"
)

var incrementKinds = map[Kind]guard{
	OldIncrement: {NextLoadOfPart, []answer{{name: "replace", effect: says("the next try replaces all rows of that old day with the new rows, and the next day does not get these")}}},
	MissingRows:  {NoLoad, []answer{{name: "continue", effect: says("the job continues at its position, and never loads the rows that the target has lost")}}},
	LateRows: {NoLoad, []answer{{name: "skip", effect: func(q Question) string {
		return "the job continues at its position. It never loads " + q.rows() + " that came late, nor any other that is late by now"
	}}}},
	LoadedRange: {NextLoadOfPart, []answer{{name: "add", effect: says("the next back-fill of this range adds all its rows, and doubles those that the target still has")}}},
	UnclearPosition: {NoLoad, []answer{
		{name: "continue", effect: says("the job continues after the value in the refusal, and never loads the older rows that the target lacks")},
		{name: Restart, effect: says("the next run reads all rows, and an append doubles those that the target has")},
	}},
	RestoredTarget: {NoLoad, []answer{{name: "rewind", effect: says("the position goes back to that of the target, so the next run reads the lost rows again")}}},
	EmptiedTarget:  {AllLoads, []answer{{name: Drained, lasts: true, effect: says("the target is emptied on purpose, so no later run of this job warns of that. No row changes")}}},
	EmptiedInbox: {NextLoadOfPart, []answer{
		{name: "reload", effect: func(q Question) string { return "the next run loads " + q.files() + " again" }},
		{name: Drained, lasts: true, effect: says("the target is emptied on purpose, so all later runs of this job load only new files")},
	}},
}

// Warning returns the message of a question that a run asks although it succeeds.
func (k Kind) Warning() string {
	if k == EmptiedTarget {
		return "the target has been emptied since the last run, and gets only the new rows"
	}
	return "the day stays as it is, because a later day exists"
}
