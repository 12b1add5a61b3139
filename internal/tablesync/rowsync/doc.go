// Package rowsync has what the writers of a sync share: their settings, the form of keys, and the comparison of a batch
// with rows of the target, and the order of dated targets. Keys and values are compared in weft, after their conversion to the types of the target.
//
// It has no rules. Those are in internal/tablesync.
package rowsync
