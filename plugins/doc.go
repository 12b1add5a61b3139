// Package plugins is the contract between weft's engine and its plugins. It defines the
// interfaces that a plugin implements, and the values that both exchange.
//
// # The way of a row
//
//	Reader.Read -> Batch -> Writer.Write -> Seal -> Manifest -> (journal) -> Committer
//
// The source is cut into splits once for each run (Splitter, Describer). For each split
// one attempt at a time opens a Reader and a Writer and moves batches between them. At
// a certain size or age, and at the end of the split, the engine seals a unit: the
// Writer makes all rows since the previous seal durable and describes them in a
// Manifest. A unit that the ApplicationMaster has accepted is never repeated. Rows that
// were not sealed leave no trace. When all splits are done, the Committer makes the
// output visible.
//
// # What a plugin guarantees
//
//   - Positions never go backwards. Reading from a position yields exactly the rows
//     after it.
//   - A unit is accepted as a whole or not at all.
//   - A row that is refused for its own content is reported as a dirty row, with the
//     values that the reader delivered. An infrastructure error is never reported as a
//     dirty row.
//   - After cancellation a call returns the context's error promptly.
//   - After an error other than *RowErrors the only legal call is Close.
//
// # What the engine guarantees
//
//   - Calls on one value never overlap.
//   - A Batch passed to Read is empty. A Batch passed to Write has the columns that the
//     Attempt names.
//   - Close is always called. This may be at any time, twice, or without Open.
//
// Package plugintest has one named test for each sentence of the contract. Every plugin
// must pass it.
//
// # Optional interfaces
//
// A reader is usually a [Describer], a [Splitter] and a [SourceDescriber]. A writer is a [TargetDescriber], and usually
// a [Mapper] and a [Committer]. Both should be a [Checker]. The engine finds optional interfaces with [As], also through
// wrappers. docs/internals/plugin-guide.md lists those of this package, and has a complete reader and writer. A writer
// that can sync is a [SyncTarget]. Package cdc has the contract of a log. That of a catalogue is internal, so other modules cannot use it.
//
// The files row_*.go have the batches and their columns, and convert_*.go the conversion of values.
// The other files are the contract. This package imports the standard library only.
package plugins
