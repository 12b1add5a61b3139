// Package sqlcatalog has the types in which a plugin tells what the catalog of its database says. It does no I/O.
//
// Each plugin has one reader of foreign keys, in its file foreignkeys.go. A KeyScope says which keys the caller wants, and
// which of their details. All other views of these keys are derived in Go:
//
//	keys, err := readForeignKeys(ctx, query, sqlcatalog.KeysTo(table, sqlcatalog.WithActions))
//
// Each plugin also has one reader of the columns and one of the indexes of a table, in its file catalog.go. Their results
// embed Column and Index. The descriptions of a table for readers, writers, definitions and DDL are derived from them.
//
// A run with thousands of tables calls the readers for each of them. So a reader sends one query, and leaves out the joins
// for details that nobody has asked for.
package sqlcatalog

import "context"

// Query returns all rows of a query as texts; a nil is NULL.
type Query = func(ctx context.Context, query string, args ...any) ([][]*string, error)
