// Package cdc is the contract of a source for change data capture (CDC). A reader that implements [Source] can be synced
// with --by log, also by a follower.
//
// A plugin writes three things:
//
//   - [Source] names the table of a reader, and opens its log.
//   - [Log] reads whole transactions from a [Position], and passes their changes to a [Sink].
//   - [Decoder] turns the image of a changed row into the row that the reader would deliver.
//
// weft stores the positions, applies the changes, and compares a table whenever the log cannot tell what has happened to it.
//
// Package cdctest checks a log against this contract. docs/internals/plugin-guide.md has a complete example.
package cdc
