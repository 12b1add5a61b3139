// Package sqlschema describes the objects of a database beside its tables, such as types, views, routines and triggers.
// A plugin lists them with the same queries in the source and in the target. Package internal/migrate/schemacopy compares the two
// lists, and changes the target.
package sqlschema

// ID identifies an object in a database.
type ID struct {
	// Kind is a noun in the singular, such as "view".
	Kind string `json:"kind"`
	// Name is unique within the kind, and people read it. It has the name that the schema has in the target.
	Name string `json:"name"`
}

// String returns the kind and the name.
func (id ID) String() string { return id.Kind + " " + id.Name }

// The kinds that a comparison must recognize. A plugin names all others itself.
const (
	KindSchema = "schema"
	KindTable  = "table"
	KindColumn = "column"
	// KindCheck is a check of MySQL. Its servers differ in the names that they give and allow.
	KindCheck = "check"
	// KindLargeObjects stands for all large objects of PostgreSQL.
	KindLargeObjects = "large objects"
	// KindLocale is the encoding and the locale of a database of PostgreSQL.
	KindLocale = "locale"
)

// AllNames takes the place of the name in an object that stands for all of its kind, because the account cannot list them.
const AllNames = "*"

// Stage says when an object is created. An object also waits for all that it needs.
type Stage int

// The stages, in their order.
const (
	// BeforeRows precedes the plans of the tables, which may need the object.
	BeforeRows Stage = iota
	// AfterRows follows the rows, the indexes and the foreign keys of all tables.
	AfterRows
	// AtCutover is for objects that would act on the replicated rows, such as triggers.
	AtCutover
)

// Role says how weft treats an object.
type Role int

// The roles of objects.
const (
	// Standalone objects are created, replaced and dropped. weft changes only those that it has made.
	Standalone Role = iota
	// Setting is a property of the object in Of, such as a comment or an owner. Create sets it, whatever it was before.
	// Drop resets it. weft sets it in the user's objects too.
	Setting
	// TablePart is a table, a column, an index or a constraint. The run of the table makes it. It is listed because
	// other objects need it, or because it needs them.
	TablePart
	// Action is no state that can be compared. Each cut-over runs its Create, such as the refresh of a materialized view.
	Action
	// Prerequisite is only needed by other objects, as a role is. weft neither creates it nor names it as missing.
	Prerequisite
	// Leftover is an object that SetAside has renamed. weft drops it as soon as nothing needs it.
	Leftover
)

// SetAsidePrefix begins the name that an object gets from SetAside.
const SetAsidePrefix = "_weft_old_"

// Object is one entry of a catalog. All its names and statements are valid in the target.
type Object struct {
	ID
	Role Role
	Due  Stage
	// Schema is the name of its schema in the target, without quotes. It is empty for an object of the whole database.
	// An object of KindSchema has its own name here.
	Schema string
	// Table is the name of an object of KindTable, without schema and quotes. A row of an extension has that of its table.
	Table string
	// Label tells the settings apart that have one kind, as UNLOGGED and STORAGE do.
	Label string
	// Definition is equal on both sides if the objects are equal. A server may respell a definition: weft remembers what
	// the target has made of it.
	Definition string
	// Of is the object that it is a part of, such as the table of a trigger; the zero value if there is none. It needs
	// that object. It is left out if the job does not copy that table.
	Of ID
	// Needs are the other objects that must exist before it. The list may lack some: a failed Create is tried again.
	Needs []ID

	// Create and Drop have its statements. Drop must not cascade.
	Create, Drop []string
	// SetAside renames it, so that a new one can take its name while a table still uses it. It is optional.
	SetAside []string
	// HoldsData says that only --prune drops it after the source has lost it.
	HoldsData bool
	// ActsOnRows says that it changes or refuses rows. An object that is due at the cut-over need not set it.
	ActsOnRows bool
	// IgnoresRows says that it does neither, although it is due at the cut-over.
	IgnoresRows bool
	// ChangesType says that this setting gives its column another type. What needs the column is then created again.
	ChangesType bool
	// OnlyIn is the one Listing.Product in which the object means something, or empty.
	OnlyIn string
	// IsDisabled is the status of an event, which its Definition leaves out.
	IsDisabled bool
	// Position orders the columns of a table.
	Position int
	// Refusal says why weft cannot copy it. It is then named as missing, unless the target has the same Definition.
	Refusal string
	// Grant is the statement that lifts the Refusal, if an administrator runs it in the source.
	Grant string
	// NeedsDump says that only System.Dump has its definition. It has a Refusal until then.
	NeedsDump bool

	// Detail is for System.Alter. So is Memo, which weft stores in the target until the source changes the object.
	Detail, Memo string
}

// Alteration changes an object in place.
type Alteration struct {
	// Statements is empty if that is not possible. weft then drops the object and creates it again.
	Statements []string
	// OnlyWidens says that the object loses nothing, as with a new member of an enum. weft does that to the user's
	// objects too.
	OnlyWidens bool
}
