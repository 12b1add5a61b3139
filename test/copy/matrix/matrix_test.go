package matrix

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig"
)

var sampleSize = flag.Int("systems", 5, "test all pairs of so many systems; 0 for all systems")

// defaultSeed chooses systems that start quickly.
const defaultSeed = 1681

func seedOf(t *testing.T) uint64 { return testenv.SeedOr(t, defaultSeed) }

// TestCreatedTables lets the writers create their tables. Its sample is the databases that start quickly.
func TestCreatedTables(t *testing.T) {
	names := []string{"mysql", "postgresql", "sqlite"}
	if *sampleSize == 0 {
		names = append(names, "oracle", "sqlserver", "hive")
	}
	var sources, targets []system
	for _, s := range systems {
		if slices.Contains(names, s.name) {
			sources, targets = append(sources, s), append(targets, system{name: s.name, start: s.start, creates: true})
		}
	}
	allPairs(t, seedOf(t), sources, targets)
}

// creating returns the sides of a table that the writer creates, beside that of a store.
func creating(writer, reader rig.Side) (rig.Side, rig.Side) {
	settings := rig.Params{"table": fmt.Sprint(writer.Parameter["table"], "created"), "column": nil}
	reader.Parameter = reader.Parameter.And(settings)
	if writer.Name != "hive" {
		settings["create"] = "missing"
	}
	writer.Parameter = writer.Parameter.And(settings)
	return writer, reader
}

func allPairs(t *testing.T, seed uint64, sources, targets []system) {
	var program rig.Program
	defer program.Close()
	generated, edgeOf := generate(rand.New(rand.NewPCG(seed, 1)))
	m := &matrix{Rig: rig.New(t, nil, nil, &program), t: t, edgeOf: edgeOf, started: map[string]newStore{}}
	file := generated.csvReader(t)
	for _, from := range sources {
		t.Run(from.name, func(t *testing.T) {
			source, rows := m.copy(t, file, generated, from)
			for _, to := range targets {
				t.Run(to.name, func(t *testing.T) { m.copy(t, source, rows, to) })
			}
		})
	}
}

type matrix struct {
	*rig.Rig
	t       *testing.T // servers live as long as this test
	edgeOf  map[string]int
	started map[string]newStore
	stores  int
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// copy moves rows into a new store of a system and compares. It returns the store's reader and rows.
func (m *matrix) copy(t *testing.T, source rig.Side, want table, to system) (rig.Side, table) {
	if m.started[to.name] == nil {
		m.started[to.name] = to.start(t, m.t)
	}
	m.stores++
	writer, reader := m.started[to.name](t, fmt.Sprint("t", m.stores))
	if to.creates {
		writer, reader = creating(writer, reader)
	}
	job := rig.Job{Name: "matrix", Reader: source, Writer: writer,
		Setting: rig.Params{"speed": rig.Params{"channel": 2}, "verify": "checksum", "errorLimit": rig.Params{"record": len(want)}}}.File(t)
	remarks, state := m.plan(t, job), t.TempDir()
	ran := m.Weft(t, "run", job, "--run-id", fmt.Sprint("run", m.stores), "--state-dir", state, "-o", "json")
	ran.Want(t, 0)
	got := m.read(t, reader)
	if r := ran.Result(t); int(r.RowsRead) != len(want) || int(r.RowsWritten) != len(got) || int(r.RowsDirty) != len(want)-len(got) {
		t.Errorf("the source has %d rows and the target %d, but the run says %s", len(want), len(got), ran.Stdout)
	}
	m.compare(t, got, want, remarks)
	if t.Failed() {
		t.Log(m.Weft(t, "dirty", fmt.Sprint("run", m.stores), "--state-dir", state).Stdout)
	}
	return reader, got
}

// plan returns what `weft plan` says about each column.
func (m *matrix) plan(t *testing.T, job string) []string {
	ran := m.Weft(t, "plan", job, "-o", "json")
	ran.Want(t, 0)
	var plan struct{ Remarks []struct{ Message string } }
	must(t, json.Unmarshal([]byte(ran.Stdout), &plan))
	remarks := make([]string, len(columns))
	for i, c := range columns {
		for _, r := range plan.Remarks {
			if strings.Contains(strings.ToLower(r.Message), c.name+`"`) {
				remarks[i] += r.Message + "; "
			}
		}
	}
	return remarks
}

// read prints all rows of a store. The last column has no line ends.
func (m *matrix) read(t *testing.T, reader rig.Side) table {
	const delimiter = "<|>"
	printer := rig.Side{Name: "print", Parameter: rig.Params{"fieldDelimiter": delimiter, "nullFormat": null}}
	ran := m.Weft(t, "run", rig.Job{Name: "read", Reader: reader, Writer: printer}.File(t))
	ran.Want(t, 0)
	rows := table{}
	for rest := ran.Stdout; strings.Contains(rest, delimiter); {
		row := strings.SplitN(rest, delimiter, len(columns))
		row[len(row)-1], rest, _ = strings.Cut(row[len(row)-1], "\n")
		if rows[row[0]] != nil || len(row) != len(columns) {
			t.Fatalf("a row is there twice or is incomplete: %q", row)
		}
		rows[row[0]] = row
	}
	return rows
}

func (m *matrix) compare(t *testing.T, got, want table, remarks []string) {
	for id, row := range got {
		if want[id] == nil {
			t.Errorf("only the target has %q", row)
		}
	}
	reported := make([]bool, len(columns))
	differs := func(column int, before, after string) {
		if !reported[column] {
			t.Errorf("%s: %q became %s; the plan says %q", columns[column].name, before, after, remarks[column])
		}
		reported[column] = true
	}
	for id, row := range want {
		edge, isEdge := m.edgeOf[id]
		if got[id] == nil && !(isEdge && (strings.Contains(remarks[edge], "refuses") || strings.Contains(remarks[edge], "dirty rows"))) {
			differs(edge, row[edge], "a missing row")
		}
		for i, value := range got[id] {
			announced := isEdge && i == edge && value == null && strings.Contains(remarks[i], "NULL")
			if columns[i].canonical(value) != columns[i].canonical(row[i]) && !announced {
				differs(i, row[i], strconv.Quote(value))
			}
		}
	}
}
