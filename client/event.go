package client

import (
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Event is something that the user should hear while weft works. It has the fields Run (the run id, if
// there is one), Kind, Code, Subject, Message, Hint and Diagnostics. It has no secrets.
type Event = backend.Event

// EventKind says what an Event is. More kinds may be added.
type EventKind = backend.EventKind

const (
	// EventStep is a step in the life of a run, such as where it resumes. It has only a Message.
	EventStep = backend.EventStep
	// EventNote is a remark.
	EventNote = backend.EventNote
	// EventWarning is a problem that does not end the run. The Result lists these, too.
	EventWarning = backend.EventWarning
	// EventDiagnostics has warnings about the site settings, or about the secrets of a job.
	EventDiagnostics = backend.EventDiagnostics
)

// Warning is something that the user should know: Code, Subject, Message and Hint.
type Warning = job.Warning

// Diagnostic is an error, a warning or a note about a place in a job file or site file.
type Diagnostic = diag.Diagnostic
