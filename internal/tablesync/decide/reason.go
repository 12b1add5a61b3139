package decide

// Reason says why a table cannot simply go on with its changes. The zero value means that it can.
type Reason struct {
	Code Code
	// Text completes the sentence "The table is compared, because ...". It has no values of rows.
	Text string
	// Remedy is the SQL or the step that ends the reason. It is "" if there is none, or if the reason ends by itself.
	Remedy string
}

// IsZero reports whether there is no reason.
func (r Reason) IsZero() bool { return r.Code == "" }

// Code is the kind of a Reason. Results and metrics show it, so a released code keeps its text.
type Code string

// The reasons for which the log cannot bring a table up to date.
const (
	// NewTarget: the target table does not exist yet.
	NewTarget Code = "new_target"
	// NoPosition: no run has stored a position in the target.
	NoPosition Code = "no_position"
	// InvalidPosition: the target has changed since its position was stored, or the last run has not succeeded.
	InvalidPosition Code = "invalid_position"
	// NotLogged: the log never has all changes of the table.
	NotLogged Code = "not_logged"
	// LostChanges: the log is purged, or it has an event that does not tell the changed rows.
	LostChanges Code = "lost_changes"
	// Truncated: the source table was emptied.
	Truncated Code = "truncated"
	// SchemaChanged: an ALTER or a rewrite may have changed values.
	SchemaChanged Code = "schema_changed"
	// Unordered: two rows may have one key within a transaction.
	Unordered Code = "unordered"
	// JobChanged: the job selects or computes other values than the run that has stored the position.
	JobChanged Code = "job_changed"
	// ComparisonDue: it is the turn of a table that no stream audits, or the audit has handed the table over.
	ComparisonDue Code = "comparison_due"
	// CannotApply: the target cannot find its rows by the values that the log has.
	CannotApply Code = "cannot_apply"
)

// The reasons for which only the stream cannot take a table. Its own run may still apply the changes.
const (
	// NoStream: the target or the job takes no stream.
	NoStream Code = "no_stream"
	// NeedsRun: the table has work that only its own run does, such as dirty rows to try again.
	NeedsRun Code = "needs_run"
	// Linked: a foreign key links the table to one outside of the stream.
	Linked Code = "linked"
	// StreamRefused: the stream has met a change that it does not apply.
	StreamRefused Code = "stream_refused"
)

// Because returns a Reason without a remedy. It returns the zero value for an empty text.
func Because(code Code, text string) Reason {
	if text == "" {
		return Reason{}
	}
	return Reason{Code: code, Text: text}
}

// Lasts reports whether a reason of this kind holds again in the next run, unless somebody changes the table or the job.
func (c Code) Lasts() bool { return c == NotLogged || c == Unordered || c == CannotApply }

// isInitialLoad reports whether the table has never had a position.
func (r Reason) isInitialLoad() bool { return r.Code == NewTarget || r.Code == NoPosition }

// The reasons that several callers name.
var (
	ReasonNewTarget     = Because(NewTarget, "the target is new")
	ReasonNoPosition    = Because(NoPosition, "the target has no position")
	ReasonJobChanged    = Because(JobChanged, "the source, its columns, the condition, the transform or the way of the sync has changed")
	ReasonTargetAltered = Because(SchemaChanged, "the columns of the target change")
	reasonTruncated     = Because(Truncated, "the table was truncated")
)
