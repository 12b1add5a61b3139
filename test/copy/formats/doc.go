// Package formats tests weft's file formats against other programs, the peers: the libraries of
// Hive 1.2, 2.1, 2.3, 3.1 and 4.0 (with orc-core, parquet-java, Avro and Hadoop's codecs), pyarrow and pyspark.
//
// The tests make tables with random types and values, as JSON lines. weft turns them into files
// that a peer reads, and a peer turns them into files that weft reads. WEFT_SEED chooses other tables.
package formats
