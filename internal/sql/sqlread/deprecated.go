package sqlread

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// The readers of the packages mysql and postgresql were released with these methods, so other modules
// may call them. weft does not.

// Deprecated: Use QueryRow.
func (r *Reader) Row(ctx context.Context, endpoint int, query string) ([]*string, error) {
	return r.db.QueryRow(ctx, endpoint, query)
}

// Deprecated: Use QueryColumns.
func (r *Reader) Columns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.db.QueryColumns(ctx, endpoint, query)
}

// Deprecated: Use ResultColumns.
func (r *Reader) Result(ctx context.Context, endpoint int, query string) ([]plugins.Column, error) {
	return r.db.ResultColumns(ctx, endpoint, query)
}

// Deprecated: Use CheckQuery.
func (r *Reader) Parse(ctx context.Context, endpoint int, query string) error {
	return r.db.CheckQuery(ctx, endpoint, query)
}

// Deprecated: Use DescribeServer.
func (r *Reader) Greet(ctx context.Context, endpoint int) (string, error) {
	return r.db.DescribeServer(ctx, endpoint)
}

// Deprecated: Use WrapError.
func (r *Reader) Fault(op string, err error) error { return r.db.WrapError(op, err) }

// Deprecated: Use IsTableMissing.
func (r *Reader) IsMissing(err error) bool { return r.db.IsTableMissing(err) }

// Deprecated: Use FetchRows.
func (r *Reader) Fill(ctx context.Context, b *plugins.Batch) error { return r.db.FetchRows(ctx, b) }

// Deprecated: Use EndSplit.
func (r *Reader) End(ctx context.Context) error { return r.db.EndSplit(ctx) }

// Deprecated: Use NextAutoIncrement.
func (r *Reader) Next(ctx context.Context, endpoint int, table, column string) (string, error) {
	return r.db.(AutoIncrementer).NextAutoIncrement(ctx, endpoint, table, column)
}

// Deprecated: Use IsCharsetMismatch.
func (r *Reader) IsForeign(err error) bool { return r.db.(Estimator).IsCharsetMismatch(err) }

// Deprecated: Use IdleLimit.
func (r *Reader) WaitLimit() time.Duration { return r.db.(Suspender).IdleLimit() }

// Deprecated: Use SourceInfo.
func (r *Reader) Datasets() (list []plugins.Dataset) {
	for _, resource := range r.resources() {
		list = append(list, resource.Dataset)
	}
	return list
}

// Place is what Places returns.
type Place struct {
	Addresses, Schemas []string
	Database, Name     string
	IsPart             bool
}

// String names the table in a message.
func (p Place) String() string { return plugins.Resource{Database: p.Database, Table: p.Name}.String() }

// Deprecated: Use SourceInfo.
func (r *Reader) Places() (list []Place) {
	for _, t := range r.resources() {
		list = append(list, Place{Addresses: t.Servers, Schemas: t.Schemas, Database: t.Database, Name: t.Table})
	}
	return list
}

// Deprecated: Use LookBackBelow and LookBackAtAll.
func (r *Reader) LookBack(ctx context.Context, floor string) (rows int64, _ error) {
	back, err := r.lookBackOfPosition(ctx, floor)
	if err != nil {
		return 0, err
	}
	return r.LookBackAtAll(ctx, back)
}

// Deprecated: Use LookBackBelow and IsUniqueWithLookBack.
func (r *Reader) IsUniqueInLookBack(ctx context.Context, floor, column string) (bool, error) {
	back, err := r.lookBackOfPosition(ctx, floor)
	if err != nil {
		return false, err
	}
	return r.IsUniqueWithLookBack(ctx, back, column)
}

func (r *Reader) lookBackOfPosition(ctx context.Context, floor string) (LocationRange, error) {
	var positions Increments
	for _, increment := range r.increments {
		positions = append(positions, Increment{From: increment.From})
	}
	return r.LookBackBelow(ctx, positions.Location(), floor)
}
