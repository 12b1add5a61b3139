package job

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Warning is something that the user should know, and that does not end the run.
type Warning struct {
	// Code is an error code, such as E3006, if the warning has one.
	Code string `json:"code,omitempty"`
	// Subject is the part that was checked, such as "reader" or "plan". It is "weft" for an event of the run.
	Subject string `json:"subject"`
	// Message says what has happened, and Hint what to do.
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Table is the table that it is about, in a job with many tables.
	Table string `json:"table,omitempty"`
}

// SubjectAudit is the Subject of what the audit of a sync by log says. These are events too, of which a follower may have many.
const SubjectAudit = "audit"

// KindOf returns a text about a table without what differs between tables: the words of its names, the id of its
// run, and all numbers.
func KindOf(text string, names ...string) string {
	words := func(text string) []string {
		return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
	}
	own := words(strings.Join(names, " "))
	return strings.Join(slices.DeleteFunc(words(WithoutTableRuns(text)), func(word string) bool { return slices.Contains(own, word) }), " ")
}

var tableRunHash = lazyregexp.New(tableMark + `[a-z2-7]{10}\b`)

// WithoutTableRuns returns a text in which the id of each table's run is replaced by that of its parent.
func WithoutTableRuns(text string) string { return tableRunHash().ReplaceAllString(text, "") }

var tableRunOrFolder = lazyregexp.New(`(/\.weft-[^/\s]*)?` + tableMark + `[a-z2-7]{10}\b`)

// withoutTableRunsOutsidePaths is WithoutTableRuns for a hint. The folder of a run in its target keeps its real name.
func withoutTableRunsOutsidePaths(text string) string {
	return tableRunOrFolder().ReplaceAllStringFunc(text, func(found string) string {
		if strings.HasPrefix(found, "/") {
			return found
		}
		return ""
	})
}

// SubjectLog is the subject of warnings that come from the log.
const SubjectLog = "weft"

// MessageOf returns the text of a finding, with the setting that it is about.
func MessageOf(f plugins.Finding) string {
	if f.Key == "" || strings.Contains(f.Text, f.Key) {
		return f.Text
	}
	return f.Key + ": " + f.Text
}

// Events can repeat for as long as a run lasts, so only the first of each kind are kept.
const (
	maxEventsOfAKind = 5
	maxEventBytes    = 4 << 10
)

// Thousands of tables may have one warning, so only the first are kept. moreTables stands for the others.
const (
	maxTablesOfAKind = 3
	maxTableWarnings = 100
)

var moreTables = Warning{Subject: "tables", Message: "more tables have warnings, which are left out here",
	Hint: "weft logs RUN has those of a run, and weft check JOB --connect lists those of the job"}

// Warnings collects warnings, each once. It is safe for concurrent use. The zero value is ready to use.
type Warnings struct {
	mu     sync.Mutex
	list   []Warning
	known  map[Warning]bool
	events map[string]int // by kind
	tables int            // warnings about a table
}

// Reset forgets all warnings.
func (l *Warnings) Reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list, l.known, l.events, l.tables = nil, nil, nil, 0
}

// Add keeps a warning, and reports whether it is new. An event is not new if an earlier warning contains
// its message: plugins log some of what their checks find.
func (l *Warnings) Add(w Warning) (isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known == nil {
		l.known, l.events = map[Warning]bool{}, map[string]int{}
	}
	key := w.Spelled(remedy.CommandLine) // a warning may come again in the words of its front end
	key.Advice = remedy.None
	if l.known[key] {
		return false
	}
	if w.Subject == retry.Subject { // one outage hits many steps and tables
		innermostCause := w.Message[strings.LastIndex(w.Message, ": ")+1:]
		kind := "retry " + KindOf(innermostCause, w.Table)
		if l.events[kind] > 0 {
			return false
		}
		l.events[kind]++
	} else if w.Table != "" {
		kind := "table " + KindOf(w.Message, w.Table)
		if l.tables == maxTableWarnings || l.events[kind] == maxTablesOfAKind {
			if !l.known[moreTables] {
				l.known[moreTables], l.list = true, append(l.list, moreTables)
			}
			return false
		}
		l.events[kind]++
		l.tables++
	} else if w.Subject == SubjectLog || w.Subject == SubjectAudit {
		if slices.ContainsFunc(l.list, func(old Warning) bool { return strings.Contains(old.Message, w.Message) }) {
			return false
		}
		kind := w.Message[:strings.IndexAny(w.Message+":", ":(")]
		if l.events[kind] == maxEventsOfAKind {
			return true
		}
		l.events[kind]++
	}
	l.known[key], l.list = true, append(l.list, w)
	return true
}

// List returns the warnings in their order.
func (l *Warnings) List() []Warning {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clip(l.list) // the elements never change
}

// WarningHandler is a slog.Handler that turns each record of at least Level into a Warning. The attribute
// "err" follows the message, "hint" and "subject" fill their fields, and the others are added in brackets.
type WarningHandler struct {
	Level slog.Level
	Found func(slog.Level, Warning)

	table string
}

// Handler returns a handler that adds the warnings and errors of a log.
func (l *Warnings) Handler() slog.Handler {
	return WarningHandler{Level: slog.LevelWarn, Found: func(_ slog.Level, w Warning) { l.Add(w) }}
}

// Enabled implements slog.Handler.
func (h WarningHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= h.Level }

// Handle implements slog.Handler.
func (h WarningHandler) Handle(_ context.Context, r slog.Record) error {
	w := Warning{Subject: SubjectLog, Message: r.Message, Table: h.table}
	var details []string
	for a := range r.Attrs {
		switch text := a.Value.Resolve().String(); {
		case text == "":
		case a.Key == "err":
			w.Message += ": " + text
		case a.Key == "hint":
			w.Hint = text
			if hint, ok := a.Value.Any().(plugins.Advice); ok {
				w.Hint, w.Advice = hint.Fields()
			}
		case a.Key == "subject":
			w.Subject = text
		default:
			details = append(details, a.Key+": "+text)
		}
	}
	if len(details) > 0 {
		w.Message += " (" + strings.Join(details, ", ") + ")"
	}
	if (w.Subject == SubjectLog || w.Subject == retry.Subject) && len(w.Message) > maxEventBytes {
		w.Message = w.Message[:maxEventBytes] + "..."
	}
	w.Message = strings.ToValidUTF8(w.Message, "\ufffd") // as it comes back from JSON
	h.Found(r.Level, w)
	return nil
}

// WithAttrs implements slog.Handler. It keeps only "table": the others only tell the lines of a log apart.
func (h WarningHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		if a.Key == "table" {
			h.table = a.Value.String()
		}
	}
	return h
}

// WithGroup implements slog.Handler.
func (h WarningHandler) WithGroup(string) slog.Handler { return h }
