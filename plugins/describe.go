package plugins

import (
	"context"
	"encoding/json"
	"errors"
)

// Describer returns the reader's columns, with names and types resolved against the source. A
// reader needs it unless the job fully defines them. It is called once per run; the result is
// stored in the plan and passed in Setup.Columns.
type Describer interface {
	Describe(ctx context.Context) ([]Column, error)
}

// Inferrer is a reader that finds settings by looking at its source, such as the delimiter of a file. It is
// called after Describe, on the same reader. settings is a JSON object, or nil if nothing was inferred. It is
// part of the plan and comes back in Setup.Inferred, so that all processes of a run read alike. `weft plan`
// shows it and the findings, none of which is a Fail.
type Inferrer interface {
	Inferred() (settings json.RawMessage, findings []Finding)
}

// Splitter cuts the source into about want splits (more if that balances
// better, fewer if there is no cheap way to cut). With the same config and
// the same source it gives the same splits with the same ids. Called once per
// run. A reader without it has a single split.
type Splitter interface {
	Splits(ctx context.Context, want int) ([]Split, error)
}

// Mapper chooses one target column for each source column, in the same order. Other writers
// get the source's columns unchanged. Findings report lossy or impossible conversions.
type Mapper interface {
	Map(ctx context.Context, source []Column) (target []Column, findings []Finding, err error)
}

// Checker is a reader or writer that checks connection, permissions, schema and space before a run.
// It has no side effects and reports all findings, good and bad.
type Checker interface {
	Check(ctx context.Context) []Finding
}

// Exporter is a reader whose source may have to copy its rows to a place of the run first, as Hive does for a view.
// Splits then only describes the export, because `weft check` and `weft plan` change nothing.
type Exporter interface {
	// Export makes the copy that the planned splits describe, and returns the splits that read it. It returns
	// other splits unchanged. It is called before the plan is stored, and again if that does not happen. An earlier
	// call may then still be at work, so each call uses a new place. It passes the place to record before it
	// creates it. Setup.Columns is set.
	Export(ctx context.Context, planned []Split, record func(place string) error) ([]Split, error)
	// Exported finds what is left in a place. It changes nothing.
	Exported(ctx context.Context, place string) ([]Leftover, error)
	// RemoveExport removes a place, when the run has succeeded or is cleaned. It may be repeated.
	RemoveExport(ctx context.Context, place string) error
}

// ErrNoRows is wrapped by the error of a Describer that takes its columns from the rows, and has
// none. A job of FlinkX or DataX then gets as many columns as its writer takes.
var ErrNoRows = errors.New("no file has a row")

// SchemalessReader is a reader that may deliver any columns, such as the fields of documents. A comparison can then ask it,
// in Setup.Columns, for the columns that the other side has.
type SchemalessReader interface {
	// HasNoSchema reports whether the job leaves the columns open. It does no I/O.
	HasNoSchema() bool
}

// WorkbookReader is a reader of files that may be workbooks, whose sheets a user can choose as tables.
type WorkbookReader interface {
	// Sheets returns the names of the sheets, in the order of the workbook. It is called on a reader that is not open.
	Sheets(context.Context) ([]string, error)
}
