package plugins

import (
	"slices"
	"strings"
)

// URLs says what the URLs of a plugin mean. With it the plugin works with `weft copy` and named connections.
type URLs struct {
	// Schemes are in lower case and have no colon at the end: "mysql", "jdbc:mysql". A local path has "file".
	Schemes []string
	// Example is a URL of a table, for hints.
	Example string
	// ServerKeys are the settings that decide which server gets the login, and how it is recognised. A job that
	// uses a named connection cannot set them or their aliases.
	ServerKeys []string
	// Locate turns a URL into settings. It connects to nothing. The URL has no password.
	Locate func(URLRequest) (Address, error)
}

// URLRequest is a URL with what the user wants of it.
type URLRequest struct {
	URL string
	// Path names something inside URL, such as a table of its database. It is usually empty.
	Path string
	// Writes asks for the settings of a writer.
	Writes bool
	// Table is set if a writer's URL must name a table. If URL and Path name only a database or a folder, the table
	// in it has this name. The name may have {table} and {schema}.
	Table string
	// Format is the format of written files, such as "parquet"; empty for the default.
	Format string
	// SingleFile makes a name that ends with .parquet that of a file, and not of a folder. Nested gives JSON Lines nested
	// values. Other targets ignore them.
	SingleFile, Nested bool
	// User logs in if the system needs a user and the URL names none.
	User string
}

// Settings are settings of a reader or a writer, by their keys.
type Settings map[string]any

// Address is what a URL names.
type Address struct {
	// Plugin is set if the settings are those of another plugin.
	Plugin string
	// Settings reach the server and name the table, if there is one.
	Settings Settings
	// Database names the database or folder for people. It becomes part of the name of a job.
	Database string
	// Table is the name of the table, index or file that URL and Path name; empty if they name a place with many.
	Table string
	// IsFolder says that the place may also be read as one table, or written as one.
	IsFolder bool
	// Schema is what TableSource.List needs to list that place.
	Schema string
	// Login names the account that needs the setting "password", such as etl@db1; empty if there is none.
	// MayLackPassword says that the server may accept it without one.
	Login           string
	MayLackPassword bool
	// Servers are those of an SQL database, as host:port.
	Servers []string

	// The following are for writers.

	// Format is the format of the files. It is empty if the system has no choice.
	Format string
	// TakesDocuments says that a row of the columns _id and _document becomes that document.
	TakesDocuments bool
	// Modes has the further settings of each mode that the writer supports.
	Modes map[LoadMode]Settings
	// Key returns the settings by which these columns identify a row; nil if there are none.
	Key func(columns []string) Settings
}

// LoadMode says what a copy does with the rows that its target has.
type LoadMode string

// The modes.
const (
	// LoadEmpty needs a target without rows. The writer needs TargetInfo.FindRows.
	LoadEmpty LoadMode = "empty"
	// LoadAppend keeps the rows.
	LoadAppend LoadMode = "append"
	// LoadReplace removes all rows.
	LoadReplace LoadMode = "replace"
	// LoadUpsert changes the rows that have the key of a new row.
	LoadUpsert LoadMode = "upsert"
	// LoadSync inserts, updates and deletes, until the target has the rows of the source.
	LoadSync LoadMode = "sync"
)

// ForScheme returns the plugin whose URLs have a scheme.
func (r *Registry) ForScheme(scheme string) (Plugin, bool) {
	for _, p := range r.plugins {
		if p.URLs != nil && slices.Contains(p.URLs.Schemes, strings.ToLower(scheme)) {
			return p, true
		}
	}
	return Plugin{}, false
}
