// Package dirtytable writes the dirty rows of a run into a Hive table, and into the
// four-column files of FlinkX.
//
// Containers write one file of dirty rows for each unit into the run folder
// (internal/run/dirty). At the end of every run, also of a failed one, this package
// converts the files of the accepted units:
//
//	<location>/dt=2026-03-01/job=orders/<run>@000012-000003-g000001-a02   the table's partition
//	<path>/<run>@000012-000003-g000001-a02                                FlinkX's setting.dirty
//	<location>/.weft-<run>/...                                            temporary files
//
// Then it creates the table and the partition in the metastore, without HiveServer2.
//
// Guarantees:
//   - A file appears complete, by one rename or one upload. Its name depends only on run
//     and accepted unit, so a repetition finds what is done and adds what is missing.
//   - All rows of a run are in one partition. Its day is the one on which the run
//     began.
//   - Files of this run without an accepted unit are removed; they exist after a start
//     from scratch. Files of other runs are never touched.
//   - Secrets are masked, and long values are cut.
//
// The table is text with escapes, read by LazySimpleSerDe: see
// docs/internals/decisions.md.
//
//	place, err := dirtytable.Run(ctx, dirtytable.Options{...})
package dirtytable
