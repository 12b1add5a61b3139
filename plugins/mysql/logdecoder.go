package mysql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/binlog"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// logDecoder decodes the images of the log with the decoder of queries.
type logDecoder struct {
	*decoder
	rewriter    binlog.Rewriter
	constants   []sqlread.Constant
	maxRowBytes int
}

// NewDecoder implements cdc.Source.
func (r *Reader) NewDecoder(ctx context.Context, columns []plugins.Column) (_ cdc.Decoder, err error) {
	defer func() { err = wire.WrapError("describe the rows of the log", err) }()
	selected, names, constants, err := r.LoggedColumns(columns)
	if err == nil {
		err = r.connect(ctx, 0)
	}
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		names[i] = quote(name)
	}
	defs, err := r.definitions(ctx, "SELECT "+strings.Join(names, ", ")+" FROM "+r.Job.FromItem(sqlread.Split{}))
	if err != nil {
		return nil, r.noteFailure(ctx, err)
	}
	result := make([]resultColumn, len(defs))
	for i, def := range defs {
		if err := r.MatchColumn(r.delivered(def), columns[selected[i]]); err != nil {
			return nil, sqlconn.Fatal("", plugins.ReasonChanged, "run the job again", "column %s: %w", def.Name, err)
		}
		result[i] = resultColumn{ColumnDefinition: def, column: r.delivered(def), batchIndex: selected[i], zero: r.zeroPolicyOf(def.Name), onZero: r.warnOfZero}
	}
	d := &logDecoder{decoder: newDecoder(result, 0, false), constants: constants, maxRowBytes: r.Setup.MaxRowBytes,
		rewriter: binlog.Rewriter{Columns: defs, WantsWallClocks: zoneOf(r.Setup) == ofDriver}}
	d.rewriter.Ask = func(expression string) (text string, _ error) {
		row, err := r.QueryRow(context.WithoutCancel(ctx), 0, "SELECT "+expression) // it has its own timeout
		sqlconn.Scan(row, &text)
		return text, wire.WrapError("convert a value of the log", err)
	}
	return d, nil
}

// Append implements cdc.Decoder.
func (d *logDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	row, err := d.rewriter.Row(layout, image)
	if err != nil {
		return err
	}
	if len(row) > d.maxRowBytes {
		return d.RefuseLarge(b, row[:min(len(row), sqlconn.PrefixBytes)], len(row), d.maxRowBytes)
	}
	if column, v := d.decodeRow(row, b.Columns); v < 0 {
		return d.RefuseValue(b, row, d.columns[column].Name, d.columns[column].column, refusals[v])
	}
	sqlread.EndRow(b, d.constants, len(row))
	return nil
}
