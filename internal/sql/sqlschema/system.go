package sqlschema

import "context"

// RecordTable lists the objects that weft has made in a target. It is the only table that the copy of objects keeps.
const RecordTable = "_weft_objects"

// Query returns all rows of a query as texts; a nil is NULL.
type Query = func(ctx context.Context, query string, args ...any) ([][]*string, error)

// Conn is a session of the target.
type Conn interface {
	Exec(ctx context.Context, statement string, args ...any) (rows int64, err error)
	Query(ctx context.Context, query string, args ...any) ([][]*string, error)
}

// Request says what to list.
type Request struct {
	// Schemas has the schemas of the job on this side, each with its name in the target. In the target both are equal,
	// and a schema may not exist yet. A list may have the objects of other schemas too.
	Schemas map[string]string
	// WithGrants asks for owners and privileges, and WithActions for the objects with the role Action.
	WithGrants, WithActions bool
}

// Listing is the catalog of one side. It leaves out weft's own tables and what belongs to them.
type Listing struct {
	// Objects are created in this order, as far as their needs allow it.
	Objects []Object
	// Origin tells this database from other sources of the same target, and survives a failover. A run drops only
	// objects that have come from its own source.
	Origin string
	// Product tells the servers of one system apart, as MySQL and MariaDB.
	Product string
	// Home is the schema that has the RecordTable of the whole target. If it is empty, each schema has its own.
	Home string
}

// System has the parts of a schema copy that differ between databases. Each plugin has one value, without state.
type System struct {
	// List reads a catalog with a few queries, however many objects it has. It changes nothing.
	List func(ctx context.Context, query Query, r Request) (*Listing, error)
	// Version returns a text that changes whenever the result of List does. It is much cheaper than List. Without it,
	// each round of a follower lists both sides.
	Version func(ctx context.Context, query Query, r Request) (string, error)
	// CurrentSchemaSQL is the query for the schema of the tables that are named without one.
	CurrentSchemaSQL string
	// KeepsSchemaNames says that List cannot give objects another schema. Request.Schemas then has no renamed one.
	KeepsSchemaNames bool
	// IsRespelled reports whether the target's object is the source's, although its definition is another text. It is
	// optional, and serves the objects that the user has restored from a dump.
	IsRespelled func(have, want Object) bool
	// IDOf returns the ID of a trigger or an event. It is set only if the catalog does not show all that a sync has
	// suspended.
	IDOf func(kind, schema, name string) ID
	// Alter returns what makes the target's object equal to the source's in place. memo is the Memo that the source's
	// object had when weft last made it; "" if that is unknown. Alter is optional.
	Alter func(have, want Object, memo string) Alteration
	// IsTransactional says that Run changes nothing if a statement fails. It may then get those of several objects.
	IsTransactional bool
	// Run executes the statements of one change, in one transaction if the server can. It leaves the session as it was.
	Run func(ctx context.Context, c Conn, statements []string) error
	// Sequences serves a move between systems, which copies no objects.
	Sequences Sequences
}

// Database is a reader or a writer whose objects can be listed.
type Database interface {
	// SchemaSystem returns nil if the plugin copies no objects. Both sides are one system if the pointers are equal.
	SchemaSystem() *System
	// QuerySchema is the Query for the functions of the System. Its errors are classified.
	QuerySchema(ctx context.Context, query string, args ...any) ([][]*string, error)
}

// Target is a writer whose objects can be changed.
type Target interface {
	Database
	// CopiesSchema reports whether the settings ask for the objects, and for their owners and privileges.
	CopiesSchema() (objects, grants bool)
	// ChangeSchema calls System.Run.
	ChangeSchema(ctx context.Context, statements []string) error
	// LoadObjectRecords returns the texts in the RecordTable of a schema, by their keys. That table may be missing.
	LoadObjectRecords(ctx context.Context, schema string) (map[string]string, error)
	// StoreObjectRecords writes some records in one transaction. An empty text removes one.
	StoreObjectRecords(ctx context.Context, schema string, records map[string]string) error
	// DropObjectRecords drops the RecordTable of a schema, if there is one.
	DropObjectRecords(ctx context.Context, schema string) error
}
