package metastore

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Column is a column of a table. Type is the type in the notation of Hive.
type Column struct {
	Name    string `json:"name"`
	Type    string `json:"type"`
	Comment string `json:"comment,omitempty"`
}

// Storage is the place and the format of the files (StorageDescriptor).
type Storage struct {
	// Location is the full URI of the folder.
	Location string
	// InputFormat and OutputFormat are Java classes.
	InputFormat, OutputFormat string
	// Serializer is the Java class of the SerDe. Parameters are its settings, such as
	// field.delim.
	Serializer string
	Parameters map[string]string
	// Columns are all columns except the partition keys.
	Columns []Column
	// Buckets is the number of buckets; 0 or less if there are none.
	Buckets int64
	// IsSkewed says that rows are in folders by their values (STORED AS DIRECTORIES).
	IsSkewed bool
	// HasJSONOfHive41 says that the SerDe is the JsonSerDe of Hive 4.1 or later. It reads bytes, booleans and numbers
	// otherwise than before.
	HasJSONOfHive41 bool

	raw thrift.Struct
}

// The numbers of the fields of StorageDescriptor and SerDeInfo.
const (
	sdColumns, sdLocation, sdInput, sdOutput           = 1, 2, 3, 4
	sdCompressed, sdBuckets, sdSerDe                   = 5, 6, 7
	sdBucketColumns, sdSortColumns, sdParameters       = 8, 9, 10
	sdSubdirectories                                   = 12
	serdeName, serdeLibrary, serdeParameters     int16 = 1, 2, 3
)

func storageOf(s thrift.Struct) Storage {
	serde := s.Struct(sdSerDe)
	return Storage{Location: s.String(sdLocation), InputFormat: s.String(sdInput), OutputFormat: s.String(sdOutput),
		Serializer: serde.String(serdeLibrary), Parameters: serde.StringMap(serdeParameters),
		Columns: columnsOf(s.Structs(sdColumns)), Buckets: s.Int(sdBuckets), IsSkewed: s.Get(sdSubdirectories) == true, raw: s}
}

// BucketColumns returns the columns of CLUSTERED BY.
func (s Storage) BucketColumns() []string { return s.raw.Strings(sdBucketColumns) }

// IsSorted says that each bucket is sorted (SORTED BY).
func (s Storage) IsSorted() bool { return len(s.raw.Structs(sdSortColumns)) > 0 }

// encode returns the object that the server sent, with the fields of this struct replaced.
func (s Storage) encode() thrift.Struct {
	serde := s.raw.Struct(sdSerDe)
	if serde == nil {
		serde = thrift.Struct{{ID: serdeName, Value: ""}}
	}
	serde = serde.With(serdeLibrary, s.Serializer).With(serdeParameters, thrift.StringMap(s.Parameters))
	raw := s.raw
	if raw == nil { // the server requires these fields
		raw = thrift.Struct{{ID: sdCompressed, Value: false}, {ID: sdBucketColumns, Value: thrift.Strings()},
			{ID: sdSortColumns, Value: thrift.Structs()}, {ID: sdParameters, Value: thrift.StringMap(nil)}}
		if s.Buckets <= 0 {
			s.Buckets = -1
		}
	}
	if s.raw == nil || !slices.Equal(s.Columns, columnsOf(raw.Structs(sdColumns))) { // else partitions keep sharing one list
		raw = raw.With(sdColumns, encodeColumns(s.Columns))
	}
	return raw.With(sdLocation, s.Location).With(sdInput, s.InputFormat).
		With(sdOutput, s.OutputFormat).With(sdBuckets, int32(s.Buckets)).With(sdSerDe, serde)
}

// shareColumns lets s use the list of columns of other, and reports whether they are equal. The columns
// are most of the memory of a partition.
func (s *Storage) shareColumns(other Storage) bool {
	if !other.raw.Has(sdColumns) || !slices.Equal(s.Columns, other.Columns) {
		return false
	}
	s.Columns, s.raw = other.Columns, s.raw.With(sdColumns, other.raw.Get(sdColumns))
	return true
}

func columnsOf(list []thrift.Struct) []Column {
	var out []Column
	for _, s := range list {
		out = append(out, Column{Name: s.String(1), Type: s.String(2), Comment: s.String(3)})
	}
	return out
}

func encodeColumns(columns []Column) *thrift.List {
	l := thrift.Structs()
	for _, c := range columns {
		s := thrift.Struct{{ID: 1, Value: c.Name}, {ID: 2, Value: c.Type}}
		if c.Comment != "" {
			s = append(s, thrift.Field{ID: 3, Value: c.Comment})
		}
		l.Items = append(l.Items, s)
	}
	return l
}

// Text returns the storage of a text table. delimiter is the byte between two fields.
// parameters are further settings of LazySimpleSerDe.
func Text(location, delimiter string, columns []Column, parameters map[string]string) Storage {
	all := map[string]string{"field.delim": delimiter, "serialization.format": delimiter}
	maps.Copy(all, parameters)
	return Storage{Location: location, Columns: columns, Parameters: all,
		InputFormat:  "org.apache.hadoop.mapred.TextInputFormat",
		OutputFormat: "org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat",
		Serializer:   "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe"}
}

// HasFormatOf reports whether two storages have the same columns, file format and number of buckets.
func (s Storage) HasFormatOf(other Storage) bool {
	hasClasses := s.InputFormat == other.InputFormat && s.OutputFormat == other.OutputFormat && s.Serializer == other.Serializer
	hasLayout := s.Buckets == other.Buckets && s.IsSkewed == other.IsSkewed
	return hasClasses && hasLayout && maps.Equal(s.Parameters, other.Parameters) && slices.Equal(s.Columns, other.Columns)
}
