package hive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// layout is how Hive reads the files of a partition. It is stored in splits.
type layout struct {
	Format format `json:"format"`
	// Columns are the table's names for the columns of the partition. The table's other columns are NULL.
	Columns []string `json:"columns"`
	// Stored are the partition's own names and types of Columns, for lines and exports.
	Stored []metastore.Column `json:"stored,omitempty"`
	// Reading is zero if a stored split lacks it. That split keeps weft's own conversions in place of Hive's.
	Reading reading `json:"reading,omitzero"`
}

// reading has the settings that only the reader needs.
type reading struct {
	// Hive is 3 or 4. It is 0 if it is unknown.
	Hive           int    `json:"hive"`
	TimeFormats    string `json:"timeFormats,omitempty"`
	ShortBooleans  bool   `json:"shortBooleans,omitempty"`
	EmptyLineIsRow bool   `json:"emptyLineIsRow,omitempty"`
	// HasJSONOfHive41 says that the JsonSerDe of Hive 4.1 or later reads the lines.
	HasJSONOfHive41 bool `json:"jsonOfHive41,omitempty"`
	// CaseMatters says that Hive misses a name in a file that differs only in case.
	CaseMatters bool   `json:"caseMatters,omitempty"`
	AvroSchema  string `json:"avroSchema,omitempty"`
	// IsJulian says that the metastore is that of Hive 1 or 2, whose files name no calendar.
	IsJulian bool `json:"julian,omitempty"`
	// IsExport says that HiveServer2 wrote the files; see exportedValue. IsFromORC says that it read ORC files.
	IsExport  bool `json:"export,omitempty"`
	IsFromORC bool `json:"fromOrc,omitempty"`
}

func (l layout) equal(m layout) bool {
	return l.Format == m.Format && l.Reading == m.Reading && slices.Equal(l.Columns, m.Columns) && slices.Equal(l.Stored, m.Stored)
}

// intern returns the place of a layout in a list, and adds it if it is new.
func intern(list *[]layout, l layout) int {
	if at := slices.IndexFunc(*list, l.equal); at >= 0 {
		return at
	}
	*list = append(*list, l)
	return len(*list) - 1
}

// layoutOf returns the layout of a partition. site has the values of metastore.SiteKeys.
func (r *reader) layoutOf(t *table, name string, partition *metastore.Partition, site properties) (l layout, _ error) {
	if properties(partition.Parameters).isTrue("is_archived") {
		return l, needsServer("partition %s is in an archive (is_archived), which is not supported", name)
	}
	s := partition.Storage
	s.Parameters = properties{}
	maps.Copy(s.Parameters, partition.Storage.Parameters)
	maps.Copy(s.Parameters, partition.Parameters)
	var what string
	if l.Format, what = r.findFormat(t.Table, s); what != "" {
		return l, needsServer("%s is not supported", what)
	}
	p := propertiesOf(t.Table, s)
	l.Columns, l.Reading.Hive = namesOf(t.Storage.Columns), 3
	if t.IsOfHive4() {
		l.Reading.Hive = 4
	}
	switch l.Format.FileType {
	case orc:
		l.followORC(p, site)
		return l, nil
	case avro:
		l.Reading.AvroSchema, l.Reading.CaseMatters = t.avroSchema, t.avroSchema == ""
		return l, nil
	}
	// Hive reads the columns that the partition has, and gives them to those of the table by position.
	own := s.Columns
	if len(own) == 0 {
		own = t.Storage.Columns
	}
	if l.Columns = l.Columns[:min(len(own), len(l.Columns))]; l.Format.FileType == parquet {
		return l, nil
	}
	for _, c := range own {
		l.Stored = append(l.Stored, metastore.Column{Name: c.Name, Type: c.Type})
	}
	if l.Format.parsesTexts() && (hasType(own, plugins.KindDatetime) || t.IsOfHive4() && hasType(own, plugins.KindTimestamp)) {
		l.Reading.TimeFormats = p[timestampFormats]
	}
	l.Reading.HasJSONOfHive41 = s.HasJSONOfHive41
	l.Reading.ShortBooleans, l.Reading.EmptyLineIsRow = site.isTrue(metastore.ShortBooleans), t.IsOfHive4() && p.isTrue("text.null.empty.line")
	return l, nil
}

// followORC sets how columns are found, and the calendar. Hive 3 goes by name and has only the Gregorian calendar. Hive 4 goes by position.
func (l *layout) followORC(table, site properties) {
	p := properties{metastore.ORCByPosition: table[metastore.ORCByPosition], metastore.ORCProleptic: "true"}
	if l.Reading.Hive == 4 {
		p = properties{metastore.ORCByPosition: "true"}
	}
	p[metastore.ORCByPosition] = cmp.Or(site[metastore.ORCByPosition], p[metastore.ORCByPosition])
	p[metastore.ORCProleptic] = cmp.Or(table[metastore.ORCProleptic], site[metastore.ORCProleptic], p[metastore.ORCProleptic])
	p[metastore.ORCCaseSensitive] = cmp.Or(site[metastore.ORCCaseSensitive], table[metastore.ORCCaseSensitive])
	l.Format.ByPosition, l.Format.IsProleptic = p.isTrue(metastore.ORCByPosition), p.isTrue(metastore.ORCProleptic)
	l.Reading.CaseMatters = !p.isFalse(metastore.ORCCaseSensitive)
}

// newDecoder returns the decoder of a layout and the columns that it reads.
func (r *reader) newDecoder(l layout, keys []string) (fileformat.Decoder, []plugins.Column, error) {
	columns := slices.DeleteFunc(slices.Clone(r.columns), func(c plugins.Column) bool {
		isOfOlderRun := l.Reading.Hive == 0 && (l.Format.isTyped() || l.Format.Rows == jsonRows) // it lists only the names of the partition
		return slices.Contains(keys, c.Name) || !isOfOlderRun && !slices.Contains(l.Columns, c.Name)
	})
	rules := &hivetype.Rules{IsHive3: l.Reading.Hive == 3, Zone: r.setup.Zone, ShortBooleans: l.Reading.ShortBooleans, RawBytes: l.Format.Binary == "text",
		HasJSONOfHive41: l.Reading.HasJSONOfHive41, InvalidAsNull: r.config.InvalidAsNull, TruncateNanos: r.config.TruncateNanos}
	var err error
	if rules.TimeFormats, err = hivetype.ParseTimeFormats(l.Reading.TimeFormats); err != nil && r.readsTimes() {
		return nil, nil, &needsServerError{hint: `read the times as texts: {"name": "...", "type": "string"}`,
			why: fmt.Sprintf("the property %s=%q is not supported: %v", timestampFormats, l.Reading.TimeFormats, err)}
	}
	var decoder fileformat.Decoder
	if l.Format.isTyped() {
		decoder, err = r.typedDecoder(l, columns, rules)
	} else {
		decoder, columns, err = r.lineDecoder(l, columns, rules)
	}
	return decoder, columns, err
}

func (r *reader) readsTimes() bool {
	return slices.ContainsFunc(r.columns, func(c plugins.Column) bool {
		declared := []metastore.Column{{Type: c.SourceType}}
		return hasType(declared, plugins.KindDatetime) || hasType(declared, plugins.KindTimestamp)
	})
}

// declared returns a column with the length that the table declares. isOfJob says that the job chose the
// type instead; then weft's own rules convert the values. They also do if the version of Hive is unknown.
func (r *reader) declared(l layout, c plugins.Column) (_ plugins.Column, isOfJob bool) {
	if l.Reading.Hive == 0 || slices.ContainsFunc(r.config.Column, func(given Column) bool { return given.Name == c.Name && given.Type != "" }) {
		return c, true
	}
	if full, err := hivetype.Parse(c.SourceType); err == nil {
		c.Length = full.Length
	}
	return c, false
}
