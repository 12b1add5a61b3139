package sqltarget

import (
	"context"
	"iter"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/sql/sqlsync"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The engine asks only the writers of SQL databases for these steps.

// LaterKeyBuilder loads a new table without its primary key, and builds that key from all rows.
type LaterKeyBuilder interface {
	// CanBuildKeyLater finds out whether the run creates a table that could get its key after its rows. It follows Map.
	CanBuildKeyLater(ctx context.Context) (sqlwrite.LaterKey, error)
	// BuildKey gives the staging table its key. It may be repeated. Its error may wrap sqldb.ErrKeyRefused.
	BuildKey(ctx context.Context) error
}

// FileStager lets the rows of files wait in a staging table, so that each file arrives completely or not at all.
type FileStager interface {
	// FindStagingObstacle says why that is not possible; "" if it is. It follows Map. mayProbe lets it create and drop a table.
	FindStagingObstacle(ctx context.Context, mayProbe bool) (string, error)
	// StageFiles turns it on. With triesRows, a row that only the target refuses is dirty. Otherwise the commit then fails
	// with sqldb.ErrRowsRefused.
	StageFiles(triesRows bool)
}

// OtherRowFinder tells the rows of its run from those of somebody else.
type OtherRowFinder interface {
	// FindOtherRows names the table if it was empty when the run began, and has rows of somebody else now.
	FindOtherRows(ctx context.Context, accepted iter.Seq[plugins.Manifest]) (string, error)
}

// TriggerSuspender keeps the triggers that the source has too from acting on the rows of its run.
type TriggerSuspender interface {
	// SuspendTriggers precedes Prepare, and may be repeated. confirm fails if the master was replaced.
	SuspendTriggers(ctx context.Context, confirm func(context.Context) error) error
}

// Abandoner removes a run that will never be resumed.
type Abandoner interface {
	// FindDeletedRuns returns the other unfinished runs whose rows seem to have been deleted. It changes nothing.
	FindDeletedRuns(context.Context) ([]string, error)
	// CanAbortCommit reports whether Abort may follow although the commit has begun.
	CanAbortCommit(ctx context.Context) (bool, error)
	// RestoreTable brings back the foreign keys and the triggers that the run has suspended.
	RestoreTable(ctx context.Context) error
}

// ReplacedKeyLister names the foreign keys of a table whose rows the run replaces.
type ReplacedKeyLister interface {
	// ForeignKeysOfReplaced returns names that the table shares with the tables at the other ends of its foreign keys.
	ForeignKeysOfReplaced(ctx context.Context) (names []string, hasKeys bool, _ error)
}

// PlanKeeper lets a sync see with few statements that its table is still as an earlier run has found it.
type PlanKeeper interface {
	// ComparesAllRows reports whether the job is no sync by a column or by a log. Only such a job keeps its plan.
	ComparesAllRows() bool
	// TableState returns a text that changes with all that a plan reads in the target, except the rows; "" if there is none.
	TableState(ctx context.Context) (string, error)
	// EqualRows describes the rows that a comparison has found equal; nil if the plan cannot be kept.
	EqualRows(ctx context.Context) (*sqlsync.EqualRows, error)
	// StillHas reports whether the table still has these rows.
	StillHas(ctx context.Context, equal *sqlsync.EqualRows) (bool, error)
}

// SequenceOwner names the database whose sequences its job sets.
type SequenceOwner interface {
	// SequenceDatabase returns a name for that database, and the table there. The name is "" if the job sets no sequences.
	SequenceDatabase() (name string, table sqlconn.Table)
}

// SessionHider is the writer of a database whose sessions other runs may not see.
type SessionHider interface {
	// HidesSessions reports whether that is so for this job.
	HidesSessions(context.Context) (bool, error)
}

// ReplacementChecker looks at a table before a run with many tables changes the first one. It needs no plan.
type ReplacementChecker interface {
	// RefuseLinkedReplacement returns an error if foreign keys link the table to others, and the job cannot replace it.
	RefuseLinkedReplacement(context.Context) error
}

var (
	_ SessionHider       = (*Writer)(nil)
	_ ReplacementChecker = (*Writer)(nil)
	_ FileStager         = (*Writer)(nil)
	_ LaterKeyBuilder    = (*Writer)(nil)
	_ OtherRowFinder     = (*Writer)(nil)
	_ TriggerSuspender   = (*Writer)(nil)
	_ Abandoner          = (*Writer)(nil)
	_ ReplacedKeyLister  = (*Writer)(nil)
	_ PlanKeeper         = (*Writer)(nil)
	_ SequenceOwner      = (*Writer)(nil)
)

// A method that two parts of Writer have is not promoted. These lines notice that.
var (
	_ changelog.RecordChanger   = (*Writer)(nil)
	_ changelog.RecordReader    = (*Writer)(nil)
	_ changelog.Target          = (*Writer)(nil)
	_ commitstatus.Checkpointer = (*Writer)(nil)
	_ commitstatus.Reporter     = (*Writer)(nil)
	_ inventory.Lister          = (*Writer)(nil)
	_ plugins.Checker           = (*Writer)(nil)
	_ plugins.Committer         = (*Writer)(nil)
	_ plugins.ComparableWriter  = (*Writer)(nil)
	_ plugins.CreatedLinker     = (*Writer)(nil)
	_ plugins.DeleteMarker      = (*Writer)(nil)
	_ plugins.GroupCommitter    = (*Writer)(nil)
	_ plugins.KeySuspender      = (*Writer)(nil)
	_ plugins.KeyedTarget       = (*Writer)(nil)
	_ plugins.Mapper            = (*Writer)(nil)
	_ plugins.MissingFinder     = (*Writer)(nil)
	_ plugins.NotebookUser      = (*Writer)(nil)
	_ plugins.ParentFinder      = (*Writer)(nil)
	_ plugins.RecordLister      = (*Writer)(nil)
	_ plugins.RereadChecker     = (*Writer)(nil)
	_ plugins.RowMatcher        = (*Writer)(nil)
	_ plugins.RunRereader       = (*Writer)(nil)
	_ plugins.RunTracker        = (*Writer)(nil)
	_ plugins.TableCreator      = (*Writer)(nil)
	_ plugins.TableKeeper       = (*Writer)(nil)
	_ plugins.TableLinker       = (*Writer)(nil)
	_ plugins.TargetDescriber   = (*Writer)(nil)
	_ plugins.TargetRecorder    = (*Writer)(nil)
	_ plugins.UnfinishedFinder  = (*Writer)(nil)
	_ plugins.UnitSizer         = (*Writer)(nil)
	_ plugins.Upserter          = (*Writer)(nil)
	_ plugins.Writer            = (*Writer)(nil)
	_ rowsync.Appender          = (*Writer)(nil)
	_ sqlconn.Accessor          = (*Writer)(nil)
	_ sqldb.SchemaKeeper        = (*Writer)(nil)
	_ sqlschema.Target          = (*Writer)(nil)
	_ sqlsum.SyncTarget         = (*Writer)(nil)
)
