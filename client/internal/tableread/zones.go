package tableread

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// UseColumnZones lets a target deliver its times as they were written. It returns the zones for the texts of the source.
func (s Table) UseColumnZones(ctx context.Context, source []plugins.Column, pairs []rowdiff.Pair) (zones map[string]*time.Location, err error) {
	if s.Sketch == nil {
		return nil, nil
	}
	reader, err := s.NewReader()
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	zoned := abilities.OfReader(reader).ZonedReader
	if zoned == nil {
		return nil, nil
	}
	if zones, err = zoned.ColumnZones(ctx); err != nil {
		return nil, err
	}
	for _, p := range pairs {
		own, other := &s.Columns[p[rowdiff.Target]], source[p[rowdiff.Source]]
		if zones[own.Name] == nil {
			continue
		}
		if own.List != nil && other.List != nil {
			own.List = new(*own.List)
			own, other = &own.List.Element, other.List.Element
		}
		if own.Kind == plugins.KindTimestamp && (other.Kind == plugins.KindDatetime || other.Kind == plugins.KindDate) {
			own.Kind = plugins.KindDatetime
		}
	}
	return zones, nil
}

// HasOnlyMilliseconds reports whether the writer of a target has cut its times.
func (s Table) HasOnlyMilliseconds() (_ bool, err error) {
	if s.Sketch == nil {
		return false, nil
	}
	reader, err := s.NewReader()
	if err != nil {
		return false, err
	}
	defer job.Close("reader", reader, &err)
	return abilities.OfReader(reader).MillisecondReader != nil, nil
}
