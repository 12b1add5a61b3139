package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/plugins"
)

// ColumnMap says what becomes of the columns of one table. It is about the table's own transform: that of its rule,
// or that of a job with one table.
type ColumnMap struct {
	// Columns has those that the transform gets, and then those that it adds.
	Columns []MappedColumn `json:"columns"`
	// Target names the target of one of many tables.
	Target string `json:"target,omitempty"`
	// Remarks are those that are about no single column.
	Remarks []Remark `json:"remarks"`
	// FollowsJob says that the columns have already passed the transform of the job. Keys are the names for hmac.
	FollowsJob bool     `json:"follows_job,omitempty"`
	Keys       []string `json:"keys,omitempty"`
	// TransformError says why the transform does not fit. TargetError says why no column has a Target.
	TransformError *Error `json:"transform_error,omitempty"`
	TargetError    *Error `json:"target_error,omitempty"`

	source []plugins.Column
}

// MappedColumn is one column on its way. Source is nil for a new one, and Result for a dropped one.
type MappedColumn struct {
	Source *plugins.Column `json:"source,omitempty"`
	Result *plugins.Column `json:"result,omitempty"`
	Target *plugins.Column `json:"target,omitempty"`
	// Remarks name the losses.
	Remarks []Remark `json:"remarks,omitempty"`
}

// Columns asks source and target for the columns of a table. t is nil for an outline that IsSingle. It changes nothing.
func (c *Client) Columns(ctx context.Context, d *Outline, t *SourceTable) (*ColumnMap, error) {
	m, err := outline.Columns(ctx, c.env, d.outline, t)
	return convertPointer(m, publicColumnMap), exported(err)
}

// Check tells, without I/O, whether the transforms of a changed outline fit the columns of the source. rule is the index
// of the table's rule, or -1 for a job with one table.
func (m *ColumnMap) Check(d *Outline, rule int) error {
	return exported(d.outline.CheckTransforms(rule, m.source))
}

func publicColumnMap(v outline.ColumnMap) ColumnMap {
	return ColumnMap{Columns: convertAll(v.Columns, publicMappedColumn), Target: v.Target,
		Remarks: convertAll(v.Remarks, publicRemark), FollowsJob: v.FollowsJob, Keys: v.Keys,
		TransformError: convertPointer(v.TransformError, publicError),
		TargetError:    convertPointer(v.TargetError, publicError), source: v.Source}
}

func publicMappedColumn(v outline.MappedColumn) MappedColumn {
	return MappedColumn{Source: v.Source, Result: v.Result, Target: v.Target,
		Remarks: convertAll(v.Remarks, publicRemark)}
}
