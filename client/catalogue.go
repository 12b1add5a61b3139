package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/plugins"
)

// Catalogue has the tables of a source, as they were at one time. It serves all outlines with the same SourceID.
type Catalogue struct {
	Listed  time.Time
	schemas map[string][]plugins.Table
}

// SourceTable is a table of a Catalogue, with the rule that takes it.
type SourceTable = tables.Assigned

// Catalogue lists the schemas that the rules of an outline name, or else that of its connection. It changes nothing.
func (c *Client) Catalogue(ctx context.Context, d *Outline) (*Catalogue, error) {
	result, err := outline.ListCatalogue(ctx, c.env, d.outline)
	return convertPointer(result, publicCatalogue), exported(err)
}

// Tables applies the rules of an outline, without I/O. It returns all tables, also with the error for which a run would
// refuse a rule.
func (c *Catalogue) Tables(d *Outline) ([]SourceTable, error) {
	result, err := convertPointer(c, Catalogue.internal).Tables(d.outline)
	return result, exported(err)
}

// TableKey is what the source says about the key of a table.
type TableKey struct {
	// Columns are those of the primary key. IsMissing says that the source knows keys, and the table has none.
	Columns   []string `json:"columns,omitempty"`
	IsMissing bool     `json:"missing,omitempty"`
	// Growing are the columns whose types fit increColumn.
	Growing []string `json:"growing,omitempty"`
	// Times are those of Growing that have a time of day.
	Times []string `json:"times,omitempty"`
	// HasLog says that a sync can read the changes of the table from the log of the source.
	HasLog bool `json:"log,omitempty"`
	// Sheets are those of a workbook.
	Sheets []string `json:"sheets,omitempty"`
	// Problem says why the table cannot be read, or is empty.
	Problem string `json:"problem,omitempty"`
}

// Keys returns the keys of up to 200 tables, in their order. It asks only sources that have keys.
func (c *Client) Keys(ctx context.Context, d *Outline, list []SourceTable) ([]TableKey, error) {
	result, err := outline.Keys(ctx, c.env, d.outline, list)
	return convertAll(result, publicTableKey), exported(err)
}

func publicCatalogue(v outline.Catalogue) Catalogue {
	return Catalogue{Listed: v.Listed, schemas: v.BySchema}
}

func (c Catalogue) internal() outline.Catalogue {
	return outline.Catalogue{Listed: c.Listed, BySchema: c.schemas}
}

func publicTableKey(v outline.TableKey) TableKey { return TableKey(v) }
