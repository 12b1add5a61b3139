package elasticsearch

import (
	"context"
	"slices"

	"github.com/tidwall/gjson"
)

// WrittenStore identifies the index behind the writer's name or alias; "" if there is none, or if the name has a date.
func (w *writer) WrittenStore(ctx context.Context) (string, error) {
	if w.config.name.dated() {
		return "", nil
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil {
		return "", err
	}
	return x.uuid(), nil
}

// ExtendsSourceKey reports whether the job reads whole indices, and adds documents whose id joins _id with other parts.
func (w *writer) ExtendsSourceKey() bool {
	source, isIndex := w.setup.Peer.(*ReaderConfig)
	addsDocuments := w.config.WriteMode != modeUpdate && w.config.WriteMode != modeDelete
	isComputed := w.setup.Transform != nil && w.setup.Transform.Changes(metaID)
	if !isIndex || !addsDocuments || isComputed {
		return false
	}
	if source.Query != nil && !gjson.GetBytes(source.Query, "match_all").Exists() {
		return false
	}
	l, err := w.newLayout(w.setup.Columns) // Map has reported the error
	isSourceID := func(p keyPart) bool { return p.column >= 0 && w.setup.Columns[p.column].Name == metaID }
	return err == nil && len(l.id) > 1 && slices.ContainsFunc(l.id, isSourceID)
}
