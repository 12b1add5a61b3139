package job

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// tuningKeys are reader settings that select no rows. Users often change them after a failed run.
var tuningKeys = []string{"splitPk", "splitFactor", "splitStrategy", "fetchSize", "connectTimeout", "queryTimeOut", "readTimeout", "tls", "lookBack"}

// reads returns a digest of the reader's settings, without secrets and tuningKeys, of its start position, and of
// the filter of the transforms.
func (s *Spec) reads(start string) string {
	reader := s.maskedReader()
	var config map[string]json.RawMessage
	if json.Unmarshal(reader.Config, &config) != nil { // invalid JSON has no digest
		return ""
	}
	for _, key := range tuningKeys {
		delete(config, key)
	}
	parts := []any{reader.Plugin, config, start}
	if filter := s.Filter(); filter != "" {
		parts = append(parts, filter)
	}
	text, err := json.Marshal(parts)
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:12])
}

// maskedReader is the reader of Masked. Each reader and writer of a run needs it, so it leaves out the rest of the job.
func (s *Spec) maskedReader() Side {
	ofReader := slices.DeleteFunc(slices.Clone(s.Secrets), func(pointer string) bool { return !strings.HasPrefix(pointer, "/reader/") })
	alone := Spec{Reader: s.Reader, Secrets: ofReader, Resolved: s.Resolved}
	return alone.Masked().Reader
}

// placeKeys are reader settings that name the tables, and shapeKeys those that give the login and the columns.
var (
	placeKeys = []string{"url", "jdbcUrl", "host", "port", "metastore", "database", "schema", "table"}
	shapeKeys = []string{"username", "password", "ssh", "column"}
)

// SelectingSettings returns the reader's settings that may decide which rows it reads, without secrets. withoutPlace leaves
// out those that name its tables.
func (s *Spec) SelectingSettings(withoutPlace bool) map[string]any {
	var settings map[string]any
	decoder := json.NewDecoder(bytes.NewReader(s.maskedReader().Config))
	decoder.UseNumber()
	_ = decoder.Decode(&settings) // a reader cannot be made from invalid JSON
	ignored := slices.Concat(tuningKeys, shapeKeys)
	if withoutPlace {
		ignored = append(ignored, placeKeys...)
	}
	isEmptied := func(value any) bool {
		object, ok := value.(map[string]any)
		maps.DeleteFunc(object, func(key string, value any) bool { return slices.Contains(ignored, key) || value == "" })
		return ok && len(object) == 0
	}
	isEmptied(settings)
	if list, ok := settings["connection"].([]any); ok {
		list = slices.DeleteFunc(list, isEmptied)
		if len(list) > 0 {
			settings["connection"] = list
		} else {
			delete(settings, "connection")
		}
	}
	return settings
}

// conditionKeys are the paths of the reader settings that keep some rows of a source.
var conditionKeys = []string{"where", "query", "querySql", "connection.#.querySql|@flatten|0", "customSql", "pipeline", "search", "range",
	"partitionFilter", "filterRegex"}

// Selection describes how the job chooses among the rows of its source, whichever source that is. It is empty for all rows.
func (s *Spec) Selection() string {
	text := s.Filter()
	for _, value := range gjson.GetManyBytes(s.maskedReader().Config, conditionKeys...) {
		text += value.String()
	}
	if s.Setting.Limit > 0 {
		text += " limit " + strconv.FormatInt(s.Setting.Limit, 10)
	}
	return text
}

// selector is plugins.Setup.Source. It compares only runs of one job, because two jobs may well
// write the same source rows into one table.
type selector struct {
	job, plugin string
	// newReader is called only if the writer asks.
	newReader    func() (plugins.Reader, error)
	renameSource func() renames.Source
	// plan may be nil.
	plan       *Plan
	errorLimit ErrorLimit
}

// SourceComparer compares the rows that the job reads with those of its other runs. plan may be nil.
func (s *Spec) SourceComparer(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) plugins.SelectionComparer {
	return selector{plugin: s.Reader.Plugin, job: s.Name, plan: plan, errorLimit: s.Setting.ErrorLimit,
		newReader:    func() (plugins.Reader, error) { return s.NewReader(registry, run, plan, log) },
		renameSource: func() renames.Source { return s.RenameSource(registry, run, plan) }}
}

// selection is the stored form of what a run reads. Rows is the reader's own SelectedRows.
type selection struct {
	Job    string `json:"job"`
	Plugin string `json:"plugin"`
	Rows   string `json:"rows,omitempty"`
	// Increments identify the new rows of an incremental job at any address of its source. Runs that share one read the same rows.
	Increments []string `json:"increments,omitempty"`
}

// increments has one digest with the first addresses of the position, and one with the ids of the servers.
func (s selector) increments() (digests []string) {
	p := s.plan
	if p == nil || p.Stream == nil || p.Increment == nil || p.Increment.Kind != NewRows {
		return nil
	}
	all := [][][]string{p.Stream.FirstAddresses()}
	if ids := p.Stream.ServerIDs; ids != nil && !slices.Contains(ids, "") {
		all = append(all, [][]string{ids})
	}
	source := p.Stream.Source
	for _, source.Servers = range all {
		text, err := json.Marshal([]any{source, p.StartLocation})
		if err != nil {
			panic(err) // strings always marshal
		}
		sum := sha256.Sum256(text)
		digests = append(digests, hex.EncodeToString(sum[:12]))
	}
	return digests
}

// SelectedRows implements plugins.SelectionComparer.
func (s selector) SelectedRows() string {
	own := selection{Job: s.job, Plugin: s.plugin, Increments: s.increments()}
	s.ask(func(reader plugins.SelectionComparer) { own.Rows = reader.SelectedRows() })
	text, err := json.Marshal(own)
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// Overlap implements plugins.SelectionComparer.
func (s selector) Overlap(ctx context.Context, text string) plugins.Overlap {
	var other selection
	if json.Unmarshal([]byte(text), &other) != nil || other.Job != s.job {
		return plugins.NoOverlap
	}
	if slices.ContainsFunc(s.increments(), func(own string) bool { return slices.Contains(other.Increments, own) }) {
		return plugins.LikelyOverlap
	}
	overlap := plugins.PossibleOverlap
	if other.Plugin == s.plugin && other.Rows != "" {
		s.ask(func(reader plugins.SelectionComparer) { overlap = reader.Overlap(ctx, other.Rows) })
	}
	return overlap
}

// NewReader lets a writer ask the catalog of its source, or look at its rows. The caller closes the reader.
func (s selector) NewReader() (plugins.Reader, error) { return s.newReader() }

// DirtyRowsAllowed lets a writer see that a run is bound to fail. It is -1 if the job limits no count.
func (s selector) DirtyRowsAllowed() int64 { return s.errorLimit.Record }

// RenameSource lets a writer ask the old rows of its source.
func (s selector) RenameSource() renames.Source { return s.renameSource() }

// ask calls f if the job's reader is a plugins.SelectionComparer.
func (s selector) ask(f func(plugins.SelectionComparer)) {
	reader, err := s.newReader()
	if err != nil {
		return // the run reports this when it creates its reader
	}
	defer func() { _ = reader.Close() }() // it has opened nothing
	if selector, ok := plugins.As[plugins.SelectionComparer](reader); ok {
		f(selector)
	}
}
