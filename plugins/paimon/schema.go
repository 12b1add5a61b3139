package paimon

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// schema is the content of a file schema/schema-N.
type schema struct {
	Version       int               `json:"version"`
	ID            int64             `json:"id"`
	Fields        []field           `json:"fields"`
	HighestID     int               `json:"highestFieldId"`
	PartitionKeys []string          `json:"partitionKeys"`
	PrimaryKeys   []string          `json:"primaryKeys"`
	Options       map[string]string `json:"options"`
	Comment       string            `json:"comment,omitempty"`
	Time          int64             `json:"timeMillis"`
}

// formatVersion is the newest version of schemas and of snapshots that weft knows.
const formatVersion = 3

func (s *schema) clone() *schema {
	next := *s
	next.Fields, next.Options = slices.Clone(s.Fields), map[string]string{}
	maps.Copy(next.Options, s.Options)
	return &next
}

func (s *schema) hasKey() bool { return len(s.PrimaryKeys) > 0 }

// numbered gives a field and the fields of its rows the next ids.
func (s *schema) numbered(f field) field {
	s.HighestID++
	f.ID = s.HighestID
	f.Type = s.withIDs(f.Type)
	return f
}

func (s *schema) withIDs(t dataType) dataType {
	t.parts = slices.Clone(t.parts)
	for i, part := range t.parts {
		if t.name == "ROW" {
			t.parts[i] = s.numbered(part)
		} else {
			t.parts[i].Type = s.withIDs(part.Type)
		}
	}
	return t
}

// indexesOf returns the places of some fields.
func (s *schema) indexesOf(names []string) (indexes []int) {
	for _, name := range names {
		indexes = append(indexes, indexOfName(s.Fields, name))
	}
	return indexes
}

// layout says how a schema places its rows in partitions, buckets and files.
type layout struct {
	*schema
	// key lacks the partition keys, because they are equal within a bucket.
	partition, key, bucketKey tuple
	// buckets is the number in each partition, or dynamicBuckets.
	buckets int
}

// dynamicBuckets means an index of hashes in a table with a key, and a single bucket in any other table.
const dynamicBuckets = -1

func newLayout(s *schema) (_ *layout, err error) {
	l := &layout{schema: s}
	if l.buckets, err = strconv.Atoi(s.option("bucket", pick.If(s.Version <= 1, "1", "-1"))); err != nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "the option bucket is %.50q, which is no number", s.Options["bucket"])
	}
	key := slices.DeleteFunc(slices.Clone(s.PrimaryKeys), func(name string) bool { return slices.Contains(s.PartitionKeys, name) })
	bucketKey := key
	if names := s.option("bucket-key", ""); names != "" {
		bucketKey = strings.Split(names, ",")
	}
	if l.partition, err = s.tupleOf(s.PartitionKeys); err != nil {
		return nil, err
	}
	if l.key, err = s.tupleOf(key); err != nil {
		return nil, err
	}
	if l.bucketKey, err = s.tupleOf(bucketKey); err != nil {
		return nil, err
	}
	return l, l.checkPartitionTypes()
}

func (s *schema) tupleOf(names []string) (t tuple, _ error) {
	t.columns = s.indexesOf(names)
	for i, at := range t.columns {
		if at < 0 || s.Fields[at].Type.parts != nil {
			return t, fault.Fatal(plugins.ReasonSchema, "", "%q is a key of the table, but no column of a primitive type", names[i])
		}
		tree, err := s.Fields[at].tree()
		if err != nil {
			return t, err
		}
		t.types = append(t.types, tree)
	}
	return t, nil
}

func (l *layout) isDynamic() bool { return l.hasKey() && l.buckets == dynamicBuckets }

// rowType returns the struct of some fields, and their columns. Each of them allows NULL.
func rowType(fields []field) (row *hivetype.Type, columns []plugins.Column, err error) {
	if row, err = (field{Type: dataType{name: "ROW", parts: fields}}).tree(); err != nil {
		return nil, nil, err
	}
	for i, f := range fields {
		c := row.Parts[i].Column()
		c.Name = f.Name
		columns = append(columns, c)
	}
	return row, columns, nil
}

// jsonOf is for values that always have a JSON form.
func jsonOf(value any) []byte {
	data, _ := json.Marshal(value)
	return data
}
