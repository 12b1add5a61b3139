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
// A new plugin usually needs five: [Describer], [Splitter], [Checker], [Mapper] and [Committer].
// The engine finds optional interfaces with [As], also through wrappers. Each answers one question:
//
//   - What is there? [Describer], [Inferrer], [Splitter], [Mapper], [Checker], [Explainer], [Exporter].
//   - How is a target created? [Definer], [TableCreator], [TableLinker].
//   - How does the output become visible? [Committer], [GuaranteeReporter], [CommitChecker],
//     [NotebookUser], [TargetRecorder], [SettingsRestorer], [Cleaner].
//   - Is the output complete? [Rereader], [RunRereader], [Auditor].
//   - What would a second run do? [RerunChecker], [IrreversibleWriter], [RunTracker],
//     [SelectionComparer], [Remover].
//   - Which rows are new? [IncrementalReader], [IncrementComparer], [ConditionWidener],
//     [RangeReader], [TargetNamer].
//   - Does the job harm its own source? [FileReader], [FileWriter], [StoreReader], [StoreDeleter].
//   - Can the job run on a cluster, and as of one moment? [LocalFileNamer], [Snapshotter], [SnapshotHeir].
//   - Can idle slots take over a part of a split? [Divider], [OrderKeeper].
//   - How are batches and units paced? [Pauser], [BulkWriter], [UnitSizer].
//   - Where does a dirty row come from? [KeyNamer], [SourceNamer].
//   - What must a transform know? [TableNamer], [FileNamer], [BoundNamer].
//   - Which defaults do the settings have? [DialectConfig], [OlderConfig].
//
// The files row_*.go have the batches and their columns, and convert_*.go the conversion of values.
// The other files are the contract. This package imports the standard library only.
//
// # Example
//
// A reader of three numbers that can resume after each of them:
//
//	type threeReader struct{ next, end int64 }
//
//	func (r *threeReader) Open(_ context.Context, _ plugins.Split, from plugins.Position) error {
//		r.next, r.end = 1, 4
//		if from != "" {
//			last, err := strconv.ParseInt(string(from), 10, 64)
//			r.next = last + 1
//			return err
//		}
//		return nil
//	}
//
//	func (r *threeReader) Read(_ context.Context, b *plugins.Batch) error {
//		if r.next == r.end {
//			return io.EOF
//		}
//		for ; r.next < r.end && !b.Full(); r.next++ {
//			b.Columns[0].AppendInt(r.next)
//			b.EndRow(8)
//			b.Position = plugins.Position(strconv.FormatInt(r.next, 10))
//		}
//		return nil
//	}
//
//	func (r *threeReader) Close() error { return nil }
package plugins
