package logsync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A comparison reads rows that are newer than the log range, each at its own moment. To show one state of the source, its
// group reads all rows again that the log has changed since the log range, in one view.

// maxLaterBytes limits these changes. With more, the group commits as it is, and the next stream completes it.
const maxLaterBytes = 32 << 20

// LaterChanges returns the changes since a log range of some tables and of those that foreign keys link to them, by table.
// It returns nil if the log cannot tell them all.
func (s *Sync) LaterChanges(ctx context.Context, w *changelog.LogRange, names []string) (found map[string][]cdc.Change, _ error) {
	lead := slices.IndexFunc(s.tables, func(t table) bool { return t.name == names[0] && t.database != "" })
	if lead < 0 {
		return nil, nil
	}
	groups, err := s.linkedGroups(ctx, s.tables[lead])
	if err != nil {
		return nil, err
	}
	var linked []string
	var sources []cdc.Table
	for _, group := range groups {
		if !slices.ContainsFunc(group, func(name string) bool { return slices.Contains(names, name) }) {
			continue
		}
		for _, name := range group {
			at := slices.IndexFunc(s.tables, func(t table) bool { return t.name == name })
			if at < 0 || len(s.tables[at].shards) > 1 || w.Parts[name] == nil || w.Parts[name].Unlogged != "" {
				return nil, nil
			}
			linked, sources = append(linked, name), append(sources, s.tables[at].shards[0])
		}
	}
	if err := s.takeTurn(ctx); err != nil {
		return nil, err
	}
	defer func() { <-s.turn }()
	err = s.withLog(ctx, func(log cdc.Log) error {
		if _, err := log.Inspect(ctx, sources); err != nil {
			return err
		}
		end, err := log.End(ctx)
		if err != nil {
			return err
		}
		changes, err := changelog.ReadInMemory(ctx, log, sources, w.End, end, maxLaterBytes)
		if changes != nil {
			found = map[string][]cdc.Change{}
		}
		for i, list := range changes {
			if len(list) > 0 {
				found[linked[i]] = list
			}
		}
		return err
	})
	return found, err
}

// takeTurn interrupts the stream, because a slot of PostgreSQL has one reader at a time.
func (s *Sync) takeTurn(ctx context.Context) error {
	for {
		select {
		case s.turn <- struct{}{}:
			return nil
		case s.yield <- struct{}{}:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
