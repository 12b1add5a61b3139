package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of Report.State.
const (
	// Ready and NotReady are the answers of a dry run, and of a preparation.
	Ready    = "ready"
	NotReady = "not ready"
	// Refused says that the mirror is still open, and that the source is still the application's database.
	Refused = "refused"
	// Unfinished says that the mirror is closed, but that the application must not start yet.
	Unfinished = "unfinished"
	Done       = "done"
)

// Report is the result of a cut-over. Its JSON form is that of `weft cutover -o json`.
type Report struct {
	// State is ready, not ready, refused, unfinished or done. ExitCode is 0 if it is ready or done.
	State    string `json:"state"`
	ExitCode int    `json:"exit_code"`
	// Problems prevent the cut-over. Notes do not.
	Problems []Finding `json:"problems"`
	Notes    []Finding `json:"notes"`
	// Missing has the objects that the target lacks, and that the cut-over cannot add.
	Missing []catalogues.Item `json:"missing"`
	// Tables says for each table when all its rows were last equal.
	Tables []Proof `json:"tables"`
	// SourceSQL and TargetSQL are what an administrator must run on each side, such as grants. They solve some of the problems.
	SourceSQL Script `json:"source_sql,omitempty"`
	TargetSQL Script `json:"target_sql,omitempty"`
	// LagSeconds is the replication lag. Only a dry run of a sync by log has it.
	LagSeconds *float64 `json:"lag_seconds,omitempty"`
	// Runs are the syncs that this command has started, and Changes is their sum.
	Runs    []string        `json:"runs,omitempty"`
	Changes plugins.Changes `json:"changes"`
	// Closed is when the mirror was closed; zero while it is open.
	Closed time.Time `json:"closed,omitzero"`
	// RemovedSlot is the replication slot that this command has removed from the source.
	RemovedSlot string `json:"removed_slot,omitempty"`
	// IsReversed says that a sync from the new database into the old one can begin without a copy.
	IsReversed bool `json:"reversed,omitempty"`
	// DurationMillis is how long the command took, in milliseconds.
	DurationMillis int64 `json:"duration_ms"`
}

// runScript is the hint of a problem that the scripts of the report solve.
const runScript = "let an administrator run the SQL of this report"

// Script is a list of statements.
type Script []string

// add leaves out the statements that the script has.
func (s *Script) add(statements ...string) {
	for _, statement := range statements {
		if statement != "" && !slices.Contains(*s, statement) {
			*s = append(*s, statement)
		}
	}
}

// take adds the statements of a hint to the script. It returns a hint that refers to the script in their place.
func (s *Script) take(hint plugins.Advice) string {
	rest, statements := remedy.CutSQL(hint, "the SQL of this report")
	s.add(statements...)
	words, _ := rest.Fields()
	return strings.ReplaceAll(strings.ReplaceAll(words, "run: the SQL", "run the SQL"), "\n", "; ")
}

// Finding is one problem or one note.
type Finding struct {
	// Kind is a word for programs, such as "writes" or "missing".
	Kind string `json:"kind"`
	// Text says what was found.
	Text string `json:"text"`
	// Hint says what to do.
	Hint string `json:"hint,omitempty"`
	// Tables has all tables that it concerns. Text names only the first ones.
	Tables []string `json:"tables,omitempty"`
}

// Proof says when a table was last proved equal to its source.
type Proof struct {
	// Table is the name of the table.
	Table string `json:"table"`
	// Proved is zero if the table has no proof yet. The log has shown all changes since then.
	Proved time.Time `json:"proved,omitzero"`
	// AgeSeconds is the age of the proof.
	AgeSeconds *float64 `json:"age_seconds,omitempty"`
}

// OldestProof returns the table with the oldest proof, or one without any. It is zero without tables.
func (r *Report) OldestProof() Proof {
	if len(r.Tables) == 0 {
		return Proof{}
	}
	return slices.MinFunc(r.Tables, func(a, b Proof) int { return a.Proved.Compare(b.Proved) })
}

// about returns a finding whose text has one %s for the names of some tables.
func about(kind string, tables []string, format, hint string) Finding {
	noun := "table "
	if len(tables) > 1 {
		noun = "tables "
	}
	return Finding{Kind: kind, Text: fmt.Sprintf(format, noun+job.Lack{Count: len(tables), Names: tables}.Some()), Hint: hint, Tables: tables}
}

// refuse adds a problem, unless tables is empty.
func (r *Report) refuse(kind string, tables []string, format, hint string) {
	if len(tables) > 0 {
		r.Problems = append(r.Problems, about(kind, tables, format, hint))
	}
}

// note adds a note, unless tables is empty.
func (r *Report) note(kind string, tables []string, format, hint string) {
	if len(tables) > 0 {
		r.noteOnce(about(kind, tables, format, hint))
	}
}

// noteOnce adds a note, unless the report has its text. Some checks run before and after the mirror is closed.
func (r *Report) noteOnce(f Finding) {
	if !slices.ContainsFunc(r.Notes, func(known Finding) bool { return known.Text == f.Text }) {
		r.Notes = append(r.Notes, f)
	}
}

// refuseFor adds an error as a problem.
func (r *Report) refuseFor(kind, prefix string, err error) {
	f := plugins.FindingOf("", err)
	r.refuseOnce(Finding{Kind: kind, Text: prefix + f.Text, Hint: strings.ReplaceAll(f.Hint, "\n", "; ")})
}

// refuseOnce serves a cause that stops several checks.
func (r *Report) refuseOnce(f Finding) {
	if !slices.ContainsFunc(r.Problems, func(known Finding) bool { return known.Text == f.Text }) {
		r.Problems = append(r.Problems, f)
	}
}

// Mask removes secrets from all texts that may quote an error.
func (r *Report) Mask(mask func(string) string) {
	for _, list := range [][]Finding{r.Problems, r.Notes} {
		for i, f := range list {
			list[i].Text, list[i].Hint = mask(f.Text), mask(f.Hint)
		}
	}
	for _, script := range []Script{r.SourceSQL, r.TargetSQL} {
		for i, statement := range script {
			script[i] = mask(statement)
		}
	}
	for i, item := range r.Missing {
		r.Missing[i].Name, r.Missing[i].Reason = mask(item.Name), mask(item.Reason)
	}
}

// missingText names what the target lacks, kind by kind.
func missingText(items []catalogues.Item) string {
	items = slices.Clone(items)
	firstOf := map[string]int{}
	for i, item := range items { // many settings with one label must not hide another label
		items[i].Kind += "\x00" + item.Label
		firstOf[items[i].Kind] = cmp.Or(firstOf[items[i].Kind], i+1)
	}
	slices.SortStableFunc(items, func(a, b catalogues.Item) int { return firstOf[a.Kind] - firstOf[b.Kind] })
	var kinds []string
	for _, lack := range catalogues.Summary(items) {
		if lack.Kind, _, _ = strings.Cut(lack.Kind, "\x00"); lack.Kind == job.LackUnknown {
			kinds = append(kinds, "objects that weft cannot see, because "+lack.Some())
			continue
		}
		kinds = append(kinds, lack.Kind+": "+lack.Some())
	}
	return strings.Join(kinds, "; ")
}
