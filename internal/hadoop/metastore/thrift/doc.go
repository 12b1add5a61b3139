// Package thrift implements the part of Thrift's binary protocol that the Hive metastore and
// HiveServer2 need.
//
//	conn, err := thrift.Dial(ctx, "hms1:9083", nil)
//	defer conn.Close()
//	result, err := conn.Call(ctx, "get_database", thrift.Struct{{ID: 1, Value: "sales"}})
//	db := result.Struct(0)                 // field 0 is the result of a successful call
//	location := db.String(3)
//
// It has no generated code. A struct is a list of fields with their numbers and types. A
// program can therefore read an object, change one field and write it back without losing
// fields that only a newer server knows.
//
// Guarantees:
//
//   - Lengths and nesting are checked before memory is allocated. Decode is fuzzed.
//   - Every call ends with its context.
//
// SASL adds Kerberos and delegation tokens, with integrity and privacy.
//
// Source: thrift-binary-protocol.md and thrift-rpc.md of Apache Thrift (strict encoding,
// unframed transport as in Hive's TSocket), and TSaslTransport.
package thrift
