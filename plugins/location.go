package plugins

import "context"

// FileReader is a Reader that names its files, so that a job that writes into its own source can be
// refused. Its methods do no I/O. Locations include scheme and authority.
type FileReader interface {
	// Files returns the locations of a split's files.
	Files(s Split) ([]string, error)
	// Reads says whether a file at the location, if there were one, would be read.
	Reads(location string) (bool, error)
}

// FileWriter is a Writer whose folder may contain other files.
type FileWriter interface {
	// Place returns the common prefix of the full locations of the run's visible files. An overwrite
	// removes other files with this prefix. Place changes nothing.
	Place(ctx context.Context) (string, error)
}

// LocalFileNamer is a Reader or Writer that may use local files, which differ between the nodes of a
// cluster. `weft submit` refuses a relative path. It warns of an absolute one, which may be a
// shared folder.
type LocalFileNamer interface {
	// Local names these files and folders as the job does; nil if there are none. It
	// does no I/O.
	Local() []string
}

// StoreReader is a reader of keyed stores, and StoreDeleter a writer whose Prepare may
// delete one. The engine refuses a job that would delete its own source.
type StoreReader interface {
	// Store identifies the store of a split, as Manifest.Store does. It does no I/O.
	Store(s Split) string
}

// StoreDeleter is described with StoreReader.
type StoreDeleter interface {
	// Deletes identifies the store that Prepare would delete; "" if there is none.
	Deletes(ctx context.Context) (string, error)
}

// KeyNamer is a reader that knows the unique key of a split's rows. Key returns the column names as in
// Describe, or nil. It does no I/O and is called before Open, on a separate value.
type KeyNamer interface {
	Key(s Split) []string
}

// SourceNamer is implemented by readers that can name what they read: a table, a path.
// SourceName is empty if the job names several. It does no I/O and is called before Open, on
// a separate value. The name is stored with each dirty row.
type SourceNamer interface {
	SourceName() string
}

// TableNamer is a reader that knows the table of each split, for source_table() in a transform. TableOf returns the
// name without a schema; it is empty for a query. It does no I/O.
type TableNamer interface {
	TableOf(s Split) string
}

// FileNamer is a reader that can tell the file of its rows, for source_file() in a transform.
type FileNamer interface {
	// KeepFilesApart makes every batch end with its file. It is called before Open.
	KeepFilesApart()
	// LastFile returns the path of the file of the last batch.
	LastFile() string
}

// BoundNamer is a reader that knows which values describe a split. Bounds names the columns whose values may be in
// the split's Label, Data and positions, and in Explain. The engine conceals these if a transform hides one of the
// columns. Without BoundNamer it does so if a transform hides any column. Bounds needs Setup.Columns and does no I/O.
type BoundNamer interface {
	Bounds(s Split) []string
}

// Dataset is a table, an index or a folder, named by the conventions of OpenLineage. It has no secret and no account.
type Dataset struct {
	// Namespace is the system, such as postgres://host:5432. Name is the place in it, such as shop.public.orders.
	Namespace, Name string
	// Columns has, for each column that a reader delivers, its name in the data set, or "" if the source computes it.
	// It is nil if the names are the same.
	Columns []string
}

// DatasetNamer is a reader or a writer that names what it reads or writes, for events of OpenLineage. It asks no
// server, and is called on a value that is never opened. It leaves out what it does not know, such as the tables of a query.
type DatasetNamer interface {
	Datasets() []Dataset
}
