package job

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is one table of a run with many tables. It is moved by a run of its own.
type Table struct {
	// Name is unique in the run. Target names where the rows go, for people.
	Name   string `json:"name"`
	Target string `json:"target"`
	// Sources are the tables that are read; several if a rule merges them, and none if it has a Name.
	Sources []plugins.Table `json:"sources"`
	// Rule is the index of the rule that has selected them.
	Rule int `json:"rule"`
	// Reader and Writer are applied after the edits of the rule.
	Reader Edits `json:"reader,omitempty"`
	Writer Edits `json:"writer,omitempty"`
	// Orphans is set in a subset. It is the SQL condition for the rows that refer to a parent outside of that subset.
	Orphans string `json:"orphans,omitempty"`
	// Listed is when the list of the tables was made.
	Listed time.Time `json:"listed"`
	// Refusal says why reader or writer cannot take this table, and Hint what to do. Both are empty if they can.
	Refusal string `json:"refusal,omitempty"`
	Hint    string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Question is set if a person may override the Refusal.
	Question *question.Question `json:"question,omitempty"`
	// StaysNew marks a new table that has no columns or values yet. The next run looks again whether it shows a hidden column.
	StaysNew bool `json:"staysNew,omitempty"`
	// IsRedefined tells a sync by log that the table needs a run, because its indexes or constraints have changed.
	IsRedefined bool `json:"-"`
}

// isSmall returns plugins.Setup.IsSmall.
func (t *Table) isSmall() bool {
	if t == nil {
		return false
	}
	var rows int64
	for _, source := range t.Sources {
		if rows += source.Rows; source.Rows < 0 {
			return false
		}
	}
	return rows < 10_000
}

// TableName returns the name of the table in a run with many; otherwise "".
func (s *Spec) TableName() string {
	if s.Table == nil {
		return ""
	}
	return s.Table.Name
}

// Rows returns the estimated number of rows; -1 if it is unknown.
func (t *Table) Rows() int64 {
	rows := int64(-1)
	for _, source := range t.Sources {
		if source.Rows >= 0 {
			rows = max(rows, 0) + source.Rows
		}
	}
	return rows
}

// tableMark separates the id of a run from the hash of one of its tables. ID never returns it.
const tableMark = "~"

// TableRun returns the id of the run that moves one table of a run. Its last 10 characters depend on both.
func TableRun(run, table string) string {
	sum := sha256.Sum256([]byte(run + tableMark + table))
	return run + tableMark + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:10])
}

// CutTableRun returns the two parts of an id that TableRun has made.
func CutTableRun(id string) (run, hash string, ok bool) {
	run, hash, _ = strings.Cut(id, tableMark)
	return run, hash, isID(run) && isID(hash) && len(hash) == 10
}

// HasTables reports whether the job has many tables. It then has no reader and writer of its own; see ForTable.
func (s *Spec) HasTables() bool { return len(s.Rules) > 0 }

// HasWriter is false for the result of jobfile.ParseSource, and with OnlyReads.
func (s *Spec) HasWriter() bool { return s.Writer.Plugin != "" && !s.OnlyReads }

// WithPool returns a copy of s whose readers and writers share connections. The caller closes its Pool.
func (s *Spec) WithPool() *Spec {
	pooled := *s
	pooled.Pool = new(plugins.Pool)
	return &pooled
}

var errHasTables = &plugins.Error{Class: plugins.Bug, Err: errors.New("a job with many tables has a reader and a writer only for each table")}

// ForTable returns the job of one table. s may be encrypted. The error is the table's Refusal, if it has one.
// A job without rules has one table, the zero Table, and is itself the job of that table.
func (s *Spec) ForTable(t Table) (*Spec, error) {
	if !s.HasTables() && t.Name == "" {
		return s, nil
	}
	if t.Refusal != "" {
		refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: errors.New(t.Refusal), Hint: t.Hint, Advice: t.Advice}
		if t.Question != nil {
			return nil, t.Question.Mark(refusal)
		}
		return nil, refusal
	}
	if t.Rule < 0 || t.Rule >= len(s.Rules) {
		return nil, fmt.Errorf("table %s: the job has no rule %d", t.Name, t.Rule)
	}
	rule := s.Rules[t.Rule]
	reader, err := s.Reader.edited(rule.Reader, t.Reader)
	if err != nil {
		return nil, err
	}
	writer, err := s.Writer.edited(rule.Writer, t.Writer)
	if err != nil {
		return nil, err
	}
	one := *s
	one.Rules, one.Table, one.Began, one.Transforms = nil, &t, t.Listed, slices.Concat(s.Transforms, rule.Transforms)
	one.Reader.Config, one.Writer.Config = reader.JSON(), writer.JSON()
	return &one, nil
}

// ForTables returns the jobs of the tables that have no Refusal.
func (s *Spec) ForTables(list []Table) (jobs []*Spec) {
	for _, t := range list {
		if one, err := s.ForTable(t); err == nil {
			jobs = append(jobs, one)
		}
	}
	return jobs
}

// TableJobs returns the job itself if it has one table. Otherwise it returns ForTables.
func (s *Spec) TableJobs(list []Table) []*Spec {
	if !s.HasTables() {
		return []*Spec{s}
	}
	return s.ForTables(list)
}

// WritersBySource returns plugins.Setup.WriterOf for a run with these tables.
func (s *Spec) WritersBySource(registry *plugins.Registry, list []Table) func(schema, table string) plugins.Config {
	bySource := map[[2]string]int{}
	for i, t := range list {
		for _, source := range t.Sources {
			bySource[[2]string{source.Schema, source.Name}] = i
		}
	}
	return func(schema, table string) plugins.Config {
		i, ok := bySource[[2]string{schema, table}]
		if !ok {
			return nil
		}
		one, err := s.ForTable(list[i])
		if err != nil {
			return nil // the table's run reports it
		}
		config, err := one.WriterConfig(registry)
		if err != nil {
			return nil
		}
		return config
	}
}

// ListTables asks the reader for the tables of a schema; "" is that of the connection. The secrets of s are in clear.
func (s *Spec) ListTables(ctx context.Context, registry *plugins.Registry, run, schema string, log *slog.Logger) ([]plugins.Table, error) {
	p, ok := registry.Reader(s.Reader.Plugin)
	if !ok || p.Source == nil {
		return nil, s.Reader.unknown("lists tables")
	}
	settings, err := s.Reader.edited()
	if err != nil {
		return nil, err
	}
	config, err := s.decoded(settings, p.NewReaderConfig)
	if err != nil {
		return nil, err
	}
	setup, err := s.newSetup(registry, run, &Plan{}, log)
	if err != nil {
		return nil, err
	}
	setup.Peer, _ = s.peer(s.Writer, p.NewWriterConfig) // the writer's own check reports a mistake
	return p.Source.List(ctx, config, setup, schema)
}

// decoded returns settings that are decoded, but not validated.
func (s *Spec) decoded(settings *jsontree.Node, newConfig func() plugins.Config) (plugins.Config, error) {
	config, d := newConfig(), &jsonconfig.Decoder{Dialect: s.Dialect}
	d.Fill(settings, config)
	if i := slices.IndexFunc(d.Issues, func(f diag.Issue) bool { return f.Severity == plugins.Fail }); i >= 0 {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: errors.New(d.Issues[i].Text), Hint: d.Issues[i].Hint, Advice: d.Issues[i].Advice}
	}
	return config, nil
}

// NewTable returns the table that a rule makes of these sources, with the settings that select it on both sides.
func (s *Spec) NewTable(registry *plugins.Registry, rule int, name string, sources []plugins.Table) Table {
	t, r := Table{Name: name, Rule: rule, Sources: sources}, s.Rules[rule]
	if r.Name != "" {
		t.Target = r.Name
		return t
	}
	as := sources[0]
	if r.As != "" {
		as.Name = r.As
	}
	reader, err := s.Reader.edited(r.Reader)
	if err == nil {
		t.Reader, err = s.SelectSource(registry, reader, sources, as)
	}
	if r.As == "" && transform.Steps(r.Transforms).HasSnakeCase() {
		as.Name = spelling.SnakeCase(as.Name)
	}
	var writer *jsontree.Node
	if err == nil {
		writer, err = s.Writer.edited(r.Writer)
	}
	if err == nil && s.Binlog != nil {
		t.Writer, err = s.Binlog.targetOf(as)
	} else if err == nil && s.HasWriter() {
		t.Writer, t.Target, err = s.NameTarget(registry, writer, as)
	}
	if err != nil {
		f := plugins.FindingOf("", err)
		t.Refusal, t.Hint, t.Advice = f.Text, f.Hint, f.Advice
	}
	return t
}

// TargetEdits returns the edits that replace {table} and {schema} in the writer.
func (s *Spec) TargetEdits(registry *plugins.Registry, t plugins.Table) (Edits, error) {
	settings, err := s.Writer.edited()
	if err != nil {
		return nil, err
	}
	edits, _, err := s.NameTarget(registry, settings, t)
	return edits, err
}

// SelectSource returns the edits with which the reader reads the sources as one table.
func (s *Spec) SelectSource(registry *plugins.Registry, settings *jsontree.Node, sources []plugins.Table, as plugins.Table) (Edits, error) {
	p, ok := registry.Reader(s.Reader.Plugin)
	if !ok || p.Source == nil {
		return nil, s.Reader.unknown("lists tables")
	}
	config, err := s.decoded(settings, p.NewReaderConfig)
	if err != nil {
		return nil, err
	}
	edits, err := p.Source.Select(config, sources)
	if err != nil {
		return nil, err
	}
	stored, _, err := s.withNames("reader", settings, edits, as)
	return stored, err
}

// sameSystemNamer is the settings of a writer that may name its tables in another way if the source is of its own system.
type sameSystemNamer interface {
	// NameWithinSystem changes the settings, and returns the same change as edits.
	NameWithinSystem() plugins.Edits
}

func (s *Spec) readsWith(registry *plugins.Registry, p plugins.Plugin) bool {
	reader, ok := registry.Reader(s.Reader.Plugin)
	return ok && reader.Name == p.Name
}

// NameTarget returns the edits with which the writer writes to the target of a table, and the name of that target.
func (s *Spec) NameTarget(registry *plugins.Registry, settings *jsontree.Node, as plugins.Table) (Edits, string, error) {
	p, ok := registry.Writer(s.Writer.Plugin)
	if !ok {
		return nil, "", s.Writer.unknown("writes")
	}
	if p.Target == nil {
		stored, texts, err := s.withNames("writer", settings, nil, as)
		if len(texts) == 0 {
			texts = []string{p.Name}
		}
		return stored, strings.Join(texts, " "), err
	}
	config, err := s.decoded(settings, p.NewWriterConfig)
	if err != nil {
		return nil, "", err
	}
	var naming plugins.Edits
	if namer, ok := config.(sameSystemNamer); ok && s.readsWith(registry, p) {
		naming = namer.NameWithinSystem()
	}
	edits, target, err := p.Target(config, as)
	if err != nil {
		return nil, "", err
	}
	maps.Copy(edits, naming)
	stored, _, err := s.withNames("writer", settings, edits, as)
	return stored, target, err
}

// withNames returns the edits of a plugin, and further ones that replace {table} and {schema} in the other settings.
// texts are the values of those.
func (s *Spec) withNames(which string, settings *jsontree.Node, own plugins.Edits, t plugins.Table) (edits Edits, texts []string, err error) {
	if edits, err = StoredEdits(own); err != nil {
		return nil, nil, err
	}
	names := strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema)
	jsontree.Visit(settings, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
		hasTable, hasSchema := strings.Contains(n.Text, "{table}"), strings.Contains(n.Text, "{schema}")
		switch {
		case !hasTable && !hasSchema, isEdited(own, pointer), err != nil:
		case slices.Contains(s.Secrets, "/"+which+pointer):
			err = refusedName(fmt.Sprintf("%s of the %s has a password, and {table} or {schema}", key, which), "give the password in a setting of its own")
		case hasTable && !isPlainName(t.Name):
			err = refusedName(fmt.Sprintf("{table} in %s of the %s cannot stand for %q, because that name needs quotes", key, which, t.Name),
				`give the table a rule of its own, with "as" or with this setting written out`)
		case hasSchema && !isPlainName(t.Schema):
			err = refusedName(fmt.Sprintf("{schema} in %s of the %s cannot stand for %q, because that name is empty or needs quotes", key, which, t.Schema),
				"write the schema out")
		default:
			texts = append(texts, names.Replace(n.Text))
			edits[pointer] = json.RawMessage(`"` + jsontree.Quote(texts[len(texts)-1]) + `"`)
		}
	})
	return edits, texts, err
}

// isEdited reports whether one of the edits replaces the value at a pointer.
func isEdited(edits plugins.Edits, pointer string) bool {
	for edited := range edits {
		if strings.HasPrefix(pointer+"/", edited+"/") {
			return true
		}
	}
	return false
}

func refusedName(text, hint string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: errors.New(text), Hint: hint}
}

// isPlainName reports whether a name stays one word in SQL, in a path and in a URL.
func isPlainName(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
