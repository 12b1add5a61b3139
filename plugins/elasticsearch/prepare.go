package elasticsearch

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// Prepare implements plugins.Committer. It creates what is missing of template, index and
// fields. Indices with a date in their name are created when their first row comes.
func (w *writer) Prepare(ctx context.Context) error {
	l, err := w.newLayout(w.setup.Columns)
	if err != nil {
		return err
	}
	if err := w.client.connect(ctx); err != nil {
		return err
	}
	if err := w.loadOriginal(ctx); err != nil {
		return err
	}
	if err := w.sendMapping(func() error { return w.ensureTemplate(ctx, l) }); err != nil || w.config.name.dated() {
		return err
	}
	var kept object
	if w.config.Cleanup {
		if kept, err = w.deleteIndex(ctx); err != nil {
			return err
		}
	}
	if w.switchesAlias {
		if err := w.createSuccessor(ctx, l); err != nil {
			return err
		}
	}
	switch err := w.ensureIndex(ctx, w.config.Index, l, kept); {
	case err != nil:
		return err
	case w.emptiesIndex():
		return w.emptyIndex(ctx)
	case w.config.syncs():
		return w.prepareSync(ctx)
	}
	return nil
}

// DeletedStore is plugins.TargetInfo.DeletedStore.
func (w *writer) DeletedStore(ctx context.Context) (string, error) {
	if !w.config.Cleanup && !w.emptiesIndex() && !w.config.syncs() {
		return "", nil
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil || w.config.Replace && x.name != w.config.Index { // the index behind an alias stays until the commit
		return "", err
	}
	return x.uuid(), nil
}

// deleteIndex returns the settings that the new index keeps.
func (w *writer) deleteIndex(ctx context.Context) (object, error) {
	if err := w.RestoreSettings(ctx); err != nil {
		return nil, err
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil {
		return nil, err
	}
	kept := flatSettings(x.settings)
	maps.DeleteFunc(kept, func(key string, _ any) bool {
		group, _, _ := strings.Cut(key, ".")
		return !slices.Contains(w.config.KeptSettings, group)
	})
	_, err = w.client.call(ctx, "delete index "+w.config.Index, "DELETE", pathOf(w.config.Index), nil)
	if err != nil && statusOf(err) != http.StatusNotFound {
		return nil, err
	}
	return kept, nil
}

// ensureIndex creates the index without fields and adds them afterwards. So the
// server's templates win over weft's choice of types.
func (w *writer) ensureIndex(ctx context.Context, name string, l *layout, kept object) error {
	if err := w.loadOriginal(ctx); err != nil {
		return err
	}
	x, err := w.findIndex(ctx, name)
	if err == nil && x == nil {
		if err = w.createIndex(ctx, name, kept); err == nil || isKind(err, "resource_already_exists_exception") {
			x, err = w.findIndex(ctx, name)
		}
	}
	if x == nil {
		return err
	}
	if err := w.noteFields(ctx, l, x); err != nil {
		return err
	}
	err = w.sendMapping(func() error {
		mapping := w.missingMapping(l, x)
		if len(mapping) == 1 && len(mapping["properties"].(object)) == 0 {
			return nil
		}
		return w.putMapping(ctx, x, mapping)
	})
	switch statusOf(err) {
	case http.StatusForbidden:
		w.setup.Log.Warn("the server chooses the types of new fields", "err", err)
	case http.StatusBadRequest:
		return w.errMapping(err)
	}
	return unlessForbidden(err)
}

func (w *writer) createIndex(ctx context.Context, name string, kept object) (err error) {
	op := "create index " + name
	if w.config.DataStream {
		_, err = w.client.call(ctx, op, "PUT", "/_data_stream"+pathOf(name), nil)
		return err
	}
	expected := &index{}
	if w.original.fields != nil {
		if expected, err = w.templatedIndex(ctx, name); err != nil {
			return err
		}
	}
	body := object{"settings": w.newSettings(expected, kept)}
	if mapping := w.original.firstMapping(expected); len(mapping) > 0 {
		body["mappings"] = w.typed(mapping)
	}
	_, err = w.client.call(ctx, op, "PUT", pathOf(name), body)
	return err
}

// typed returns the mapping of a new index or template in the form of the server's version.
func (w *writer) typed(mapping object) object {
	if w.client.version.hasTypes() {
		return object{w.mappingType(&index{}): mapping}
	}
	return mapping
}

// templatePriority is above that of the templates that come with Elasticsearch.
const templatePriority = 250

func (w *writer) ensureTemplate(ctx context.Context, l *layout) error {
	if w.config.Template == "" {
		return nil
	}
	path, body := "/_template", object{"settings": w.newSettings(&index{}, nil), "mappings": w.typed(w.missingMapping(l, &index{}))}
	if w.client.version.hasComposableTemplates() {
		path, body = "/_index_template", object{"template": body, "priority": templatePriority}
	}
	path += pathOf(w.config.Template)
	body["index_patterns"] = []string{w.config.name.wildcard()}
	if w.config.DataStream {
		body["data_stream"] = object{}
	}
	_, err := w.client.call(ctx, "look up template "+w.config.Template, "GET", path, nil)
	if statusOf(err) == http.StatusNotFound {
		_, err = w.client.call(ctx, "create template "+w.config.Template, "PUT", path, body)
	}
	return err
}
