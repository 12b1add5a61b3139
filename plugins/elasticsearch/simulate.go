package elasticsearch

import (
	"context"
	"math"
	"net/http"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// simulateCreation lets the server judge the settings and fields of an index that weft will
// create. Otherwise a wrong analyzer is only found after cleanup has deleted the old index.
// The server can only simulate a template. That needs the privilege manage_index_templates.
func (w *writer) simulateCreation(ctx context.Context, l *layout, x *index) error {
	if x.uuid() != "" || w.config.DataStream || !w.client.version.hasComposableTemplates() {
		return nil
	}
	if err := w.loadOriginal(ctx); err != nil {
		return err
	}
	op, path := "try the settings and fields of index "+w.config.Index, "/_index_template/_simulate"
	body := object{"index_patterns": []string{x.name}, "priority": math.MaxInt32}
	answer, err := w.client.call(ctx, op, "POST", path, body)
	if statusOf(err)/100 == 4 || answer.Get("overlapping.0").Exists() {
		return nil // the user may not simulate, or another template may define what the job refers to
	}
	if err != nil {
		return err
	}
	err = w.sendMapping(func() error {
		body["template"] = object{"settings": w.newSettings(x, nil), "mappings": w.missingMapping(l, x)}
		_, err := w.client.call(ctx, op, "POST", path, body)
		return err
	})
	if statusOf(err) == http.StatusBadRequest {
		return w.errMapping(err)
	}
	return err
}

// errMapping explains that the server has refused the settings or fields of the target.
func (w *writer) errMapping(err error) error {
	if w.original.fields != nil {
		return fault.Fatal(plugins.ReasonSchema, `create the index with all its fields before the run, or set "dynamic": true`, "copy the mapping of the source: %w", err)
	}
	return fault.Fatal(plugins.ReasonSchema, `correct "settings", or the type and mapping of the column`, "%w", err)
}
