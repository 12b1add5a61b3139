package iceberg

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// metadata has the parts of a table's metadata file that weft reads.
type metadata struct {
	Version      int               `json:"format-version"`
	UUID         string            `json:"table-uuid"`
	Location     string            `json:"location"`
	LastSequence int64             `json:"last-sequence-number"`
	LastUpdated  int64             `json:"last-updated-ms"`
	LastColumn   int               `json:"last-column-id"`
	Schemas      []schema          `json:"schemas"`
	SchemaID     int               `json:"current-schema-id"`
	Specs        []partitionSpec   `json:"partition-specs"`
	SpecID       int               `json:"default-spec-id"`
	Properties   map[string]string `json:"properties"`
	// Current is the id of the snapshot of the branch main; -1 if there is none.
	Current   int64                      `json:"current-snapshot-id"`
	Snapshots snapshotList               `json:"snapshots"`
	Refs      map[string]json.RawMessage `json:"refs"`
	// Early writers of version 1 have only these.
	OnlySchema schema           `json:"schema"`
	OnlySpec   []partitionField `json:"partition-spec"`

	file string // its location
	text []byte
}

type snapshot struct {
	ID           int64             `json:"snapshot-id"`
	Parent       *int64            `json:"parent-snapshot-id,omitempty"`
	Sequence     int64             `json:"sequence-number,omitempty"`
	Time         int64             `json:"timestamp-ms"`
	ManifestList string            `json:"manifest-list"`
	Summary      map[string]string `json:"summary"`
	SchemaID     *int              `json:"schema-id,omitempty"`
}

const noSnapshot = -1

// snapshotList is the part of the metadata that grows. Nobody changes it.
type snapshotList []snapshot

// parsedLists has a few recent ones, because a run loads its table again for each step.
var parsedLists [16]atomic.Pointer[parsedList]

type parsedList struct {
	text string
	list snapshotList
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *snapshotList) UnmarshalJSON(text []byte) error {
	cached := &parsedLists[len(text)%len(parsedLists)]
	if known := cached.Load(); known != nil && known.text == string(text) {
		*l = known.list
		return nil
	}
	*l = nil
	if err := json.Unmarshal(text, (*[]snapshot)(l)); err != nil {
		return err
	}
	cached.Store(&parsedList{string(text), *l})
	return nil
}

func parseMetadata(file string, text []byte) (*metadata, error) {
	m := &metadata{file: file, text: text, Current: noSnapshot}
	if err := json.Unmarshal(text, m); err != nil {
		return nil, fault.Fatal("", "", "the metadata %s is damaged: %v", file, err)
	}
	if m.Schemas == nil {
		m.Schemas, m.SchemaID = []schema{m.OnlySchema}, m.OnlySchema.ID
	}
	if m.Specs == nil {
		m.Specs = []partitionSpec{{Fields: m.OnlySpec}}
	}
	for _, spec := range m.Specs {
		for i := range spec.Fields {
			spec.Fields[i].ID = cmp.Or(spec.Fields[i].ID, firstPartitionID+i)
		}
	}
	m.Location = strings.TrimRight(m.Location, "/")
	switch {
	case m.Version < 1 || m.Version > 3:
		return nil, fault.Fatal(plugins.ReasonSchema, "", "%s has the format version %d; weft reads 1 to 3", file, m.Version)
	case m.Properties["encryption.key-id"] != "":
		return nil, fault.Fatal(plugins.ReasonSchema, "let Spark write a copy without encryption", "the table of %s is encrypted", file)
	case m.schema(m.SchemaID).Fields == nil, m.Current != noSnapshot && m.snapshot(m.Current) == nil:
		return nil, fault.Fatal("", "", "the metadata %s lacks its current schema or snapshot", file)
	}
	return m, nil
}

func (m *metadata) schema(id int) schema {
	for _, s := range m.Schemas {
		if s.ID == id {
			return s
		}
	}
	return schema{}
}

func (m *metadata) hasSchema(id int) bool { return m.schema(id).Fields != nil }

func (m *metadata) spec(id int) partitionSpec {
	for _, s := range m.Specs {
		if s.ID == id {
			return s
		}
	}
	return partitionSpec{ID: id}
}

// field returns the newest form of a field, even if it was dropped.
func (m *metadata) field(id int) (field, bool) {
	for _, s := range slices.Backward(append(slices.Clone(m.Schemas), m.schema(m.SchemaID))) {
		if f, ok := findID(s.Fields, id); ok {
			return f, true
		}
	}
	return field{}, false
}

// snapshot returns nil if there is none with the id.
func (m *metadata) snapshot(id int64) *snapshot {
	for i := range slices.Backward(m.Snapshots) {
		if m.Snapshots[i].ID == id {
			return &m.Snapshots[i]
		}
	}
	return nil
}

// since returns the snapshots that lead from base to the current one. isKnown is false if some have expired, or if
// base is no ancestor.
func (m *metadata) since(base int64) (later []*snapshot, isKnown bool) {
	for id := m.Current; id != base; {
		s := m.snapshot(id)
		if s == nil || len(later) == len(m.Snapshots) {
			return nil, false
		}
		if later, id = append(later, s), noSnapshot; s.Parent != nil {
			id = *s.Parent
		} else if s.Sequence > 1 { // PyIceberg forgets a parent that expires
			return nil, false
		}
	}
	return later, true
}

// hasRowsOf reports whether nothing but compactions has followed a snapshot.
func (m *metadata) hasRowsOf(base int64) bool {
	later, isKnown := m.since(base)
	return isKnown && !slices.ContainsFunc(later, func(s *snapshot) bool { return s.Summary["operation"] != "replace" })
}

// setting returns a property that is a number which is not negative.
func (m *metadata) setting(name string, usual int64) int64 {
	if n, err := strconv.ParseInt(m.Properties[name], 10, 64); err == nil && n >= 0 {
		return n
	}
	return usual
}

// folder returns where new files of a kind belong: data or metadata.
func (m *metadata) folder(kind string) string {
	return strings.TrimRight(cmp.Or(m.Properties["write."+kind+".path"], m.Location+"/"+kind), "/")
}

// change is what one commit does to a table. Each part may be missing.
type change struct {
	schema     *schema
	lastColumn int
	// snapshots follow each other on the branch main.
	snapshots  []snapshot
	properties map[string]string
	// expired are the ids of the snapshots that the table loses.
	expired []int64
}

// mainAt returns the branch main with another snapshot. It keeps its settings.
func (m *metadata) mainAt(id int64) object {
	ref := object{}
	for key, value := range gjson.ParseBytes(m.Refs["main"]).Map() {
		ref[key] = json.RawMessage(value.Raw)
	}
	ref["type"], ref["snapshot-id"] = "branch", id
	return ref
}
