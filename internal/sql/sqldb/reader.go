package sqldb

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// NewContentsReader returns a reader of all columns of a table in the target.
func (db *Database) NewContentsReader(table sqlconn.Table, setup plugins.Setup) (plugins.Reader, error) {
	setup.Syncs = db.Setup.Syncs
	newReader := db.connector.Reader
	if d, ok := db.connector.(DateTextConnector); ok && slices.ContainsFunc(db.Setup.Columns, sqlddl.IsDateText) {
		newReader = d.DateTextReader
	}
	reader, err := newReader(nil, setup)
	if err != nil {
		return nil, err
	}
	reader.(TableReader).ReadTable(table)
	return reader, nil
}

// DateTextConnector is the Connector of a System with DateTextsOf.
type DateTextConnector interface {
	// DateTextReader is Connector.Reader, but delivers all dates as the server's texts.
	DateTextReader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error)
}

// TableReader reads the target table back.
type TableReader interface {
	plugins.Reader
	plugins.Describer
	plugins.Splitter
	// ReadTable makes it a reader of one given table.
	ReadTable(t sqlconn.Table)
}

// NewTableReader returns a reader of the written columns of a table.
func (db *Database) NewTableReader(t sqlconn.Table, columns []plugins.Column) (TableReader, error) {
	setup := db.Setup
	setup.Columns, setup.Dialect, setup.StartLocation, setup.Consistency = nil, plugins.DialectNative, "", ""
	setup.Transform = nil
	names := make(sqlconn.Columns, len(columns))
	for i, c := range columns {
		if names[i].Name = c.Name; c.SourceType == NotWritten {
			names[i].Value = new(jobsetting.Text("null"))
		}
	}
	newReader := db.connector.Reader
	if d, ok := db.connector.(DateTextConnector); ok && slices.ContainsFunc(columns, sqlddl.IsDateText) {
		newReader = d.DateTextReader
	}
	r, err := newReader(names, setup)
	if err != nil {
		return nil, err
	}
	source := r.(TableReader)
	source.ReadTable(t)
	return source, nil
}

// DescribeReadBack returns the columns of a reader, and their converter to the written ones. It closes the reader on error.
func DescribeReadBack(ctx context.Context, table TableReader, columns []plugins.Column, zone *time.Location) ([]plugins.Column, *plugins.BatchConverter, error) {
	from, err := table.Describe(ctx)
	if err != nil {
		return nil, nil, errors.Join(err, table.Close())
	}
	if lister, ok := table.(sqlread.SchemaLister); ok && slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Tagged }) {
		for i, c := range columns {
			from[i].Tagged = c.Tagged
		}
		lister.Shared().Setup.Columns = from
	}
	convert, err := plugins.NewBatchConverter(from, withLimitsOf(from, columns), zone)
	if err != nil {
		return nil, nil, errors.Join(err, table.Close())
	}
	return from, convert, nil
}

// withLimitsOf returns the planned columns without the limits that a table has given up during the run.
func withLimitsOf(stored, planned []plugins.Column) []plugins.Column {
	columns := slices.Clone(planned)
	for i := range min(len(stored), len(columns)) {
		c := &columns[i]
		if (c.Kind == plugins.KindString || c.Kind == plugins.KindBytes) && sqlddl.Covers(stored[i], *c) {
			c.Length = stored[i].Length
		}
		c.Nullable = c.Nullable || stored[i].Nullable
	}
	return columns
}
