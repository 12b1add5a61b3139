package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// exports removes the copies of its rows that the source has made for a run.
func (t *targetCleaner) exports(ctx context.Context, r *oldRun) (items []cleanItem, _ error) {
	places, err := r.folder.Exports(ctx)
	if len(places) == 0 {
		return nil, err
	}
	spec, why := t.spec(ctx, r.folder)
	if why != "" {
		return nil, fmt.Errorf("look for its export: %s", why)
	}
	reader, err := spec.NewReader(t.env.registry, r.id, nil, t.env.log)
	if err != nil {
		return nil, err
	}
	defer reader.Close() // it was never opened
	source, ok := plugins.As[plugins.Exporter](reader)
	if !ok { // the run was started again with another reader
		t.env.log.Warn("the exports of the run are not looked for", "run", r.id, "places", places)
		return nil, nil
	}
	for _, place := range places {
		found, err := source.Exported(ctx, place)
		if err == nil && t.yes {
			err = source.RemoveExport(ctx, place)
		}
		if err != nil {
			return items, fmt.Errorf("remove its export: %w", err)
		}
		for _, l := range found {
			items = append(items, newCleanItem(time.Now(), "export", r.id, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
		}
	}
	return items, nil
}
