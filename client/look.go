package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/look"
	"github.com/weft-hadoop/weft/plugins"
)

// LookOptions are the arguments and flags of weft ls, weft describe and weft head. They mean what they do in CopyOptions.
type LookOptions struct {
	Source, Query, Where string
	Reader, Keep, Rename []string
	Params, Files        map[string]string
}

// Look reads a source without a run. Its methods change nothing, and each takes at most timeout.call.
type Look struct {
	// Passwords are those that the source needs. Secrets has the values of those that the environment lacks, by their
	// variables.
	Passwords []Password
	Secrets   map[string]string

	look *look.Look
}

// Look prepares a look at a source. If a password is missing and the server may not need one, it tries to log in without it.
func (c *Client) Look(ctx context.Context, o LookOptions) (*Look, error) {
	result, err := look.New(ctx, c.env, look.Options(o))
	return publicLook(result), exported(err)
}

// Description has the columns of a table. Those of a text file have the types that weft infers.
type Description struct {
	// Columns describes each column of the table or the file.
	Columns []plugins.Column `json:"columns"`
	// Key is the primary key. Comments has those of the columns, by their names.
	Key      []string          `json:"key,omitempty"`
	Comments map[string]string `json:"comments,omitempty"`
	// Remarks say what the reader has inferred, and where it has doubts.
	Remarks []Remark `json:"remarks"`
	// LoadFlags are the flags with which weft copy reads a file in the same way. They include the guesses that Remarks name.
	LoadFlags []string `json:"load_flags,omitempty"`
}

// Describe returns the columns of a table, a query, a file, or the files of a folder.
func (l *Look) Describe(ctx context.Context) (*Description, error) {
	d, err := l.internal().Describe(ctx)
	return convertPointer(d, publicDescription), exported(err)
}

// Head has the first rows of a table.
type Head struct {
	// Columns describes the values of each row, in their order.
	Columns []plugins.Column `json:"columns"`
	// Rows has the values as texts. A nil value is NULL.
	Rows [][]*string `json:"rows"`
	// Dirty says for each row that cannot be read why that is so. These rows count, but are not in Rows.
	Dirty []string `json:"dirty,omitempty"`
	// Remarks are those of a Description.
	Remarks []Remark `json:"remarks"`
	// LoadFlags are the flags with which weft copy reads a file in the same way. They include the guesses that Remarks name.
	LoadFlags []string `json:"load_flags,omitempty"`
}

// Head returns up to 10,000 first rows. It stops earlier, with a remark, when they have 64 MiB.
func (l *Look) Head(ctx context.Context, rows int) (*Head, error) {
	result, err := l.internal().Head(ctx, rows)
	return convertPointer(result, publicHead), exported(err)
}

// IsFile reports whether the source is files whose format weft finds out.
func (l *Look) IsFile() bool { return l.look.IsFile() }

// Entry is one thing in a database, a folder or a workbook.
type Entry struct {
	// Name is that of a file with its extension.
	Name string `json:"name"`
	// Kind is table, view, schema, file, folder or sheet. Some systems have further kinds, such as partition.
	Kind string `json:"kind"`
	// Rows is an estimate, and so is Bytes for a table. They are -1 if unknown.
	Rows  int64 `json:"rows"`
	Bytes int64 `json:"bytes"`
}

// List returns the tables and schemas of a database, the files and folders of a folder or a pattern, or the sheets of a workbook.
// It leaves out hidden files and weft's own tables, as a copy does.
func (l *Look) List(ctx context.Context) ([]Entry, error) {
	result, err := l.internal().List(ctx)
	return convertAll(result, publicEntry), exported(err)
}

func publicDescription(v look.Description) Description {
	return Description{Columns: v.Columns, Key: v.Key, Comments: v.Comments,
		Remarks: convertAll(v.Remarks, publicRemark), LoadFlags: v.LoadFlags}
}

func publicHead(v look.Head) Head {
	return Head{Columns: v.Columns, Rows: v.Rows, Dirty: v.Dirty, Remarks: convertAll(v.Remarks, publicRemark),
		LoadFlags: v.LoadFlags}
}

func publicEntry(v look.Entry) Entry { return Entry(v) }

func publicLook(l *look.Look) *Look {
	if l == nil {
		return nil
	}
	return &Look{Passwords: convertAll(l.Passwords, publicPassword), look: l}
}

// internal returns the look with the Secrets that the caller has set.
func (l *Look) internal() *look.Look {
	l.look.Secrets = l.Secrets
	return l.look
}
