// Package sqltranslate translates checks, indexes on expressions, defaults and enums between MySQL or MariaDB and
// PostgreSQL. It needs no server.
//
// It reads a strict subset of the expressions that these servers print, and translates only where the meaning is
// certain. A translated rule never refuses a row that the source accepts. Each error says why a part is not translated.
//
//	table.go     the columns, and what each holds
//	parser.go    the grammar. It writes the target's SQL while it reads
//	value.go     the classes of values, and their conversions
//	operator.go  the meaning of operators and functions
//	index.go, default.go, enum.go
package sqltranslate
