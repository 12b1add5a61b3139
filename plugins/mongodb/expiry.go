package mongodb

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// expires reports whether the server deletes old documents by the index.
// A sync writes an expired document again as long as the source has its row.
func (x index) expires() bool { return !x.Lifetime.IsZero() }

// hadRows is plugins.TargetInfo.HadRows. A TTL index may have emptied a collection, unless that was created again.
func (t *target) hadRows(ctx context.Context) (bool, error) {
	if name, err := t.FindRows(ctx); name != "" || err != nil {
		return name != "", err
	}
	indexes, err := t.visibleIndexes(ctx)
	if !slices.ContainsFunc(indexes, index.expires) {
		return false, err
	}
	notes, err := t.loadNotes(ctx)
	return !notes.isStale, err
}

// planExpiry sets survey.Expires. It warns of a TTL index whose field gets no dates, since the server ignores all other values.
func (t *target) planExpiry(ctx context.Context) (found []plugins.Finding, _ error) {
	indexes, err := t.visibleIndexes(ctx)
	indexes = slices.DeleteFunc(indexes, func(x index) bool { return !x.expires() })
	t.survey.Expires = len(indexes) > 0
	for _, x := range indexes {
		for _, c := range t.layout.columns {
			mayBeDate := hasClock(c) || c.Kind == plugins.KindDate || c.Kind == plugins.KindJSON || t.tool() != native
			if !mayBeDate && !x.Key.Lookup(c.Name).IsZero() {
				text := fmt.Sprintf("the TTL index %s will never remove these documents: it needs a date, but column %q is %s", x.Name, c.Name, c.Kind)
				found = append(found, plugins.Finding{Severity: plugins.Warn, Text: text}.
					WithAdvice(remedy.Hint("make it a time, as in %s", remedy.Column.To(c.Name+"=cast("+c.Name+" as timestamp)"))))
			}
		}
	}
	return found, err
}
