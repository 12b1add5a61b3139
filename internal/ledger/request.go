package ledger

import (
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// Step is the moment at which a run asks.
type Step int

// The steps.
const (
	// AtBegin: the run has a plan, and wants to write.
	AtBegin Step = iota
	// AtCommit: the run has moved all rows, and wants to make them visible.
	AtCommit
	// AtReport: the run folder says that the run has succeeded, and the client wants to say so again.
	AtReport
	// AtCheck: the client checks a target before it starts a master. The run has no plan that the client would know.
	AtCheck
	// AtList: a new run has listed the tables to which it wants to append. None of them has a plan.
	AtList
	// AtTask: a scheduler that gives no run id asks whether the next try of its task can take this one.
	AtTask
	// AtDate: a scheduler asks whether a date is still to be appended. The run has no plan.
	AtDate
)

// Request is what a run wants to do.
type Request struct {
	// Load is the entry as the run would store it in an empty ledger.
	Load
	Step Step
	// Respects has the scopes in which the load must not overwrite newer rows, sorted.
	Respects []string
	// IsNewPlan says that the journal has nothing of this plan yet. HasCommit says that the run folder has its commit plan.
	IsNewPlan, HasCommit bool
	// WasRecorded says that the run folder has stored an entry in this ledger.
	WasRecorded bool
	// HasObjection says that the check has found rows in the target, or an unfinished run, which would stop a new load.
	HasObjection bool

	// RepairsAt is when the rows of a replay were first read. It is zero for other loads.
	RepairsAt time.Time
	// IsRepeatable says that a committed load is loaded again, and not reported, if its run folder is lost.
	IsRepeatable bool
	// RefillsEmptied says that a committed load is loaded again if its target has been emptied.
	RefillsEmptied bool
	// SupersedesTwins says that the run is the retry of each unfinished load with its settings and without a chosen id.
	SupersedesTwins bool
	// AddsWholeSource says that a native job appends all rows of a stored source, and removes no recent rows first.
	AddsWholeSource bool
	// EqualReads has the Reads of jobs that name the same source in other ways. It is set with AddsWholeSource.
	EqualReads []string
	// DoublesRows says that such a job writes through a RowDoubler.
	DoublesRows bool
	// FileCount is the number of Load.Files.
	FileCount int64
	// AppendsDate says that a scheduler has started the run, that a date selects its rows, and that a second run would add them
	// again. Loads from DateBegins or earlier are not of that date, although they may have the same settings.
	AppendsDate bool
	DateBegins  time.Time
	// IsLaterDay reports whether the part of a load is a later day than that of the request. It is nil unless the load replaces
	// a day with the rows that its source has now.
	IsLaterDay func(*Load) bool
	// DeletesFirst says that the job deletes the rows of its earlier runs. It is set only for AtTask.
	DeletesFirst bool
	// NeedsEarlierLoads says that only the ledger keeps a native job from adding rows that the target has.
	NeedsEarlierLoads bool

	// CanAbortCommits says that the target can take the staged rows from a commit that has begun.
	CanAbortCommits bool
	// Permitted has the refusals that a person has lifted.
	question.Permitted
}

// Facts are what Decide knows about the target.
type Facts struct {
	Now time.Time
	// Loads come from Ledger.LoadsFor.
	Loads []Load
	// HasArchive says that older loads have left the head. The archive has only those that a scheduler may repeat.
	HasArchive bool
	// IsIncomplete says that a cleaner has removed texts of the ledger.
	IsIncomplete bool
	// IsClosed says that the state folder has the ledger only because the account may not keep it in the target.
	IsClosed bool
	// IsRolledBack says that Loads lack a committed load of the request's ID, because the target has undone it.
	IsRolledBack bool
	// HasLostCommit says that the target has undone the rows of the request's commit, which had stopped before its end.
	HasLostCommit bool
	// Stopped is the commit that the question HasStoppedCommit has found; nil if there is none.
	Stopped *StoppedCommit
	// Answers has the answer to each question that Decide has asked about these loads.
	Answers map[Question]bool
}

// Question asks for a fact that costs I/O. A healthy run needs only HasStoppedCommit.
type Question struct {
	Kind QuestionKind
	// Load is the Number of the entry that it is about; 0 for the load of the request.
	Load int64
}

// QuestionKind says what a Question wants to know.
type QuestionKind string

// The kinds of questions. The answer is false if it cannot be known, unless the comment says otherwise.
const (
	// IsRunning: the master of the load is alive; see Watch.
	IsRunning QuestionKind = "is running"
	// HasStopped: the master of the load has certainly ended.
	HasStopped QuestionKind = "has stopped"
	// IsTargetEmpty: the target has no rows, or is missing. About a load: or it has lost most rows of that load.
	IsTargetEmpty QuestionKind = "is the target empty"
	// HasVisibleRows: the target may have rows of an unfinished direct load. It is true in doubt.
	HasVisibleRows QuestionKind = "has visible rows"
	// HasAcceptedRows: the entry or the journal of an unfinished load counts written rows.
	HasAcceptedRows QuestionKind = "has accepted rows"
	// HasAddedAllRows: the target has the rows of a stopped commit, and no checkpoints of its run.
	HasAddedAllRows QuestionKind = "has added all rows"
	// WouldDouble: loading a committed load again would leave its rows beside the new ones. It is true in doubt.
	WouldDouble QuestionKind = "would double"
	// HasRunSucceeded: the try that has committed the load has also completed all its other tables.
	HasRunSucceeded QuestionKind = "has the run succeeded"
	// IsRunIncomplete: the run of the committed load has not completed all its other tables.
	IsRunIncomplete QuestionKind = "is the run incomplete"
	// HasSameRows: the request would read rows of a load that has other settings.
	HasSameRows QuestionKind = "has the same rows"
	// IsOvertaken: a later run has moved the position before this commit could. None of its steps has been done.
	IsOvertaken QuestionKind = "is overtaken"
	// IsPublished: the rest of the commit adds and removes no row.
	IsPublished QuestionKind = "is published"
	// IsStaged: the rows of the commit still wait in a staging table.
	IsStaged QuestionKind = "is staged"
	// HasLoadedFiles: the list of LoadedFiles has got a file of the plan, or any file since a plan that replaces its part.
	HasLoadedFiles QuestionKind = "has loaded files"
	// HasLostLoads: the ledger does not follow the Stamp of the target.
	HasLostLoads QuestionKind = "has lost loads"
	// HasStoppedCommit: the target shows a StoppedCommit of another plan. Facts.Stopped describes it.
	HasStoppedCommit QuestionKind = "has a stopped commit"
)

// Action is what a run does next.
type Action string

// The actions.
const (
	// Ask: answer Verdict.Question, and decide again.
	Ask Action = "ask"
	// Proceed: store Verdict.Entry, and go on.
	Proceed Action = "proceed"
	// Finish: the commit of this run folder has ended. Only the result is missing.
	Finish Action = "finish"
	// Report: the load has committed before. The run succeeds, and moves nothing.
	Report Action = "report"
	// Replan: the load belongs to another run folder. Set the own plan aside, and decide again in a generation above that of
	// Verdict.Other. The next plan is the one in Entry.Saved, or else a new one with Entry.Earlier.
	Replan Action = "replan"
	// Adopt: copy the progress of Verdict.Other into the own run folder, and resume it.
	Adopt Action = "adopt"
	// Abort: mark Verdict.Other as aborted, remove its staged rows, and decide again.
	Abort Action = "abort"
	// Revoke: call Watch.Revoke for Verdict.Other, whose master is taken for dead, and decide again.
	Revoke Action = "revoke"
	// Wait: decide again when the commit of Verdict.Other has ended.
	Wait Action = "wait"
	// ReadAgain: the plan must not go on, but a new plan may.
	ReadAgain Action = "read again"
	// NewRun: the run id has had its turn, so the task takes the next one.
	NewRun Action = "new run"
	// Refuse: the run must not go on.
	Refuse Action = "refuse"
)

// Reason says why a run must not go on, or what has become of a load that is reported.
type Reason string

// The reasons. Verdict.Other is the load that each speaks of.
const (
	// OtherJob: the run id has loaded the target with other settings.
	OtherJob Reason = "other job"
	// OtherFiles: the run id has written the target from the local files or the local server of another machine.
	OtherFiles Reason = "other files"
	// Replaced: another load has replaced the rows that this unfinished one had added.
	Replaced Reason = "replaced"
	// Emptied: the rows of the committed load are gone.
	Emptied Reason = "emptied"
	// Doubles: --again would add the rows of the committed load a second time.
	Doubles Reason = "doubles"
	// Running: a conflicting load is alive.
	Running Reason = "running"
	// Unfinished: the load has visible rows, and only its own run folder can continue it.
	Unfinished Reason = "unfinished"
	// Ended: somebody has aborted the load or has given it up.
	Ended Reason = "ended"
	// TakenOver: another master has continued the load.
	TakenOver Reason = "taken over"
	// Revoked: another run has taken this master for dead.
	Revoked Reason = "revoked"
	// Overwritten: a load with newer rows has written the same scope.
	Overwritten Reason = "overwritten"
	// OtherSource: the part that the load replaces has the rows of another table.
	OtherSource Reason = "other source"
	// OldSnapshot: the day that the load replaces has rows, and Verdict.LaterDay is a later snapshot of the same source.
	OldSnapshot Reason = "old snapshot"
	// Interleaved: an older load has written the same rows while this one was stopped.
	Interleaved Reason = "interleaved"
	// Filled: the load needs an empty target, and another one has filled it.
	Filled Reason = "filled"
	// Twin: another try of the same command has taken the place of this one.
	Twin Reason = "twin"
	// InCommit: Verdict.Stopped has left a part of its rows in the target. Verdict.Other is nil if the ledger lacks that run.
	InCommit Reason = "in commit"
	// PartOfFiles: another load of new files has stopped with a part of its rows in the target.
	PartOfFiles Reason = "part of files"
	// PartOfRows: another append of the same rows has stopped with some of them in the target.
	PartOfRows Reason = "part of rows"
	// AllRows: another append of the same rows has added all of them, and has stopped before it could record that.
	AllRows Reason = "all rows"
	// PartOfRun: a run of many tables has added the same rows, and has not succeeded as a whole.
	PartOfRun Reason = "part of run"
	// LoadedSince: a run that began after this one has added the rows of the same source.
	LoadedSince Reason = "loaded since"
	// DateAppended: another run has appended the rows of the same date.
	DateAppended Reason = "date appended"
	// SameFiles: the last load has appended the same files.
	SameFiles Reason = "same files"
	// FilesLoaded: another load has taken new files of this plan. Verdict.Other is nil.
	FilesLoaded Reason = "files loaded"
	// Objection: what the check has found does not come from this load.
	Objection Reason = "objection"
	// Restored: the ledger is older than the run folder. Verdict.Other is what it has of this run id, and may be nil.
	Restored Reason = "restored"
	// Unrecorded: a stream has applied the changes, so only the position in the target tells whether a restore has lost them.
	Unrecorded Reason = "unrecorded"
	// Forgotten: the ledger lacks the load, and has no older one. It was either deleted or restored.
	Forgotten Reason = "forgotten"
	// Lost: the target has rows of loads that its ledger does not know. Verdict.Other is nil.
	Lost Reason = "lost"
	// Closed: the account may not keep the ledger in the target. Verdict.Other is nil.
	Closed Reason = "closed"
)

// Verdict is the answer of Decide.
type Verdict struct {
	Action   Action
	Reason   Reason
	Question Question
	// Other is the entry that the action, the reason or the question is about.
	Other *Load
	// Stopped is set for the reason InCommit.
	Stopped *StoppedCommit
	// LaterDay is a part. It is set for the reason OldSnapshot.
	LaterDay string
	// WouldDouble says for the reason OtherJob that the changed job would meet the reason Doubles next.
	WouldDouble bool
	// HasOwnRows says that the rows in the target come from an earlier try of this load, which wrote them by their keys.
	// A run that needs an empty target may then write them again.
	HasOwnRows bool
	// Entry is the load of the request, with what the ledger knows of its earlier tries.
	Entry Load
}
