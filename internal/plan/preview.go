package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// PreviewLimits say how much a preview reads.
type PreviewLimits struct {
	Rows int
	// Bytes ends the reading after the batch that passes it.
	Bytes int64
	// ValueBytes cuts each value. Splits is how many splits, such as empty files, are opened in search of rows. 0 is no limit.
	ValueBytes, Splits int
	// SkipsFiltered leaves out the rows that a condition refuses, and reads on. Rows then have no Before, and only
	// their texts count as Bytes.
	SkipsFiltered bool
}

// ShortPreview has the limits for a web page.
var ShortPreview = PreviewLimits{Rows: 20, Bytes: 8 << 20, ValueBytes: 256, Splits: 100}

// Row is a row of a preview. A nil value is NULL.
type Row struct {
	// Before has the values of the source; nil if the reader refuses the row.
	Before []*string `json:"before"`
	// After has the values that the writer gets; nil if it does not get the row.
	After []*string `json:"after"`
	// Filtered says that a condition leaves the row out. Dirty says why reader, transform or the type of a target's
	// column refuses it.
	Filtered bool   `json:"filtered,omitempty"`
	Dirty    string `json:"dirty,omitempty"`
}

// Bytes is the size of the texts that the writer gets.
func (r Row) Bytes() (size int64) {
	for _, text := range r.After {
		if text != nil {
			size += int64(len(*text))
		}
	}
	return size
}

// PreviewWithin reads the first rows of the source of a Sketch. o.Spec.Preview must be set.
func PreviewWithin(ctx context.Context, o Options, s *Sketch, limits PreviewLimits) (rows []Row, err error) {
	if s.TransformError != nil {
		return nil, s.TransformError
	}
	plan := s.Plan
	if err := planSplits(ctx, o, plan, nil); err != nil {
		return nil, err
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	p := previewer{limits: limits, source: plan.Source, result: plan.Columns}
	if p.reader, _ = reader.(*transform.Reader); p.reader == nil {
		p.source, p.reader = plan.Columns, transform.NewReader(reader, transform.Options{Source: plan.Columns})
	}
	if plan.Target != nil {
		zone, _ := time.LoadLocation(o.Spec.Setting.Zone)                           // NewReader has checked it
		p.converter, _ = plugins.NewBatchConverter(plan.Columns, plan.Target, zone) // some writers convert in their own way
	}
	if _, err := p.reader.Export(ctx, plan.Splits, func(string) error { return errExport }); err != nil {
		return nil, err
	}
	for _, split := range plan.Splits[:min(len(plan.Splits), cmp.Or(limits.Splits, len(plan.Splits)))] {
		if p.isFull() {
			break
		}
		if err := p.read(ctx, split); err != nil {
			return nil, fmt.Errorf("read the first rows: %w", err)
		}
	}
	return p.rows[:min(len(p.rows), limits.Rows)], nil
}

// errExport stops an export before it creates its place.
var errExport = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "preview", Hint: "a run can read it",
	Err: errors.New("the server would have to export the whole source first")}

type previewer struct {
	limits         PreviewLimits
	reader         *transform.Reader
	source, result []plugins.Column
	converter      *plugins.BatchConverter // nil if the target is unknown
	rows           []Row
	bytes          int64
}

func (p *previewer) isFull() bool { return len(p.rows) >= p.limits.Rows || p.bytes >= p.limits.Bytes }

func (p *previewer) read(ctx context.Context, split plugins.Split) error {
	if err := p.reader.Open(ctx, split, ""); err != nil {
		return err
	}
	for skipped := 0; !p.isFull(); {
		b, first := plugins.NewBatch(p.result), len(p.rows)
		b.MaxRows = min(b.MaxRows, p.limits.Rows-first+skipped) // a search for rare rows takes ever larger batches
		var places []int                                        // in rows, of the rows of the source
		trace, err := p.reader.ReadTraced(ctx, b, func(source *plugins.Batch) { places = p.addSource(source) })
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		for _, e := range trace.Failed {
			row := &p.rows[places[e.Index]]
			row.Filtered, row.Dirty = false, causeOf(e)
		}
		for i, origin := range trace.Origins {
			row := &p.rows[places[origin]]
			row.Filtered, row.After = false, p.textsOf(p.result, b, i)
		}
		if p.converter != nil {
			var refused plugins.Refusals
			refused.Reset(b.Rows)
			p.converter.Convert(b, &refused)
			for _, e := range refused.Rows() {
				p.rows[places[trace.Origins[e.Index]]].Dirty = causeOf(e)
			}
		}
		if p.limits.SkipsFiltered {
			skipped += p.dropFiltered(first)
		}
	}
	return nil
}

// dropFiltered removes the filtered rows from an index on, and returns their number. It counts the bytes of the others.
func (p *previewer) dropFiltered(first int) (dropped int) {
	kept := slices.DeleteFunc(p.rows[first:], func(r Row) bool { return r.Filtered })
	for _, row := range kept {
		p.bytes += row.Bytes()
	}
	dropped, p.rows = len(p.rows)-first-len(kept), p.rows[:first+len(kept)]
	return dropped
}

// addSource adds the rows of a batch as filtered, and those that the reader has refused as dirty.
func (p *previewer) addSource(source *plugins.Batch) (places []int) {
	first := len(p.rows)
	p.rows = append(p.rows, make([]Row, source.Rows+len(source.Refused))...)
	for _, e := range source.Refused {
		p.rows[first+e.Index].Dirty = causeOf(e)
	}
	for i := range source.Rows {
		places = append(places, first+source.RowNumber(i))
		p.rows[places[i]].Filtered = true
	}
	if p.limits.SkipsFiltered {
		return places
	}
	p.bytes += source.BytesRead
	for i, place := range places {
		p.rows[place].Before = p.textsOf(p.source, source, i)
	}
	return places
}

func causeOf(e plugins.RowError) string {
	if e.Column == "" || strings.Contains(e.Cause, fmt.Sprintf("%q", e.Column)) {
		return e.Cause
	}
	return fmt.Sprintf("column %q: %s", e.Column, e.Cause)
}

// textsOf returns the values of a row for people.
func (p *previewer) textsOf(columns []plugins.Column, b *plugins.Batch, row int) []*string {
	texts := make([]*string, len(columns))
	for i, c := range columns {
		if v := &b.Columns[i]; !v.IsNull(row) {
			text := special.AppendText(nil, v, row, c.Scale)
			if most := p.limits.ValueBytes; most > 0 && len(text) > most {
				texts[i] = new(strings.ToValidUTF8(string(text[:most]), "") + "…")
			} else {
				texts[i] = new(strings.ToValidUTF8(string(text), "\ufffd"))
			}
		}
	}
	return texts
}
