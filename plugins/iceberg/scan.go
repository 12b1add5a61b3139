package iceberg

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// scan is a list of data files with all that is needed to read them. It is the Data of a split.
type scan struct {
	Fields []field `json:"fields"`
	// Keys are the fields of equality deletes.
	Keys    []field      `json:"keys,omitempty"`
	Mapping []mappedName `json:"mapping,omitempty"`
	Deletes []tableFile  `json:"deletes,omitempty"`
	Tasks   []task       `json:"tasks"`

	truncatesNanos bool
	isOfOneFile    []bool // for each of Deletes
	// knownKeys has the keys of files with equality deletes, by their paths. knownBytes is their size.
	knownKeys  map[string][]string
	knownBytes int
}

// mappedName gives an id to a column of files that have none.
type mappedName struct {
	ID     int          `json:"field-id"`
	Names  []string     `json:"names"`
	Fields []mappedName `json:"fields,omitempty"`
}

// task is the rows of a file with the numbers From to To-1.
type task struct {
	tableFile
	From int64 `json:"from,omitempty"`
	To   int64 `json:"to"`
	// Constants are the values of its identity partitions, by field id.
	Constants map[int][]byte `json:"constants,omitempty"`
	// Deletes are indexes in scan.Deletes.
	Deletes []int `json:"deletes,omitempty"`

	partition partition
	bounds    map[int]bounds
}

func whole(f tableFile) task { return task{tableFile: f, To: f.Rows} }

// newScan gives each data file the deletes that apply to it.
func newScan(m *metadata, fields []field, files []entry) (*scan, error) {
	s := &scan{Fields: fields}
	if err := json.Unmarshal([]byte(cmp.Or(m.Properties["schema.name-mapping.default"], "null")), &s.Mapping); err != nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "the name mapping of the table is damaged: %v", err)
	}
	var sequences []int64
	scopes := map[any][]int{} // the deletes of a path, of a partition, or of the whole table
	for _, e := range files {
		var scope any = e.partition
		switch {
		case e.Content == contentData:
			continue
		case e.Content == contentPositions && e.referenced != "":
			scope = e.referenced
		case e.Content == contentEquality && m.spec(e.spec).isUnpartitioned():
			scope = nil
		}
		scopes[scope] = append(scopes[scope], len(s.Deletes))
		s.Deletes, sequences = append(s.Deletes, e.tableFile), append(sequences, e.sequence)
		s.isOfOneFile = append(s.isOfOneFile, scope == any(e.referenced))
		if err := s.addKeys(m, e); err != nil {
			return nil, err
		}
	}
	for _, e := range files {
		if e.Content != contentData || e.Rows == 0 {
			continue
		} else if e.Rows < 0 {
			return nil, fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_data_files", "the table does not know how many rows %s has", e.Path)
		}
		t := task{tableFile: e.tableFile, To: e.Rows, partition: e.partition, bounds: e.bounds, Constants: map[int][]byte{}}
		for i, value := range splitTuple(e.tuple) {
			if p := m.spec(e.spec).Fields[i]; p.Transform == "identity" {
				t.Constants[p.Source] = value
			}
		}
		t.Deletes = slices.DeleteFunc(slices.Concat(scopes[e.Path], scopes[e.partition], scopes[nil]), func(i int) bool {
			return sequences[i] < e.sequence || sequences[i] == e.sequence && s.Deletes[i].Content == contentEquality
		})
		s.Tasks = append(s.Tasks, t)
	}
	return s, nil
}

func (s *scan) addKeys(m *metadata, deletes entry) error {
	for _, id := range deletes.EqualityIDs {
		if !slices.ContainsFunc(m.Schemas, func(s schema) bool { return indexOfID(s.Fields, id) >= 0 }) {
			return fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_data_files", "%s deletes rows by the nested or unknown field %d", deletes.Path, id)
		}
		if indexOfID(s.Keys, id) < 0 {
			f, _ := m.field(id)
			s.Keys = append(s.Keys, f)
		}
	}
	return nil
}

// countDeleted counts the rows that the delete files of one data file name. It reads nothing, and may miss some.
func (s *scan) countDeleted(data task) (rows int64) {
	for _, i := range data.Deletes {
		if s.isOfOneFile[i] {
			rows += s.Deletes[i].Rows
		}
	}
	return min(rows, data.Rows)
}

func (s *scan) rows() (sum int64) {
	for _, t := range s.Tasks {
		sum += t.To - t.From
	}
	return sum
}

// cut returns about want parts. Each has only the delete files that it needs.
func (s *scan) cut(want int) (parts []*scan) {
	const maxTasks, minCutRows = 200, 100_000
	size := s.rows()/int64(max(want, 1)) + 1
	var part *scan
	var places map[int]int
	begin := func() {
		part, places = &scan{Fields: s.Fields, Keys: s.Keys, Mapping: s.Mapping}, map[int]int{}
		parts = append(parts, part)
	}
	begin()
	for _, file := range s.Tasks {
		step := max(size, minCutRows)
		if file.Format == "AVRO" { // a row cannot be found by its number
			step = file.Rows
		}
		for t := file; t.From < file.To; t.From = t.To {
			if part.rows() >= size || len(part.Tasks) == maxTasks {
				begin()
			}
			t.To, t.Deletes = min(t.From+step, file.To), nil
			for _, i := range file.Deletes {
				if _, ok := places[i]; !ok {
					places[i] = len(part.Deletes)
					part.Deletes = append(part.Deletes, s.Deletes[i])
				}
				t.Deletes = append(t.Deletes, places[i])
			}
			part.Tasks = append(part.Tasks, t)
		}
	}
	return parts
}
