// Package hive reads and writes Hive tables. It asks the metastore where and how a table is stored,
// and reads and writes the files itself. Where files cannot give the rows, the reader lets
// HiveServer2 export them (readvia.go, export.go).
//
// What the metastore says is stored in the plan: in the splits of the reader, and in the
// definition of the writer. Containers therefore move rows without the metastore.
//
// The writer seals its files in a hidden folder inside the table. Its commit has five steps, each
// of which can be repeated:
//
//	gather    move the files of each new or overwritten partition into one hidden folder
//	uncount   compare the table with the plan, and remove the row counts that will be wrong
//	publish   rename folders and files into their places
//	register  add the new partitions and set the statistics
//	clean     remove the hidden folder, except for replaced files that could not be moved out
//
// The files of a transactional table go into a staging folder, from which HiveServer2 inserts the rows (acidinsert.go).
//
// With "commit": "switch", gather fills a new folder for each partition. One change of the locations
// in the metastore then takes the place of uncount, publish and register.
//
// Without switch, publish comes before register. So if an overwritten partition had an older format than its table, a query
// between these steps may read the new files in the old format.
//
// # Reasons
//
// After a change of a type, weft rewrites the old files and does not leave it to the readers to convert them. Engines
// differ in that conversion: some fail, and some shift times. These are files that the run does not overwrite, so weft
// reads each copy back before it replaces anything.
//
// A sync by log needs no join. The changed rows are one split, and the previous rows are further splits from which each
// slot drops the changed keys. So no row is sorted or moved between slots.
//
// Each run into a transactional table has a checkpoint table of its own. A shared one would need grants between users, and
// runs would wait for each other's locks. Dropping the staging table would not stop an earlier statement, because Hive
// takes no lock on an external table. A temporary table of Hive 3 has no partitions, so the staged files hold the dynamic
// keys. A table that is not transactional cannot take this way, because its rows would be visible before the checkpoint is
// committed.
//
// Such a run without rows uses TRUNCATE, because in Hive 3.1 an INSERT OVERWRITE without rows can keep the old rows.
package hive
