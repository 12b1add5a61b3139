// Package parquetfile writes and reads Parquet files as Hive, Impala and Spark do.
//
// # Writing
//
//	vectors -> levels and PLAIN values of a page -> dictionary -> compress -> row group -> file
//
// Every column is optional. Pages are of version 1. A column has a dictionary as long as that
// makes it smaller. A row group is kept in memory, compressed, until it has groupBytes; the
// size of pages depends on the number of columns, so that many columns take no more memory.
//
// # Times of the type INT96
//
// The writer converts a time to UTC and names the zone in the footer, as Hive does. Hive 3.1 and later show it unchanged in
// any zone. Spark must run in the zone of the file. So must Hive 1 and 2, unless that zone is UTC. With the Julian calendar
// of Hive 4, Spark shows times before 1582-10-15 up to 10 days off. INT64 has the wall clock instead, but Hive 3.1 cannot read it.
//
// # Reading
//
// A file tells its columns, and each row group can be read by itself. Only the chunks of
// the columns that are wanted are read, page by page. All encodings are read, and all compressions
// but LZO. Whatever a file says about sizes is compared with what is there before memory is
// taken for it. A damaged file is a Fatal error with the position of the page.
//
// Package parquet-go has the metadata and the encodings. Its own File and Writer are not used,
// see docs/internals/decisions.md.
package parquetfile
