package abilities

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Writer is a writer with all that it can do. A field is nil if the plugin lacks that interface.
// It is a wrapper of the plugin, so a type assertion does not find these interfaces in it.
type Writer struct {
	plugins.Writer

	// The plan, and the table.
	Checker           plugins.Checker
	Mapper            plugins.Mapper
	Asker             question.Asker
	TargetRecorder    plugins.TargetRecorder
	TableCreator      plugins.TableCreator
	MissingFinder     plugins.MissingFinder
	KeyJoiner         plugins.KeyJoiner
	SourceKeyUser     plugins.SourceKeyUser
	Upserter          plugins.Upserter
	RowMatcher        plugins.RowMatcher
	StoreWriter       StoreWriter
	KeyExtender       KeyExtender
	PartitionReplacer oldrows.PartitionReplacer
	Inventory         inventory.Lister
	SchemaTarget      sqlschema.Target
	SchemaKeeper      sqldb.SchemaKeeper
	TableKeeper       plugins.TableKeeper
	ScratchTarget     plugins.ScratchTarget

	// The load and its commit.
	UnitSizer         plugins.UnitSizer
	Committer         plugins.Committer
	NotebookUser      plugins.NotebookUser
	CommitReporter    commitstatus.Reporter
	ReplacedDiscarder plugins.ReplacedDiscarder
	Cleaner           plugins.Cleaner

	// Earlier and unfinished runs.
	LedgerKeeper     ledger.Keeper
	CommitFinder     ledger.CommitFinder
	CommitRemover    ledger.CommitRemover
	ReceiptKeeper    ledger.ReceiptKeeper
	RowDoubler       ledger.RowDoubler
	RowRemover       ledger.RowRemover
	RunTracker       plugins.RunTracker
	UnfinishedFinder plugins.UnfinishedFinder
	Checkpointer     commitstatus.Checkpointer

	// Reading the target back.
	Rereader         plugins.Rereader
	RunRereader      plugins.RunRereader
	RereadChecker    plugins.RereadChecker
	ComparableWriter plugins.ComparableWriter

	// Foreign keys.
	ParentFinder   plugins.ParentFinder
	KeySuspender   plugins.KeySuspender
	TableLinker    plugins.TableLinker
	CreatedLinker  plugins.CreatedLinker
	GroupCommitter plugins.GroupCommitter

	// A sync.
	SyncTarget     plugins.SyncTarget
	KeyedTarget    plugins.KeyedTarget
	KeyDeleter     plugins.KeyDeleter
	DeleteMarker   plugins.DeleteMarker
	Appender       rowsync.Appender
	Purger         rowsync.Purger
	Renewer        plugins.Renewer
	RowFileUser    rowsync.RowFileUser
	SeriesTarget   rowsync.SeriesTarget
	PartRemover    rowsync.PartRemover
	ChecksumTarget sqlsum.SyncTarget
	StreamTarget   changelog.Target
	AuditedStore   rowsync.AuditedStore

	// The records of syncs, and positions.
	RecordLister   plugins.RecordLister
	RecordReader   changelog.RecordReader
	RecordChanger  changelog.RecordChanger
	RecordReplacer rowsync.RecordReplacer
	TableRecorder  TableRecorder

	// The writers of SQL databases.
	FileStager         sqltarget.FileStager
	LaterKeyBuilder    sqltarget.LaterKeyBuilder
	OtherRowFinder     sqltarget.OtherRowFinder
	TriggerSuspender   sqltarget.TriggerSuspender
	Abandoner          sqltarget.Abandoner
	ReplacedKeyLister  sqltarget.ReplacedKeyLister
	PlanKeeper         sqltarget.PlanKeeper
	SequenceOwner      sqltarget.SequenceOwner
	SessionHider       sqltarget.SessionHider
	ReplacementChecker sqltarget.ReplacementChecker
}

// OfWriter asks a writer for its optional interfaces. It does no I/O. The plugin may have the type of any of its interfaces.
// A nil plugin can do nothing.
func OfWriter(plugin any) *Writer {
	if known, isAsked := plugin.(*Writer); isAsked {
		return known
	}
	w := new(Writer)
	w.Writer, _ = plugin.(plugins.Writer)

	find(plugin, &w.Checker)
	find(plugin, &w.Mapper)
	find(plugin, &w.Asker)
	find(plugin, &w.TargetRecorder)
	find(plugin, &w.TableCreator)
	find(plugin, &w.MissingFinder)
	find(plugin, &w.KeyJoiner)
	find(plugin, &w.SourceKeyUser)
	find(plugin, &w.Upserter)
	find(plugin, &w.RowMatcher)
	find(plugin, &w.StoreWriter)
	find(plugin, &w.KeyExtender)
	find(plugin, &w.PartitionReplacer)
	find(plugin, &w.Inventory)
	find(plugin, &w.SchemaTarget)
	find(plugin, &w.SchemaKeeper)
	find(plugin, &w.TableKeeper)
	find(plugin, &w.ScratchTarget)

	find(plugin, &w.UnitSizer)
	find(plugin, &w.Committer)
	find(plugin, &w.NotebookUser)
	find(plugin, &w.CommitReporter)
	find(plugin, &w.ReplacedDiscarder)
	find(plugin, &w.Cleaner)

	find(plugin, &w.LedgerKeeper)
	if public, isKeeper := plugins.As[plugins.LedgerKeeper](plugin); isKeeper && w.LedgerKeeper == nil {
		w.LedgerKeeper = ledger.StoreKeeper{LedgerKeeper: public}
	}
	find(plugin, &w.CommitFinder)
	find(plugin, &w.CommitRemover)
	find(plugin, &w.ReceiptKeeper)
	find(plugin, &w.RowDoubler)
	find(plugin, &w.RowRemover)
	find(plugin, &w.RunTracker)
	find(plugin, &w.UnfinishedFinder)
	find(plugin, &w.Checkpointer)

	find(plugin, &w.Rereader)
	find(plugin, &w.RunRereader)
	find(plugin, &w.RereadChecker)
	find(plugin, &w.ComparableWriter)

	find(plugin, &w.ParentFinder)
	find(plugin, &w.KeySuspender)
	find(plugin, &w.TableLinker)
	find(plugin, &w.CreatedLinker)
	find(plugin, &w.GroupCommitter)

	find(plugin, &w.SyncTarget)
	find(plugin, &w.KeyedTarget)
	find(plugin, &w.KeyDeleter)
	find(plugin, &w.DeleteMarker)
	find(plugin, &w.Appender)
	find(plugin, &w.Purger)
	find(plugin, &w.Renewer)
	find(plugin, &w.RowFileUser)
	find(plugin, &w.SeriesTarget)
	find(plugin, &w.PartRemover)
	find(plugin, &w.ChecksumTarget)
	find(plugin, &w.StreamTarget)
	find(plugin, &w.AuditedStore)

	find(plugin, &w.RecordLister)
	find(plugin, &w.RecordReader)
	find(plugin, &w.RecordChanger)
	find(plugin, &w.RecordReplacer)
	find(plugin, &w.TableRecorder)

	find(plugin, &w.FileStager)
	find(plugin, &w.LaterKeyBuilder)
	find(plugin, &w.OtherRowFinder)
	find(plugin, &w.TriggerSuspender)
	find(plugin, &w.Abandoner)
	find(plugin, &w.ReplacedKeyLister)
	find(plugin, &w.PlanKeeper)
	find(plugin, &w.SequenceOwner)
	find(plugin, &w.SessionHider)
	find(plugin, &w.ReplacementChecker)
	return w
}

// Unwrap returns the plugin, so that plugins.TargetInfoOf and plugins.As find it.
func (w *Writer) Unwrap() plugins.Writer { return w.Writer }

// StoreWriter is a writer that can identify its keyed store as in plugins.Manifest.Store, also behind an alias.
type StoreWriter interface {
	WrittenStore(context.Context) (string, error)
}

// KeyExtender is a StoreWriter that can make a new key of the key that a row has in the source, as with a prefix.
type KeyExtender interface {
	// ExtendsSourceKey reports whether it does so, and the reader has no filter that could leave the new rows out.
	ExtendsSourceKey() bool
}

// TableRecorder is a writer whose partitions have records of their own.
type TableRecorder interface {
	// TableRecord returns the record that all partitions share; nil if there is none.
	TableRecord(ctx context.Context) (plugins.SyncTarget, error)
}
