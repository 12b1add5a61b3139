package abilities

import (
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Reader is a reader with all that it can do. A field is nil if the plugin lacks that interface.
// It is a wrapper of the plugin, so a type assertion does not find these interfaces in it.
type Reader struct {
	plugins.Reader

	// What the source has.
	Checker           plugins.Checker
	Describer         plugins.Describer
	Definer           plugins.Definer
	Inferrer          plugins.Inferrer
	Rememberer        filesource.Rememberer
	Witness           filesource.Witness
	Asker             question.Asker
	SchemalessReader  plugins.SchemalessReader
	WorkbookReader    plugins.WorkbookReader
	AbsenceProver     plugins.AbsenceProver
	DenialProver      sqlread.DenialProver
	Inventory         inventory.Lister
	SchemaSource      sqlschema.Database
	NaNKeeper         sqlread.NaNKeeper
	ZonedReader       rowsync.ZonedReader
	MillisecondReader rowsync.MillisecondReader

	// How its rows are split and read.
	Splitter       plugins.Splitter
	Partitioned    filesource.PartitionedReader
	FileChooser    filesource.Chooser
	Divider        plugins.Divider
	Exporter       plugins.Exporter
	Pauser         plugins.Pauser
	MeasuredReader filesource.MeasuredReader
	RowSelector    plugins.RowSelector
	PageReader     changelog.PageReader

	// Consistent snapshots.
	Snapshotter      plugins.Snapshotter
	SnapshotHeir     plugins.SnapshotHeir
	SnapshotRecorder changelog.SnapshotRecorder
	ViewOpener       plugins.ViewOpener

	// Incremental jobs.
	IncrementalReader     plugins.IncrementalReader
	IncrementComparer     plugins.IncrementComparer
	IncrementKindReporter plugins.IncrementKindReporter
	ConditionWidener      plugins.ConditionWidener
	RangeReader           plugins.RangeReader
	RangeCounter          sqlread.RangeCounter

	// Change data capture.
	LogSource   cdc.Source
	Changes     *changelog.ChangeReader
	History     *history.Reader
	Replayer    changelog.Replayer
	SlotKeeper  changelog.SlotKeeper
	WriteLister changelog.WriteLister

	// The readers of SQL databases.
	SQL            sqlread.SharedReader
	SQLSchema      sqlread.SchemaLister
	SequenceLister sqlread.CounterLister
}

// OfReader asks a reader for its optional interfaces. It does no I/O. The plugin may have the type of any of its interfaces.
// A nil plugin can do nothing.
func OfReader(plugin any) *Reader {
	if known, isAsked := plugin.(*Reader); isAsked {
		return known
	}
	r := new(Reader)
	r.Reader, _ = plugin.(plugins.Reader)

	find(plugin, &r.Checker)
	find(plugin, &r.Describer)
	find(plugin, &r.Definer)
	find(plugin, &r.Inferrer)
	find(plugin, &r.Rememberer)
	find(plugin, &r.Witness)
	find(plugin, &r.Asker)
	find(plugin, &r.SchemalessReader)
	find(plugin, &r.WorkbookReader)
	find(plugin, &r.AbsenceProver)
	find(plugin, &r.DenialProver)
	find(plugin, &r.Inventory)
	find(plugin, &r.SchemaSource)
	find(plugin, &r.NaNKeeper)
	find(plugin, &r.ZonedReader)
	find(plugin, &r.MillisecondReader)

	find(plugin, &r.Splitter)
	find(plugin, &r.Partitioned)
	find(plugin, &r.FileChooser)
	find(plugin, &r.Divider)
	find(plugin, &r.Exporter)
	find(plugin, &r.Pauser)
	find(plugin, &r.MeasuredReader)
	find(plugin, &r.RowSelector)
	find(plugin, &r.PageReader)

	find(plugin, &r.Snapshotter)
	find(plugin, &r.SnapshotHeir)
	find(plugin, &r.SnapshotRecorder)
	find(plugin, &r.ViewOpener)

	find(plugin, &r.IncrementalReader)
	find(plugin, &r.IncrementComparer)
	find(plugin, &r.IncrementKindReporter)
	find(plugin, &r.ConditionWidener)
	find(plugin, &r.RangeReader)
	find(plugin, &r.RangeCounter)

	find(plugin, &r.LogSource)
	find(plugin, &r.Changes)
	find(plugin, &r.History)
	find(plugin, &r.Replayer)
	find(plugin, &r.SlotKeeper)
	find(plugin, &r.WriteLister)

	find(plugin, &r.SQL)
	find(plugin, &r.SQLSchema)
	find(plugin, &r.SequenceLister)
	return r
}

// Unwrap returns the plugin, so that plugins.SourceInfoOf and plugins.As find it.
func (r *Reader) Unwrap() plugins.Reader { return r.Reader }
