package kafka

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// changesReader reads a topic of changes as the table that they leave. A sync by log reads only its new changes.
type changesReader struct {
	topic *reader
	// shape is nil until findShape.
	shape *shape
	rows  *changelog.FinalRows
	// program is nil if the job has no transform.
	program *transform.Program
}

var _ interface {
	cdc.Source
	changelog.Replayer
	plugins.Definer
	plugins.Inferrer
	transform.IncompleteReader
} = (*changesReader)(nil)

// shape is what the records say about their table, in the form of the settings.
type shape struct {
	Column []Column `json:"column,omitempty"`
	Key    []string `json:"key,omitempty"`
}

// Check implements plugins.Checker.
func (r *changesReader) Check(ctx context.Context) []plugins.Finding {
	return r.topic.session.Check(ctx)
}

// SourceInfo implements plugins.SourceDescriber.
func (r *changesReader) SourceInfo() plugins.SourceInfo {
	info := r.topic.SourceInfo()
	info.OrderHint = ""
	info.CheckFields = r.checkFields
	return info
}

// findShape takes that of the plan, unless it is asked for the newest one. A topic without records keeps its last shape.
func (r *changesReader) findShape(ctx context.Context, wantsNewest bool) (err error) {
	if r.shape != nil {
		return nil
	}
	var planned *shape
	if inferred := r.topic.setup.Inferred; inferred != "" {
		if err := json.Unmarshal([]byte(inferred), &planned); err != nil {
			return fmt.Errorf("read the columns of %s in the plan: %w", r.topic.subject(), err)
		}
	}
	if planned == nil || wantsNewest {
		r.shape, err = r.sampleShape(ctx)
	}
	if r.shape == nil && err == nil {
		r.shape = cmp.Or(planned, new(shape))
	}
	return err
}

// sampleShape returns nil if no record shows it.
func (r *changesReader) sampleShape(ctx context.Context) (*shape, error) {
	parser := r.topic.newParser(1)
	if r.topic.config.Changes == changesByKey {
		return nil, nil
	}
	var unsupported error
	last, err := r.topic.lastRecords(ctx, func(record *kgo.Record) bool {
		if debezium, ok := parser.changeFormat.(*debeziumFormat); ok {
			if _, err := debezium.open(record); errors.Is(err, errOfMongoDB) {
				unsupported = err
			}
		}
		return unsupported != nil || parser.shapeOf(record) != nil
	})
	if len(last) == 0 || unsupported != nil {
		return nil, cmp.Or(unsupported, err)
	}
	return parser.shapeOf(last[len(last)-1]), nil
}

// Inferred implements plugins.Inferrer.
func (r *changesReader) Inferred() (json.RawMessage, []plugins.Finding) {
	if r.shape == nil || r.shape.Column == nil && r.shape.Key == nil {
		return nil, nil
	}
	return json.RawMessage(jsonOf(r.shape)), nil
}

// ChangeKey implements changelog.Replayer.
func (r *changesReader) ChangeKey(ctx context.Context) ([]string, error) {
	config := r.topic.config
	if err := r.findShape(ctx, false); err != nil {
		return nil, err
	}
	switch {
	case config.Key != nil:
		return config.Key, nil
	case r.shape.Key != nil:
		return r.shape.Key, nil
	case config.Changes != changesByKey:
		return nil, fault.Fatal(plugins.ReasonSchema, remedy.Hint("name its columns with %s", remedy.Reader("key", "COLUMNS")), "no record of %s names the key of its table", r.topic.subject())
	}
	columns, err := r.avroKeyColumns(ctx)
	if columns == nil || slices.ContainsFunc(config.Column, func(c Column) bool { return c.Name == keyColumn }) {
		return []string{keyColumn}, err
	}
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names, nil
}

// avroKeyColumns returns nil unless the keys are records of Avro.
func (r *changesReader) avroKeyColumns(ctx context.Context) (columns []plugins.Column, _ error) {
	if r.topic.Format != formatAvro {
		return nil, nil
	}
	schema, err := r.topic.avroKeySchema(ctx)
	if schema == nil {
		return nil, err
	}
	for _, field := range schema.root.Fields {
		columns = append(columns, avrofile.ColumnOf(field))
	}
	return columns, nil
}

// knownColumns returns those that the topic has without a list in the job.
func (r *changesReader) knownColumns(ctx context.Context) ([]plugins.Column, error) {
	switch {
	case r.topic.config.Changes != changesByKey:
		return (&ReaderConfig{Column: r.shape.Column, Changes: r.topic.config.Changes}).columns(nil)
	case r.topic.Format != formatAvro:
		return recordColumns(plugins.KindString)[:2], nil
	}
	fields, err := r.topic.avroColumns(ctx)
	if err != nil {
		return nil, err
	}
	key, err := r.avroKeyColumns(ctx)
	if key == nil && r.topic.config.Key == nil {
		key = recordColumns(plugins.KindString)[:1]
	}
	return append(slices.DeleteFunc(key, func(c plugins.Column) bool { return indexOf(fields, c.Name) >= 0 }), fields...), err
}

// Describe implements plugins.Describer.
func (r *changesReader) Describe(ctx context.Context) ([]plugins.Column, error) {
	config, subject := r.topic.config, r.topic.subject()
	if _, err := r.topic.topic(ctx); err != nil {
		return nil, err
	}
	if err := r.findShape(ctx, true); err != nil {
		return nil, err
	}
	columns, err := r.knownColumns(ctx)
	if err == nil && config.Column != nil {
		columns, err = config.columns(columns)
	}
	if err != nil {
		return nil, err
	} else if columns == nil {
		hint := remedy.Hint("check changes and sourceTable, and set key for a table without one. For records without schemas, list the columns: %s",
			remedy.Reader("column", `[{"name":"id","type":"bigint"}]`))
		return nil, fault.Fatal(plugins.ReasonSchema, hint, "%s has no change that shows the types of its columns", subject)
	}
	for i := range columns {
		columns[i].Nullable = columns[i].Nullable || config.SpecialValue == specialNull && hasSpecialValues(columns[i].Kind)
	}
	key, err := r.ChangeKey(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range key {
		i := indexOf(columns, name)
		if i < 0 {
			return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("add it to column, or name the fields of the key with %s", remedy.Reader("key", "COLUMNS")), "the changes of %s find their rows by %s, which is no column", subject, name)
		}
		columns[i].Nullable = false
	}
	return columns, nil
}

// Define implements plugins.Definer.
func (r *changesReader) Define(ctx context.Context) (*plugins.Definition, error) {
	key, err := r.ChangeKey(ctx)
	d := &plugins.Definition{System: "kafka", Name: r.topic.Topic, Key: key, Columns: make([]plugins.ColumnDefinition, len(r.topic.setup.Columns))}
	return d, err
}

// Splits implements plugins.Splitter. The only split has no positions, because any record may replace any other.
func (r *changesReader) Splits(ctx context.Context, _ int) ([]plugins.Split, error) {
	end, err := r.topic.offsetsAt(ctx, latest)
	return []plugins.Split{{Label: "the last row of each key", Rows: -1, Data: []byte(jsonOf(end.String()))}}, err
}

// Open implements plugins.Reader. It reads all records.
// A copy or a diff therefore needs room for them in TMPDIR.
func (r *changesReader) Open(ctx context.Context, split plugins.Split, _ plugins.Position) error {
	if err := r.closeRows(); err != nil {
		return err
	}
	var location string
	_ = json.Unmarshal(split.Data, &location) // parseOffsets refuses what is no text
	until, ok := parseOffsets(location)
	if !ok {
		return fmt.Errorf("%s is no split of a topic of changes", split)
	}
	rows, gap, err := r.finalRows(ctx, r.topic.setup.Columns, func(offsets) offsets { return until })
	if gap != "" {
		return r.topic.refuseGap(gap)
	}
	if r.rows = rows; err == nil {
		rows.Incomplete().UseProgram(r.program)
	}
	return err
}

// RowsAt implements changelog.Replayer.
func (r *changesReader) RowsAt(ctx context.Context, end cdc.Position, columns []plugins.Column) (*changelog.FinalRows, error) {
	rows, _, err := r.finalRows(ctx, columns, func(first offsets) offsets {
		return offsets{first.topicID, parsePosition(end).next[digestOf(r.topic.Topic, first)]}
	})
	return rows, err
}

// finalRows returns the rows that the changes up to an end leave, or else says why the topic does not tell them.
func (r *changesReader) finalRows(ctx context.Context, columns []plugins.Column, endOf func(first offsets) offsets) (_ *changelog.FinalRows, gap string, _ error) {
	names, err := r.ChangeKey(ctx)
	if err != nil {
		return nil, "", err
	}
	var key []int
	for _, name := range names {
		key = append(key, indexOf(columns, name))
	}
	if slices.Contains(key, -1) {
		return nil, "", fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the key of %s has changed during the run", r.topic.subject())
	}
	first, err := r.topic.offsetsAt(ctx, earliest)
	if err != nil {
		return nil, "", err
	}
	until := endOf(first)
	if first, err = r.topic.startOfChanges(ctx, first, nil, until); err != nil {
		return nil, "", err
	}
	parser := r.topic.newParser(len(until.next))
	rows, err := changelog.OpenFinalRows(ctx, r, columns, key, func(add func(*cdc.Change) error) error {
		return r.topic.eachMerged(ctx, first, until, func(record *kgo.Record) error { return parser.pass(record, add) })
	})
	switch {
	case err != nil:
		return nil, "", err
	case parser.gap != "":
		return nil, parser.gap, rows.Close()
	}
	return rows, "", nil
}

// UseProgram implements transform.IncompleteReader.
func (r *changesReader) UseProgram(p *transform.Program) { r.program = p }

// IncompleteRows implements transform.IncompleteReader.
func (r *changesReader) IncompleteRows() []transform.IncompleteRow {
	return r.rows.Incomplete().IncompleteRows()
}

// Read implements plugins.Reader.
func (r *changesReader) Read(ctx context.Context, b *plugins.Batch) error {
	if r.rows == nil {
		return errors.New("read: no split is open")
	}
	return r.rows.Read(ctx, b)
}

func (r *changesReader) closeRows() (err error) {
	if r.rows != nil {
		err = r.rows.Close()
	}
	r.rows = nil
	return err
}

// Close implements plugins.Reader.
func (r *changesReader) Close() error { return errors.Join(r.closeRows(), r.topic.Close()) }

// LoggedTable implements cdc.Source. Its schema is the table of Canal.
func (r *changesReader) LoggedTable() (cdc.Table, string) {
	config := r.topic.config
	return cdc.Table{Server: strings.Join(config.Brokers, ",") + " " + config.Changes, Schema: config.SourceTable, Name: config.Topic}, ""
}

// Selection implements cdc.Source. Older records lack a column that the source has added, unless Avro gives it a default.
func (r *changesReader) Selection() string {
	c := r.topic.config
	parts := []any{c.Topic, c.Changes, c.SourceTable, c.Format, c.FieldDelimiter, c.NullFormat, c.Decimals, c.Column, c.Key}
	if c.Format == formatAvro {
		parts = append(parts, r.topic.setup.Columns)
	}
	if c.SpecialValue == specialNull {
		parts = append(parts, c.SpecialValue)
	}
	return jsonOf(parts)
}

// HasForgotten implements changelog.Replayer. Compaction keeps the last record of each key.
func (r *changesReader) HasForgotten(ctx context.Context) (bool, error) {
	first, err := r.topic.offsetsAt(ctx, earliest)
	if err != nil || slices.Max(first.next) == 0 {
		return false, err
	}
	settings, err := r.topic.retention(ctx)
	return settings[policyKey] != "compact", err
}

// OpenLog implements cdc.Source. The brokers know nothing of the consumer.
func (r *changesReader) OpenLog(ctx context.Context, _ string) (cdc.Log, error) {
	return &topicLog{lead: r.topic}, r.topic.connect(ctx)
}

// NewDecoder implements cdc.Source.
func (r *changesReader) NewDecoder(ctx context.Context, columns []plugins.Column) (cdc.Decoder, error) {
	key, err := r.ChangeKey(ctx)
	if err != nil {
		return nil, err
	}
	d, err := r.topic.newDecoder(ctx, columns, key)
	return &imageDecoder{decoder: d, ctx: context.WithoutCancel(ctx), source: r, isPlanned: map[string]bool{}}, err
}
