package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/pseudonyms"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// CopyFile is the file name of a copy's job in diagnostics.
const CopyFile = builtjob.CopyFile

// CopyOptions describe a copy. They are the arguments and flags of weft copy, and errors name them as flags. All texts
// may have the variables of a job file.
type CopyOptions struct {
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
	// Pseudonyms is the version of the results of MaskKey and mask_unique. With 0 the job names none. Give a new job [NewestPseudonyms].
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
	Backend Backend
	// Params are the values of variables, as far as they are known.
	Params map[string]string
}

// Copy is the job of a copy. Pass Text to [Client.Load], or save it.
type Copy struct {
	// Name is the job's name. Text is a native job file, with references in place of secrets.
	Name string
	Text []byte
	// Passwords are those that Text refers to by an environment variable.
	Passwords []Password
	// HasPseudonyms says that the job calls mask_unique.
	HasPseudonyms bool
}

// FileName returns CopyFile, or its counterpart for a sync.
func (o CopyOptions) FileName() string { return o.internal().FileName() }

// BuildCopy returns the job that copies a source to a target. It changes nothing. If a password is missing and the server
// may not need one, it tries to log in without it.
func (c *Client) BuildCopy(ctx context.Context, o CopyOptions) (*Copy, error) {
	result, err := copyjob.Build(ctx, c.env, o.internal())
	return convertPointer(result, publicCopy), exported(err)
}

// ErrManyIntoOne is wrapped by the error of a copy whose target is one table or file, while its source has many tables.
var ErrManyIntoOne = copyjob.ErrManyIntoOne

// NewestPseudonyms is the version of the results of mask_unique that a new job should have.
const NewestPseudonyms = transform.NewestPseudonyms

// PseudonymsOfCommand returns the version that a local run of a copy would take. name is [Copy.Name], and argument is
// [LoadOptions.Argument].
func (c *Client) PseudonymsOfCommand(ctx context.Context, name, argument string) (version int, err error) {
	version, err = pseudonyms.OfCommand(ctx, c.env, name, argument)
	return version, exported(err)
}

// Reversed returns the options of the sync by log from the target of a sync back into its source.
func (o CopyOptions) Reversed() CopyOptions { return publicCopyOptions(o.internal().Reversed()) }

// BuildReversed is [Client.BuildCopy] for the result of [CopyOptions.Reversed], as the job of CutoverOptions.Reverse. Each
// database keeps the variable from which the cut-over reads its password.
func (c *Client) BuildReversed(ctx context.Context, reversed CopyOptions) (*Copy, error) {
	result, err := copyjob.BuildReversed(ctx, c.env, reversed.internal())
	return convertPointer(result, publicCopy), exported(err)
}

func (o CopyOptions) internal() copyjob.Options {
	return copyjob.Options{Source: o.Source, Target: o.Target, MoreSources: o.MoreSources, Name: o.Name,
		Tables: o.Tables, Exclude: o.Exclude, Schemas: o.Schemas, As: o.As, Merge: o.Merge, Mode: o.Mode, Key: o.Key,
		Deletes: o.Deletes, DeletedColumn: o.DeletedColumn, AllowMassDelete: o.AllowMassDelete, TakeOver: o.TakeOver,
		ReplaceOldDay: o.ReplaceOldDay, KeepDays: o.KeepDays, By: o.By, LookBack: o.LookBack, CompareEvery: o.CompareEvery,
		AuditBudget: o.AuditBudget, History: o.History, NewFiles: o.NewFiles, Current: o.Current, OnGap: o.OnGap,
		Every: o.Every, Partition: o.Partition, Format: o.Format, With: o.With, SingleFile: o.SingleFile, Nested: o.Nested,
		EscapeFormulas: o.EscapeFormulas, Types: o.Types, Query: o.Query, Where: o.Where, TableWhere: o.TableWhere,
		Subset: o.Subset, SubsetRows: o.SubsetRows, SubsetWhole: o.SubsetWhole, SubsetChildren: o.SubsetChildren,
		Incremental: o.Incremental, After: o.After, Drop: o.Drop, Mask: o.Mask, Columns: o.Columns, Keep: o.Keep,
		Rename: o.Rename, SnakeCase: o.SnakeCase, MaskKey: o.MaskKey, Pseudonyms: o.Pseudonyms, HMACKeys: o.HMACKeys,
		Reader: o.Reader, Writer: o.Writer, Setting: o.Setting, Files: o.Files, SkipExisting: o.SkipExisting,
		SchemaOnly: o.SchemaOnly, DataOnly: o.DataOnly, Slots: o.Slots, Backend: operation.Backend(o.Backend),
		Params: o.Params}
}

func publicCopyOptions(v copyjob.Options) CopyOptions {
	return CopyOptions{Source: v.Source, Target: v.Target, MoreSources: v.MoreSources, Name: v.Name, Tables: v.Tables,
		Exclude: v.Exclude, Schemas: v.Schemas, As: v.As, Merge: v.Merge, Mode: v.Mode, Key: v.Key, Deletes: v.Deletes,
		DeletedColumn: v.DeletedColumn, AllowMassDelete: v.AllowMassDelete, TakeOver: v.TakeOver,
		ReplaceOldDay: v.ReplaceOldDay, KeepDays: v.KeepDays, By: v.By, LookBack: v.LookBack, CompareEvery: v.CompareEvery,
		AuditBudget: v.AuditBudget, History: v.History, NewFiles: v.NewFiles, Current: v.Current, OnGap: v.OnGap,
		Every: v.Every, Partition: v.Partition, Format: v.Format, With: v.With, SingleFile: v.SingleFile, Nested: v.Nested,
		EscapeFormulas: v.EscapeFormulas, Types: v.Types, Query: v.Query, Where: v.Where, TableWhere: v.TableWhere,
		Subset: v.Subset, SubsetRows: v.SubsetRows, SubsetWhole: v.SubsetWhole, SubsetChildren: v.SubsetChildren,
		Incremental: v.Incremental, After: v.After, Drop: v.Drop, Mask: v.Mask, Columns: v.Columns, Keep: v.Keep,
		Rename: v.Rename, SnakeCase: v.SnakeCase, MaskKey: v.MaskKey, Pseudonyms: v.Pseudonyms, HMACKeys: v.HMACKeys,
		Reader: v.Reader, Writer: v.Writer, Setting: v.Setting, Files: v.Files, SkipExisting: v.SkipExisting,
		SchemaOnly: v.SchemaOnly, DataOnly: v.DataOnly, Slots: v.Slots, Backend: Backend(v.Backend), Params: v.Params}
}

func publicCopy(v copyjob.Job) Copy {
	return Copy{Name: v.Name, Text: v.Text, Passwords: convertAll(v.Passwords, publicPassword),
		HasPseudonyms: v.HasPseudonyms}
}
