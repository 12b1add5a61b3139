package kafka

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Compaction keeps only the last record of each key, and a tombstone has nothing but its key. So it matters whether the
// key of a record tells the table and the row.

// keyOwner says to which table a key belongs.
type keyOwner int

const (
	unknownTable keyOwner = iota
	ownTable
	otherTable
)

// routedTable is the field that Debezium's router adds to a key. It has the first topic of the record.
const routedTable = "__dbz__physicalTableIdentifier"

// plainPattern matches a pattern of tables whose names Debezium takes into the name of a topic unchanged.
var plainPattern = lazyregexp.New(`^[\w.*?-]+$`)

func (f *debeziumFormat) ownerOfKey(record *kgo.Record) keyOwner {
	if f.table == "" {
		return ownTable
	}
	key, schema, err := f.key.read("key", record.Key)
	switch routed := key.Get(routedTable).Str; {
	case err != nil:
	case f.isTopicOfTable(routed):
		return ownTable
	case f.isTopicOfOtherTable(routed):
		return otherTable
	case routed == "" && schema != nil && f.isTopicOfTable(strings.TrimSuffix(schema.Name, ".Key")):
		return ownTable
	}
	return unknownTable
}

// isTopicOfTable takes PREFIX.DATABASE.TABLE, PREFIX.SCHEMA.TABLE or PREFIX.DATABASE.SCHEMA.TABLE.
func (f *debeziumFormat) isTopicOfTable(topic string) bool {
	parts := strings.Split(topic, ".")
	if len(parts) < 3 {
		return false
	}
	return slices.ContainsFunc(parts[1:len(parts)-1], func(database string) bool { return isTable(f.table, database, parts[len(parts)-1]) })
}

// isTopicOfOtherTable looks only at the table, because sourceTable may have the database where the topic has the schema.
func (f *debeziumFormat) isTopicOfOtherTable(topic string) bool {
	parts := strings.Split(topic, ".")
	_, table, _ := strings.Cut(f.table, ".")
	return len(parts) >= 3 && plainPattern().MatchString(table) && !isTable("*."+table, "", parts[len(parts)-1])
}

// hasKeyOfJob reports whether the key of a record has each column of the setting key. With message.key.columns it may not.
func (f *debeziumFormat) hasKeyOfJob(record *kgo.Record) bool {
	if record.Key == nil || f.keyColumns == nil {
		return record.Key != nil
	}
	key, _, err := f.key.read("key", record.Key)
	return err != nil || // the delete reports it
		!slices.ContainsFunc(f.keyColumns, func(name string) bool { return !key.Get(gjson.Escape(name)).Exists() })
}

// madeUpValues are those that Debezium puts into the old row for a column of PostgreSQL that the log lacks.
var madeUpValues = []string{`""`, "0", "0.0", "false", `"0"`, `"AA=="`, `"1970-01-01T00:00:00Z"`, `"1970-01-01T00:00:00.000000Z"`}

// mayHaveMadeUpKey reports whether the old row of a delete may lack the real values of the setting key.
func (f *debeziumFormat) mayHaveMadeUpKey(e envelope) bool {
	return e.source.Get("connector").Str == "postgresql" &&
		slices.ContainsFunc(f.keyColumns, func(name string) bool { return slices.Contains(madeUpValues, e.before.Get(gjson.Escape(name)).Raw) })
}

// followsDelete reports whether the last delete in the partition of a tombstone has had its key.
func (f *debeziumFormat) followsDelete(tombstone *kgo.Record) bool {
	return bytes.Equal(f.lastDeleted[tombstone.Partition], tombstone.Key)
}

// mayHideChanges reports whether compaction may have removed a change of the table that this record does not replace.
// It must be called before the record is parsed.
func (f *debeziumFormat) mayHideChanges(record *kgo.Record) bool {
	e, err := f.open(record)
	switch {
	case err != nil, record.Key == nil, e.op == "m", e.isTombstone && f.followsDelete(record):
		return false
	case e.isOfOtherTable:
		return !bytes.Contains(record.Key, []byte(routedTable))
	case e.isTombstone && f.ownerOfKey(record) != ownTable:
		return f.ownerOfKey(record) == unknownTable
	}
	return !f.hasKeyOfJob(record)
}
