package sqlschema

import (
	"context"
	"errors"
)

// ErrUntried is the outcome of a change that has taken too long for a dry run, or whose table is in use.
var ErrUntried = errors.New("the trial has not ended in time")

// RecordTable lists the objects that weft has made in a target. It is the only table that the copy of objects keeps.
const RecordTable = "_weft_objects"

// ScratchName is the name of the objects on which a dry run tries a statement.
const ScratchName = "_weft_rehearsal"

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
	// WithRows asks for the rows of extensions. No mask applies to them.
	WithRows bool
	// IsForDigests says that the list is compared only with earlier lists of the same side, and only for its tables. It may
	// then lack other objects and partitions. Its definitions must be as the server spells them.
	IsForDigests bool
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
	// Find returns the object that has an address of the server, or whose part has it. It serves System.Dump.
	Find func(address string) ID
	// Advise returns the statements that an administrator of this target can run for a missing object. lacked has its
	// missing needs. hasFailed says that the target has refused the object itself.
	Advise func(want Object, lacked []ID, hasFailed bool) []string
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
	// RefreshesSQL is the query for the statements that fill the materialized views of a schema again, in their order. Its
	// argument is the schema, or "" for the current one. It is empty if the system has no such views.
	RefreshesSQL string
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
	// TrialOf returns what a dry run executes in place of the statements for an object; nothing if they cannot be tried.
	// undo removes its scratch objects, and may run when there are none.
	TrialOf func(o Object, statements []string) (trial, undo []string)
	// Try is set with IsTransactional. It runs some changes in one transaction, which it rolls back. It returns the error
	// of each change.
	Try func(ctx context.Context, c Conn, changes [][]string) ([]error, error)
	// Dump returns what the server's own tool prints for each of some databases. The source is the first.
	Dump func(ctx context.Context, requests ...DumpRequest) ([][]Entry, error)
	// IsLineOf reports whether a line of an entry may come from a part or a setting of its object.
	IsLineOf func(part Object, e Entry, line string) bool
	// CopyLargeObjects is nil if the system has none.
	CopyLargeObjects func(ctx context.Context, source, target Query, r LargeObjectRequest) (LargeObjects, error)
	// Sequences serves a move between systems, which copies no objects.
	Sequences Sequences
	// Accounts serves a cut-over, also between systems.
	Accounts Accounts
	// Access serves the dry run of a cut-over, also between systems.
	Access Access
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
	// SchemaSession returns the session of QuerySchema.
	SchemaSession(ctx context.Context) (Conn, error)
	// TrySchema calls System.Try.
	TrySchema(ctx context.Context, changes [][]string) ([]error, error)
	// LoadObjectRecords returns the texts in the RecordTable of a schema, by their keys. That table may be missing.
	LoadObjectRecords(ctx context.Context, schema string) (map[string]string, error)
	// StoreObjectRecords writes some records in one transaction. An empty text removes one.
	StoreObjectRecords(ctx context.Context, schema string, records map[string]string) error
	// DropObjectRecords drops the RecordTable of a schema, if there is one.
	DropObjectRecords(ctx context.Context, schema string) error
}
