package clickhouse

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// layoutOfSource has what a new table takes over from a source in ClickHouse. An empty key is not taken over.
type layoutOfSource struct {
	sortingKey, partitionKey string
	// Each is the text by which the reader's definition names that key.
	omittedOrder, omittedPartitions string
}

func (t *table) omittedOrder() plugins.Omission { return omission.Note("ORDER BY " + t.sortingKey) }

func (t *table) omittedPartitions() plugins.Omission {
	return omission.Note("PARTITION BY " + t.partitionKey)
}

// copyLayout takes each key whose columns arrive unchanged, unless the job chooses another. An older server may lack its functions.
func (w *writer) copyLayout(ctx context.Context, wanted []column) error {
	w.copied = layoutOfSource{}
	peer, _ := w.setup.Peer.(*ReaderConfig)
	if peer == nil || peer.Table == "" || len(w.config.Column) > 0 || w.design.Key != nil {
		return nil
	}
	source := client{Connection: &peer.Connection}
	defer source.Close()
	t, err := source.findTable(ctx, peer.Table)
	if t == nil || err != nil || source.release() > w.release() {
		return err
	}
	arrives := func(key string) bool {
		return key != "" && !slices.ContainsFunc(t.columns, func(c column) bool {
			at := indexOf(wanted, c.name)
			isChanged := at < 0 || compact(wanted[at].typeName) != compact(c.typeName) || w.setup.Transform != nil && w.setup.Transform.Changes(c.name)
			return isChanged && mentions(key, c.name)
		})
	}
	if len(w.key()) == 0 && arrives(t.sortingKey) {
		w.copied.sortingKey, w.copied.omittedOrder = strings.Join(expressionsOf(t.sortingKey), ", "), t.omittedOrder().Text
	}
	if len(w.config.Partition) == 0 && arrives(t.partitionKey) {
		w.copied.partitionKey, w.copied.omittedPartitions = strings.Join(expressionsOf(t.partitionKey), ", "), t.omittedPartitions().Text
	}
	return nil
}

// omitted returns what the source has, and a new table does not take over.
func (w *writer) omitted() []string {
	if w.setup.Definition == nil {
		return nil
	}
	return without(w.setup.Definition.Omitted, []string{w.copied.omittedOrder, w.copied.omittedPartitions})
}
