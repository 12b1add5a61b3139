// Package hdfs reads and writes the files of Hive tables on HDFS, and on the local disk
// (defaultFS file:///). Package internal/files/tablefiles has the reader and the writer.
package hdfs
