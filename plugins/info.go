package plugins

import "context"

// SourceDescriber is a reader that says what it reads. The engine derives its safety checks, its labels and the events
// of OpenLineage from that. SourceInfo does no I/O, and is also called on a reader that is never opened.
type SourceDescriber interface {
	SourceInfo() SourceInfo
}

// TargetDescriber is a writer that says what it writes and removes. TargetInfo does no I/O, and is also called on a
// writer that is never opened.
type TargetDescriber interface {
	TargetInfo() TargetInfo
}

// SourceInfo is what a reader reads. A field that does not apply is zero. Only a function with a context may ask a server.
type SourceInfo struct {
	// Name is the table or the path, which is stored with each dirty row. It is empty if the job names several.
	Name string
	// Resources lists what is read. It leaves out what it does not know, such as the tables of a query.
	Resources func() []Resource
	// Queried has the databases in which the job's own queries run, as resources without a table.
	Queried []Resource
	// LocalFiles are the files and folders of this machine that the reader uses, as the job names them. `weft submit`
	// refuses a relative path. It warns of an absolute one, which may be a shared folder.
	LocalFiles []string
	// ReadsFile says whether a file at the location, if there were one, would be read. Only readers of files have it.
	ReadsFile func(location string) (bool, error)
	// ForgetsRows says that the source drops old rows by itself, as a topic does. No target is built anew from it.
	ForgetsRows bool
	// HasTypes says that the source stores the types of its columns, unlike a text file. A text such as 007 is then not
	// written as a number. The source of a Definer always has types.
	HasTypes bool
	// Losses has the settings of this job with which the reader may miss, double or misread rows.
	Losses []Loss

	// Layouts is for a reader that can deliver one value in several columns, such as a field and its whole document. The
	// engine refuses a job that hides only some of them. It calls Layouts after Describe on the same reader, with the
	// columns of that answer. There are several layouts if the files or the queries of the job differ.
	Layouts func(context.Context, []Column) ([]Layout, error)
	// CheckFields is for a reader that delivers NULL for a field that the source does not have. Its error refuses a
	// misspelled name. The engine calls it after Describe on the same reader, when it plans a native job.
	CheckFields func(context.Context) error

	// Locations returns the files of a split with scheme and authority, or its keyed store as in Manifest.Store.
	Locations func(Split) ([]string, error)
	// Table returns the table of a split without its schema, for source_table() in a transform; "" for a query.
	Table func(Split) string
	// Schema returns the schema or database of that table, for source_schema(); "" if the job names none.
	Schema func(Split) string
	// Key returns the columns that identify the rows of a split, for dirty rows; nil if there are none.
	Key func(Split) []string
	// UniqueKey returns columns that no two rows share, of a source that is no Definer. The reader may not deliver them. With
	// it the reader also allows the engine to read its rows twice, to search for another key that repeats.
	UniqueKey func() []string
	// FindUniqueKey takes the place of UniqueKey in a source that must ask its server for these columns.
	FindUniqueKey func(context.Context) ([]string, error)
	// Bounds names the columns whose values may be in a split's Label, Data and positions, and in Explain. The engine
	// conceals these if a transform hides one of the columns. Without Bounds it does so if a transform hides any.
	Bounds func(Split) []string
	// Explain says how a split is read, for `weft plan`: the SQL of a database.
	Explain func(Split) (string, error)

	// OrderHint is set by a source in which a row supersedes the earlier rows of its key, but only within a split. An
	// upsert is refused if splits disagree on a key. The text tells the user how to read all rows in one order.
	OrderHint string
	// OrderAdvice has the remedies of OrderHint as data.
	OrderAdvice Advice
}

// Loss describes a setting with which a successful run promises less than usual. The result of the run lists it as a weaker
// guarantee.
type Loss struct {
	// Code is for scripts, such as "no_wal". It must stay the same in later releases.
	Code string
	// Message names the setting, and says what may have been lost.
	Message string
}

// NoBounds is SourceInfo.Bounds of a reader whose splits and positions have no values of rows.
func NoBounds(Split) []string { return nil }

// TargetInfo is what a writer writes and removes. A field that does not apply is zero. Only the functions with a context
// may ask a server, and only RestoreSettings changes anything.
type TargetInfo struct {
	// Target is stored with the position of an incremental job, which has one for each target. A writer of files has
	// Folder instead.
	Target Target
	// Folder returns the common prefix of the full locations of the run's visible files. An overwrite removes other files
	// with this prefix.
	Folder func(context.Context) (string, error)
	// Part is empty unless the run loads only that part of its target. Removal, CountRemoved and FindRows then mean the part.
	Part Part
	// Resources and LocalFiles are as in SourceInfo.
	Resources  func() []Resource
	LocalFiles []string

	// Guarantee returns the level that the settings reach, and why, in a sentence for people. Without it a Committer
	// has ExactlyOnce, and any other writer AtLeastOnce.
	Guarantee func() (level Guarantee, why string)
	// Delivery says when rows become visible, when old ones are removed, and what a repeated row does. It is required.
	Delivery Delivery
	// Losses has the settings of this job with which the target may lose rows that it has accepted.
	Losses []Loss
	// IrreversibleRows describes the rows that stay after a failed run, and that a restart would duplicate.
	IrreversibleRows string
	// KeepsOrder says that the output has the order of the splits, as a single file does. No split is then divided.
	KeepsOrder bool
	// DependsOnOrder says that the order in which rows arrive changes the result, as where the target numbers them. It is
	// known after Map. An Upserter need not say so.
	DependsOnOrder bool
	// WantsLargeBatches says that the open writer waits for its server at the end of each batch.
	WantsLargeBatches bool

	// Sync is zero unless the writer is a SyncTarget.
	Sync SyncInfo

	// SchemaChanges are those that Map has planned.
	SchemaChanges SchemaChanges
	// AlterToTake returns the statements after which a column of the target would also take the values of another column.
	// If that is Nullable, only NULL has been refused. The result is empty if no statement helps. It is for the hint of a
	// run that has failed at its error limit, and changes nothing.
	AlterToTake func(ctx context.Context, column string, values Column) (string, error)

	// Removal is zero if the run only adds or changes rows. An incremental job must read removed rows again, a repair job
	// must remove none, and a run without rows warns of the removal.
	Removal Removal
	// CountRemoved returns how many rows or files the Removal would affect now; -1 if it cannot tell. It may stop at most.
	CountRemoved func(ctx context.Context, most int64) (int64, error)
	// CountLostPartitions is set by a writer that replaces a whole table, although its job names partitions. It returns how
	// many of the table's partitions would get no row from the units, and how many it has. The engine refuses a mass delete.
	CountLostPartitions func(ctx context.Context, units []Manifest) (lost, all int, err error)
	// DeletedStore identifies the keyed store that Prepare would delete, as in Manifest.Store; "" if there is none.
	DeletedStore func(context.Context) (string, error)

	// FindRows names the target if it has rows or files, as in "table orders"; "" if it is empty or missing. It is called
	// before Prepare. Its time must not depend on the number of rows.
	FindRows func(context.Context) (string, error)
	// HadRows reports whether a target that drops old rows by itself, as a topic does, has had any since it was created.
	HadRows func(context.Context) (bool, error)
	// Audit returns an error with ReasonGone if accepted output, or something that Prepare created, is missing. A resumed
	// run calls it before it assigns work, unless the commit has begun.
	Audit func(ctx context.Context, units []Manifest) error
	// CheckCommit returns an error with ReasonGone if a file that the operations need is at neither its old nor its new
	// place. It is called before a commit plan is applied that another process may have begun.
	CheckCommit func(ctx context.Context, ops []Op) error
	// DuplicateRows describes the rows that would be doubled if a successful run were repeated under its id; "" if there
	// are none. ops is its commit plan. Without DuplicateRows, the Delivery decides; see Duplicates.
	DuplicateRows func(ctx context.Context, ops []Op) (string, error)
	// RestoreSettings undoes what Fence has changed for the time of the load, after a run without success. It may be
	// repeated, and may be called when nothing was changed. The commit plan and Abort must do the same.
	RestoreSettings func(context.Context) error
}

// Resource is a table, an index or a folder, as far as the settings of a job tell. It has no secret.
type Resource struct {
	// Dataset names it for OpenLineage. Events leave out a resource without one.
	Dataset Dataset

	// Table is its name. With the next fields it shows that a job would write into its own source. It is empty for files
	// and keyed stores, which SourceInfo.Locations identifies.
	Table string
	// Servers are the addresses of its server, as host:port. With IsFile, it has the path of the database file.
	Servers  []string
	Database string
	// Schemas has the table's schema, or those that the server may choose. It is nil if the system has none.
	Schemas             []string
	IsFile, IgnoresCase bool
	// IsPart says that only some partitions are meant. A job may copy one partition of a table to another.
	IsPart bool
	// Query is set in SourceInfo.Queried. It has the job's queries without their values, which may change each night.
	Query string `json:"-"`

	// Identify asks the server where the table is, because different addresses may lead to one server. It may be nil.
	// It is called before the reader or writer is closed.
	Identify func(context.Context) (Site, error) `json:"-"`
	// FindWait asks the server what the sessions of this account are waiting for, as in "a lock that session 7 holds". It
	// returns "" if they are not. The engine calls it on a new reader or writer when a run stands still. It may be nil.
	FindWait func(context.Context) (string, error) `json:"-"`
	// MayBeView says that Identify looks through views. Otherwise tables with different names are never one.
	MayBeView bool
}

// Site is where a table is, in the words of its server. It is zero if the server does not tell.
type Site struct {
	// IDs identify the table among all tables of its name. Two sites are one if they share an id. A restored or cloned
	// server must share none with its original, so an id that is stored with the data is not enough.
	IDs []string
	// Upstreams describe the servers whose changes the table now receives by replication.
	Upstreams []string
	// Feeds reports whether this site is the one that an upstream of another site describes. It may be nil.
	Feeds func(ctx context.Context, upstream string) (bool, error)

	// Lineage has the lasting names by which replicas know this server. A clone may share them. Follows has those of the
	// server that this one now replicates, or its Dataset.Namespace. A sync takes such servers for one source.
	Lineage, Follows []string
	// IsOfServer says that all tables of the database have this Site.
	IsOfServer bool
}

// String names the table in a message.
func (r Resource) String() string {
	if r.Database == "" {
		return r.Table
	}
	return r.Database + "." + r.Table
}

// Dataset is a name by the conventions of OpenLineage.
type Dataset struct {
	// Namespace is the system, such as postgres://host:5432. Name is the place in it, such as shop.public.orders.
	Namespace, Name string
	// Columns has, for each column that a reader delivers, its name in the data set, or "" if the source computes it.
	// It is nil if the names are the same.
	Columns []string
}

// SourceInfoOf describes any reader. It looks through wrappers, as As does.
func SourceInfoOf(reader any) SourceInfo {
	if d, ok := As[SourceDescriber](reader); ok {
		return d.SourceInfo()
	}
	return SourceInfo{}
}

// TargetInfoOf describes any writer. It looks through wrappers, as As does. If the writer is no TargetDescriber, its rows
// count as visible at the commit if it is a Committer, and otherwise at once.
func TargetInfoOf(writer any) TargetInfo {
	if d, ok := As[TargetDescriber](writer); ok {
		return d.TargetInfo()
	}
	if _, hasCommit := As[Committer](writer); hasCommit {
		return TargetInfo{Delivery: Delivery{Visible: VisibleAtCommit}}
	}
	return TargetInfo{Delivery: Delivery{Visible: VisibleAtWrite}}
}

// ResourcesOf returns the resources of any reader or writer.
func ResourcesOf(side any) []Resource {
	resources := SourceInfoOf(side).Resources
	if _, isWriter := side.(Writer); isWriter {
		resources = TargetInfoOf(side).Resources
	}
	if resources == nil {
		return nil
	}
	return resources()
}

// IsWiped reports whether a target lacks the rows of earlier runs for another reason than their age. It needs FindRows.
func (i TargetInfo) IsWiped(ctx context.Context) (bool, error) {
	if i.HadRows != nil {
		hadRows, err := i.HadRows(ctx)
		return !hadRows, err
	}
	name, err := i.FindRows(ctx)
	return name == "", err
}
