package elasticsearch

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// check connects and then calls more, which returns the setting that its error is about.
func (c *client) check(ctx context.Context, more func(*fault.Findings) (key string, err error)) []plugins.Finding {
	if err := c.connect(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("address", err)}
	}
	var found fault.Findings
	found.Report(plugins.OK, "address", "connected to %s at %s", c.version.name, c.config.nodes[c.node].Host)
	if key, err := more(&found); err != nil {
		found = append(found, plugins.FindingOf(key, err))
	}
	return found
}

// Check implements plugins.Checker.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	return r.client.check(ctx, func(found *fault.Findings) (string, error) {
		list, err := r.sources(ctx)
		if err != nil {
			return "index", err
		}
		count, err := r.client.count(ctx, r.query(), r.config.Index...)
		if err != nil {
			return "query", err
		}
		found.Report(plugins.OK, "index", "%s has %d documents to read", strings.Join(r.config.Index, ","), count)
		for _, x := range list {
			if x.mapping.Get("_source.excludes.0").Exists() || x.mapping.Get("_source.includes.0").Exists() {
				found.Report(plugins.Warn, "index", "index %s leaves some fields out of _source; they are read as NULL", x.name)
				break
			}
		}
		storesUnmapped := func(x *index) bool {
			return slices.Contains([]string{"false", "runtime"}, x.mapping.Get("dynamic").String())
		}
		if i := slices.IndexFunc(list, storesUnmapped); i >= 0 && len(r.config.Column) == 0 && !r.readsDocuments(ctx) {
			found.Report(plugins.Warn, "column", "documents of index %s can have fields that its mapping lacks; to read them, name them or _source in column", list[i].name)
		}
		r.checkDerived(found, list)
		return "index", r.checkClosed(ctx, found, list)
	})
}

// checkDerived warns of columns whose values a search shows, but the documents lack.
func (r *reader) checkDerived(found *fault.Findings, list []*index) {
	for _, spec := range r.config.Column {
		for _, x := range list {
			if how := x.derivation(spec.Name); how != "" && spec.Value == nil {
				found.Report(plugins.Warn, "column", "field %q of index %s %s; weft reads _source, and so NULL where a document lacks the field", spec.Name, x.name, how)
				break
			}
		}
	}
}

// checkClosed warns of closed indices that a pattern matches. The server leaves them out without a word.
func (r *reader) checkClosed(ctx context.Context, found *fault.Findings, open []*index) error {
	names := strings.Join(r.config.Index, ",")
	if !strings.Contains(names, "*") && names != "_all" {
		return nil
	}
	answer, err := r.client.call(ctx, "look up index "+names, "GET", pathOf(names)+"/_settings/index.uuid?expand_wildcards=open,closed", nil)
	closed := answer.Map()
	for _, x := range open {
		delete(closed, x.name)
	}
	if len(closed) > 0 {
		found.Report(plugins.Warn, "index", "closed indices are not read: %.300s; open them, or leave them out of index", strings.Join(slices.Sorted(maps.Keys(closed)), ", "))
	}
	return unlessForbidden(err)
}

// readsDocuments says that the reader delivers whole documents.
func (r *reader) readsDocuments(ctx context.Context) bool {
	columns, _ := r.Describe(ctx) // the plan reports its error
	return slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Name == metaSource })
}

// Check implements plugins.Checker.
func (w *writer) Check(ctx context.Context) []plugins.Finding {
	return w.client.check(ctx, func(found *fault.Findings) (string, error) {
		if _, err := w.expectedIndex(ctx); err != nil {
			return "index", err
		}
		return "index", w.checkIndex(ctx, found)
	})
}

// checkNames looks at aliases and pipeline. Map calls it, so that every run does it before Prepare.
func (w *writer) checkNames(ctx context.Context) error {
	for _, alias := range w.config.Alias {
		list, err := w.client.indices(ctx, alias)
		if unlessForbidden(err) != nil && statusOf(err) != http.StatusNotFound {
			return err
		}
		if alias == w.config.Index || len(list) == 1 && list[0].name == alias {
			return fault.Fatal(plugins.ReasonExists, "choose another alias", "alias %s is the name of an index", alias)
		}
	}
	name := w.config.Pipeline
	if name == "" || name == "_none" {
		return nil
	}
	_, err := w.client.call(ctx, "look up pipeline "+name, "GET", "/_ingest/pipeline"+pathOf(name), nil)
	if statusOf(err) == http.StatusNotFound {
		return fault.Fatal(plugins.ReasonNotFound, "", "pipeline %s does not exist", name)
	}
	return unlessForbidden(err)
}

func (w *writer) checkIndex(ctx context.Context, found *fault.Findings) error {
	x, err := w.findIndex(ctx, w.config.name.wildcard())
	switch {
	case err != nil:
		return err
	case x == nil:
		found.Report(plugins.Note, "index", "index %s does not exist and will be created", w.config.Index)
		return nil
	case w.config.Cleanup:
		found.Report(plugins.Note, "cleanup", "index %s will be deleted and created again", x.name)
	case w.config.Replace && x.name != w.config.Index:
		found.Report(plugins.Note, "replace", "a new index will take the place of %s behind the alias %s", x.name, w.config.Index)
		return nil
	case strings.EqualFold(x.settings.Get("translog.durability").Str, "async"):
		found.Report(plugins.Warn, "index", "index %s has translog.durability async: a node that crashes loses documents that it has confirmed", x.name)
	}
	if saved := metaOf(x)[savedSettings]; saved != nil && !w.config.FastLoad {
		found.Report(plugins.Warn, "index", "a run with fastLoad has turned off refresh and replicas of index %s and has not restored %s", x.name, saved)
	}
	if w.config.DataStream || w.config.name.dated() { // a probe could create an index or end in a failure store
		return nil
	}
	if err := w.probe(ctx, x); err != nil {
		return err
	}
	found.Report(plugins.OK, "index", "index %s can be written", x.name)
	return nil
}

// probe sends an action that cannot succeed. The server checks privileges and blocks first.
func (w *writer) probe(ctx context.Context, x *index) error {
	lines := `{"` + w.config.action() + `":{"_id":%q,"pipeline":"_none"}}` + "\n{\n"
	switch w.config.WriteMode {
	case modeUpdate, modeUpsert:
		lines = `{"update":{"_id":%q}}` + "\n" + `{"doc":{}}` + "\n"
	case modeDelete:
		lines = `{"delete":{"_id":%q,"if_seq_no":0,"if_primary_term":1}}` + "\n"
	}
	op := "write to index " + w.config.Index
	answer, err := w.client.do(ctx, request{op: op, method: "POST", path: w.bulkPath(x), lines: fmt.Appendf(nil, lines, "weft-check-"+rand.Text())})
	if err == nil {
		err = classify(op, newServerError(int(answer.Get("items.0.*.status").Int()), answer.Get("items.0.*.error")))
	}
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonPermission || reason == plugins.ReasonSpace || statusOf(err) == 0 || isKind(err, "index_closed_exception") {
		return err
	}
	return nil
}
