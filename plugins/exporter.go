package plugins

import "context"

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
