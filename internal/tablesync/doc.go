// Package tablesync has the rules of a sync, for all targets. A plugins.SyncTarget stores rows and one record. This
// package owns the content of that record, and decides from it:
//
//	plan     Planner   may this source change these rows? Is the stored position valid?
//	prepare  Run       claims the target, and takes the position away
//	slots    Writer    notes the keys of all rows, and a sample of them
//	commit   Run       finds the deleted rows, and refuses to delete too many
//	finish   Run       stores the next position
//
// Only the target is ever asked for a key. So the source may be anything, its keys may be computed, and the two sides
// need not agree on an order.
//
// A target that replaces all rows may follow a log too, by writing its unchanged rows again; see renewal.go.
// Partitions, folders and files with a date in their names are a series of days; see series.go.
// So are the days in the rows of one table; see part.go.
// The stream of a sync by log keeps its place in a StreamCursor. This package also applies its changes to keyed stores.
//
// A record has a version. parseRecord lets package upgrade convert an older one, and refuses a newer one. The conversion
// alone writes nothing: the record gets today's form with its next change.
//
// A copy passes through here too, because it leaves a record by which a later sync accepts its rows.
//
// # Reasons
//
// A new source is judged by a sample of hashed rows in the record, because files and Hive cannot look a row up, and each
// target spells values in its own way. A shared ancestor of two servers is no proof, because a shard or a staging server
// is often a clone. Only a running replication counts.
//
// A copy keeps its record in the run folder if it has not created its target. A hidden file beside an export would reach
// the receiver of that export.
//
// Checksums of key ranges are taken before the run claims its target, because the plan needs their result. So a table with
// another unfinished run, or with the position of a follower, is read whole.
//
// The position of a sync by log may pass a dirty row, if the record keeps its key. A later run looks that key up in the
// source, so it needs no old log.
//
// A comparison reads rows that are newer than its position. If a failover lost them, no later change would remove them. So
// a run takes the end of the log once more when it has succeeded, and a new primary must have that too.
package tablesync
