package enginetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Plugin returns the plugin "source" of one process. Its only setting is "table".
func (s *Source) Plugin(hook Hook) plugins.Plugin {
	return plugins.Plugin{
		Name: "source", Summary: "tables with a log, for tests",
		NewReaderConfig: func() plugins.Config { return new(sourceConfig) },
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			return &sourceReader{source: s, hook: hook, table: c.(*sourceConfig).Table, columns: setup.Columns}, nil
		},
		Source: sourceCatalog{s, hook},
	}
}

type sourceConfig struct {
	Table string `json:"table" doc:"The name of the table."`
}

func (*sourceConfig) Validate() []plugins.Finding { return nil }

// sourceCatalog lists the tables of a Source.
type sourceCatalog struct {
	source *Source
	hook   Hook
}

// List implements plugins.TableSource.
func (c sourceCatalog) List(ctx context.Context, _ plugins.Config, _ plugins.Setup, _ string) (list []plugins.Table, _ error) {
	if err := c.hook.ask(ctx, "source list", ""); err != nil {
		return nil, err
	}
	for _, name := range c.source.Tables() {
		list = append(list, plugins.Table{Name: name, Rows: -1, Bytes: -1})
	}
	return list, nil
}

// Select implements plugins.TableSource.
func (sourceCatalog) Select(_ plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	return plugins.Edits{"/table": tables[0].Name}, nil
}

// sourceReader reads one table of a Source. Each split has the rows of the moment at which it was opened.
type sourceReader struct {
	source   *Source
	hook     Hook
	table    string
	columns  []plugins.Column
	snapshot *changelog.RecordedSnapshot
	rows     []Row
	// isPage says that the rows have positions.
	isPage bool
}

var _ interface {
	plugins.Describer
	plugins.Definer
	plugins.Splitter
	plugins.SourceDescriber
	cdc.Source
	changelog.SnapshotRecorder
	changelog.PageReader
} = (*sourceReader)(nil)

// query returns the table as it is now, and the offset of that moment.
func (r *sourceReader) query(ctx context.Context, name string) (*sourceTable, cdc.Offset, error) {
	if err := r.hook.ask(ctx, name, r.table); err != nil {
		return nil, 0, err
	}
	r.source.mu.Lock()
	defer r.source.mu.Unlock()
	t := r.source.tables()[r.table]
	if t == nil {
		return nil, 0, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Err: fmt.Errorf("the source has no table %s", r.table)}
	}
	return t, r.source.end(), nil
}

// queryRows is query for a statement that names the columns of the plan.
func (r *sourceReader) queryRows(ctx context.Context, name string) (*sourceTable, cdc.Offset, error) {
	t, at, err := r.query(ctx, name)
	if err == nil && slices.ContainsFunc(r.columns, func(c plugins.Column) bool { return !slices.Contains(t.columnNames(), c.Name) }) {
		err = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: errors.New("the query names a column that does not exist")}
	}
	return t, at, err
}

// Describe implements plugins.Describer.
func (r *sourceReader) Describe(ctx context.Context) (columns []plugins.Column, _ error) {
	t, _, err := r.query(ctx, "source describe")
	if err != nil {
		return nil, err
	}
	for _, name := range t.columnNames() {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindInt64, Nullable: name != KeyColumn})
	}
	return columns, nil
}

// Define implements plugins.Definer.
func (r *sourceReader) Define(ctx context.Context) (*plugins.Definition, error) {
	t, _, err := r.query(ctx, "source describe")
	if err != nil {
		return nil, err
	}
	d := &plugins.Definition{System: "source", Name: r.table, Columns: make([]plugins.ColumnDefinition, len(r.columns))}
	if t.hasKey {
		d.Key = []string{KeyColumn}
	}
	for _, c := range t.columns {
		if i := slices.Index(namesOf(r.columns), c.name); i >= 0 && c.fill != nil {
			d.Columns[i].Default = &plugins.Default{Literal: new(strconv.FormatInt(*c.fill, 10))}
		}
	}
	return d, nil
}

// SourceInfo implements plugins.SourceDescriber.
func (r *sourceReader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.table, Bounds: plugins.NoBounds}
}

// share is the Data of a split: the rows whose ids leave the remainder Number when they are divided by Of.
type share struct{ Number, Of int64 }

// Splits implements plugins.Splitter. A table without a key has one split, and any other at most two.
func (r *sourceReader) Splits(ctx context.Context, want int) (splits []plugins.Split, _ error) {
	t, _, err := r.query(ctx, "source describe")
	if err != nil {
		return nil, err
	}
	want = min(want, 2)
	if !t.hasKey {
		want = 1
	}
	for id := range want {
		data, _ := json.Marshal(share{int64(id), int64(want)}) // numbers always marshal
		splits = append(splits, plugins.Split{ID: id, Label: fmt.Sprint("part ", id), Rows: -1, Data: data})
	}
	return splits, nil
}

// Open implements plugins.Reader. A split has no positions, so each attempt reads all of it.
func (r *sourceReader) Open(ctx context.Context, split plugins.Split, _ plugins.Position) error {
	var own share
	if err := json.Unmarshal(split.Data, &own); err != nil {
		return err
	}
	t, at, err := r.queryRows(ctx, "source scan")
	if err != nil {
		return err
	}
	rows := maps.Clone(t.rows)
	maps.DeleteFunc(rows, func(id int64, _ Row) bool { return id%own.Of != own.Number })
	r.rows, r.isPage = inOrder(rows), false
	if r.snapshot != nil {
		r.snapshot.Store(changelog.Snapshot(fmt.Sprint(at)))
	}
	r.source.mu.Lock()
	defer r.source.mu.Unlock()
	r.source.scans[r.table]++
	return nil
}

// OpenPage implements changelog.PageReader. A position is the last id.
func (r *sourceReader) OpenPage(ctx context.Context, _ plugins.Split, after plugins.Position, rows int) error {
	t, _, err := r.queryRows(ctx, "source range")
	if err != nil {
		return err
	}
	r.rows, r.isPage = pageOf(t.rows, string(after), rows), true
	return nil
}

// OpenKeys lets Read deliver the rows with some keys.
func (r *sourceReader) OpenKeys(ctx context.Context, _ []plugins.Column, keys []string) error {
	t, _, err := r.queryRows(ctx, "source look up")
	if err != nil {
		return err
	}
	r.rows = nil
	for _, key := range keys {
		if row := t.rows[idOf(key)]; row != nil && (r.source.MissedKey == 0 || idOf(key) != r.source.MissedKey) {
			r.rows = append(r.rows, row)
		}
	}
	return nil
}

// Read implements plugins.Reader. A small table takes several batches too, so that a kill can come between them.
func (r *sourceReader) Read(ctx context.Context, b *plugins.Batch) error {
	if len(r.rows) == 0 {
		return io.EOF
	}
	if err := r.hook.ask(ctx, "source read", r.table); err != nil {
		return err
	}
	b.MaxRows = min(b.MaxRows, max(len(r.rows)/2, 4))
	for ; len(r.rows) > 0 && !b.Full(); r.rows = r.rows[1:] {
		r.rows[0].appendTo(b, r.columns)
		if r.isPage {
			b.Position = plugins.Position(fmt.Sprint(r.rows[0][KeyColumn]))
		}
	}
	return nil
}

// Close implements plugins.Reader.
func (r *sourceReader) Close() error { return nil }

// RecordSnapshots implements changelog.SnapshotRecorder. A snapshot is the offset at which a split was opened.
func (r *sourceReader) RecordSnapshots(into *changelog.RecordedSnapshot) { r.snapshot = into }

// LoggedTable implements cdc.Source.
func (r *sourceReader) LoggedTable() (cdc.Table, string) {
	return cdc.Table{Server: "source", Name: r.table}, ""
}

// SelectsInSQL implements changelog.RowFinder.
func (r *sourceReader) SelectsInSQL() bool { return false }

// Selection implements cdc.Source.
func (r *sourceReader) Selection() string { return r.table }

// OpenLog implements cdc.Source. A Source has one consumer, whatever its name.
func (r *sourceReader) OpenLog(ctx context.Context, _ string) (cdc.Log, error) {
	if err := r.hook.ask(ctx, "log open", ""); err != nil {
		return nil, err
	}
	r.source.mu.Lock()
	defer r.source.mu.Unlock()
	return &sourceLog{source: r.source, hook: r.hook, primary: len(r.source.forks)}, nil
}

// NewDecoder implements cdc.Source.
func (r *sourceReader) NewDecoder(_ context.Context, columns []plugins.Column) (cdc.Decoder, error) {
	return imageDecoder(columns), nil
}

// onlyKey is the layout of an image that lacks all other values. Any other layout is the definition of its table.
const onlyKey = "key"

func imageOf(row Row) []byte {
	if row == nil {
		return nil
	}
	image, _ := json.Marshal(row) // numbers always marshal
	return image
}

// imageDecoder decodes the images for these columns. A column that is newer than an image is NULL.
type imageDecoder []plugins.Column

// Append implements cdc.Decoder.
func (d imageDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	if layout == onlyKey && len(d) > 1 {
		return cdc.ErrIncomplete
	}
	var row Row
	if err := json.Unmarshal(image, &row); err != nil {
		return err
	}
	row.appendTo(b, d)
	return nil
}
