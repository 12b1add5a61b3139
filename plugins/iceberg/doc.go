// Package iceberg reads and writes tables of Apache Iceberg, in a REST, Hive or Hadoop catalogue.
//
// The reader pins one snapshot, and turns all kinds of deletes into the numbers of deleted rows. Slots of the writer put
// Parquet files into a folder of the run, where no query looks. The master lists the accepted ones in one snapshot,
// whose id follows from the run. So a commit can be repeated, and is exactly-once.
//
// A sync compares the files of the run with those of the table. It commits only the rows that differ, with position deletes.
//
// # Reasons
//
// Iceberg cannot look a row up, so a slot of a sync compares a whole unit with the old files. Units follow the order of
// the key, so each meets the bounds of few files. The slot leaves bitmaps of the old rows that it has found, and the
// master deletes the others.
//
// Iceberg refuses a compaction whose files have got position deletes, and lets it pass after equality deletes. But
// PyIceberg cannot read those, and weft cannot see that a compaction runs. So the table asks for them with a property. A
// sync that only deletes also adds an empty data file, because Spark would otherwise drop its deletes.
package iceberg
