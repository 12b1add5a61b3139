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
package hive
