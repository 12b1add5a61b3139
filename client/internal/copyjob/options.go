package copyjob

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Options describe a copy. They are the arguments and flags of weft copy, and errors name them as flags. All texts
// may have the variables of a job file.
type Options struct {
	// Source and Target are URLs, local paths, or names of connections with a path after them.
	Source, Target string
	// MoreSources are further paths of files. With Source they are one table, as the files of a pattern are.
	MoreSources []string
	// Name is the name of the job. By default it follows from the source's database and the target's plugin.
	Name string
	// Tables selects tables, and Exclude leaves some out. Both have names and patterns. The default is all tables.
	Tables, Exclude []string
	// Schemas has names and patterns of the source's schemas. The default is that of its URL.
	Schemas []string
	// As is the name of each target, in which {table} and {schema} stand for those of the source.
	As string
	// Merge copies all selected tables into one.
	Merge bool
	// Mode says what happens to rows in the target; default plugins.LoadEmpty. Key has the columns that identify a row there.
	Mode plugins.LoadMode
	Key  []string
	// With plugins.LoadSync, Deletes is apply, mark or keep, and DeletedColumn takes the marks. AllowMassDelete and
	// TakeOver are the flags of weft sync.
	Deletes, DeletedColumn    string
	AllowMassDelete, TakeOver bool
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool
	// KeepDays is the number of daily snapshots that stay. A sync removes its older ones. 0 keeps all.
	KeepDays int
	// By has the columns by which a sync reads only recent rows. LookBack and CompareEvery are the flags that go with it.
	By                     []string
	LookBack, CompareEvery string
	// AuditBudget is the percentage of the time in which the audit of a sync by log may read; 0 for the default.
	AuditBudget float64
	// History is copy, now or mergeable, if the changes in the log of the source become rows.
	History string
	// NewFiles reads only the files that the target has not got. All files of a folder are then one table.
	NewFiles bool
	// Current reads only the current rows of a mergeable history.
	Current bool
	// OnGap is compare or fail, if By has log. With History it is fail, restart or skip.
	OnGap string
	// Every is the interval at which the run repeats a sync or an incremental copy, such as 15m.
	Every string
	// Partition has the partition keys of a table or a folder.
	Partition []string
	// Format is that of written files. With says what created tables get beside key, NOT NULL and comments.
	Format string
	With   []string
	// SingleFile writes one Parquet file in place of a folder. Nested gives files and topics nested values.
	SingleFile, Nested bool
	// EscapeFormulas puts a quote before the texts of a CSV file that a spreadsheet would execute.
	EscapeFormulas bool
	// Types has those of created columns, each as COLUMN=TYPE or SOURCETYPE=TYPE.
	Types []string
	// Query is a SELECT whose result is the source table.
	Query string
	// Where is a condition on the rows.
	Where string
	// TableWhere has conditions for single tables, each as TABLE:CONDITION.
	TableWhere []string
	// Subset is TABLE or TABLE:CONDITION. Only these rows are copied, with their children and the parents that they need.
	// SubsetRows limits the rows of that table, and SubsetWhole names tables of which all rows are copied.
	Subset      string
	SubsetRows  int64
	SubsetWhole []string
	// SubsetChildren names tables of which each row is copied that refers to a copied row, also to one that is only a parent.
	SubsetChildren []string
	// Incremental is the column by which later copies find new rows. The first copy starts above After.
	// With many tables it may be a list of TABLE.COLUMN, with commas.
	Incremental, After string
	// Drop and Mask have columns, and Columns has NAME=EXPRESSION. With many tables, TABLE. before a name selects one.
	Drop, Mask, Columns []string
	// Keep has the only columns that are copied, as --columns. Rename has OLD=NEW. Both take TABLE. as Drop does.
	Keep, Rename []string
	// SnakeCase spells the names of tables and columns in snake_case.
	SnakeCase bool
	// MaskKey refers to a secret, with which Mask keeps unique values unique.
	MaskKey string
	// Pseudonyms is the version of the results of MaskKey and mask_unique. With 0 the job names none. Give a new job transform.NewestPseudonyms.
	Pseudonyms int
	// HMACKeys has the keys of hmac, each as NAME=REFERENCE.
	HMACKeys []string
	// Reader, Writer and Setting have further settings of the job, each as KEY=VALUE.
	Reader, Writer, Setting []string
	// Files has the settings of flags such as --delimiter and --sheet, by their keys. They describe the source. If that is no text
	// file, the delimiter, the encoding and the header describe the target.
	Files map[string]string
	// SkipExisting adds only the rows whose keys the target does not have. SchemaOnly copies no rows.
	SkipExisting, SchemaOnly bool
	// DataOnly lets a sync write only rows, into the tables that an application has created.
	DataOnly bool
	// Slots is the number of slots. By default it suits Backend.
	Slots   int
	Backend operation.Backend
	// Params are the values of variables, as far as they are known.
	Params map[string]string
}

// Job is the job of a copy. Pass Text to jobload.Load, or save it.
type Job struct {
	// Name is the job's name. Text is a native job file, with references in place of secrets.
	Name string
	Text []byte
	// Passwords are those that Text refers to by an environment variable.
	Passwords []connect.Password
	// HasPseudonyms says that the job calls mask_unique.
	HasPseudonyms bool
}

// FileName returns builtjob.CopyFile, or its counterpart for a sync.
func (o Options) FileName() string {
	if o.Mode == plugins.LoadSync {
		return builtjob.SyncFile
	}
	return builtjob.CopyFile
}

// connectionSettings begin the settings of a side that say how to reach its server.
var connectionSettings = []string{"username", "password", "tls", "ssh", "connectTimeOut"}

// Reversed returns the options of the sync by log from the target of a sync back into its source.
func (o Options) Reversed() Options {
	ofConnection := func(settings []string) []string {
		return slices.DeleteFunc(slices.Clone(settings), func(setting string) bool {
			return !slices.ContainsFunc(connectionSettings, func(key string) bool { return strings.HasPrefix(setting, key) })
		})
	}
	var with []string
	if !o.DataOnly {
		with = wholeParts(append(slices.Clone(o.With), "schema"))
	}
	return Options{Source: o.Target, Target: o.Source, Mode: plugins.LoadSync, By: []string{"log"}, With: with, DataOnly: o.DataOnly, Params: o.Params,
		Tables: o.Tables, Exclude: o.Exclude, Schemas: o.Schemas, Reader: ofConnection(o.Writer), Writer: ofConnection(o.Reader),
		Setting: slices.DeleteFunc(slices.Clone(o.Setting), func(setting string) bool {
			return !strings.HasPrefix(setting, "timezone=") && !strings.HasPrefix(setting, jobsetting.SessionZoneKey+"=")
		})}
}
