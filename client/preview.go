package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/plugins"
)

// Preview has the first rows of a table, before and after the transforms. It includes the values of hidden columns.
type Preview struct {
	// Before are the columns of the source, After those that the writer gets.
	Before []plugins.Column `json:"before"`
	After  []plugins.Column `json:"after"`
	// Origins has for each column of After that of Before which it is or replaces; -1 for a new one.
	Origins []int        `json:"origins"`
	Rows    []PreviewRow `json:"rows"`
	// HasTarget says that the values were also held against the types of the target. Its constraints never are.
	HasTarget bool `json:"has_target"`
	// Encoding is the character set of a text file, as the job names it or as weft has guessed it.
	Encoding string `json:"encoding,omitempty"`
	// Remarks are those of the reader, the transforms and the writer.
	Remarks []Remark `json:"remarks,omitempty"`
}

// PreviewRow is a row of a Preview. Its values are cut after 256 bytes.
type PreviewRow = plan.Row

// Preview reads up to 20 rows of a table, within 20 seconds and about 8 MiB. t is nil for an outline that IsSingle. It
// changes nothing, and refuses settings that could. It ignores the position of an incremental job.
func (c *Client) Preview(ctx context.Context, d *Outline, t *SourceTable) (*Preview, error) {
	p, err := outline.ShortPreview(ctx, c.env, d.outline, t)
	return convertPointer(p, publicPreview), exported(err)
}

func publicPreview(v outline.Preview) Preview {
	return Preview{Before: v.Before, After: v.After, Origins: v.Origins, Rows: v.Rows, HasTarget: v.HasTarget,
		Encoding: v.Encoding, Remarks: convertAll(v.Remarks, publicRemark)}
}
