// Package avrofile reads and writes Avro's object container files. The library twmb/avro parses the schema,
// decompresses blocks and decodes records. This package finds the blocks, because the library cannot
// begin in the middle of a file.
//
//	header   "Obj" 1, metadata with schema and codec, sync marker
//	block    number of records, length, compressed records, sync marker
//
// A file has no index. A group of rows is therefore a fixed range of bytes: it owns the blocks
// behind the sync markers that begin in it.
//
// Each file is read with its own schema. So an old file does not get the defaults of a newer schema of its table.
package avrofile
