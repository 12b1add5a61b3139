package hbase

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// distinctKey returns the columns of the row key, if that key or the cells of its row show their values.
func (l *layout) distinctKey() (key []int) {
	for _, f := range l.keyFields {
		if !slices.Contains(key, f.source) {
			key = append(key, f.source)
		}
	}
	if !l.showsValues() && l.keyCells() == nil {
		return nil
	}
	if l.config.sourceKey == nil || !l.showsValues() { // the digest in stored records depends on this order
		slices.Sort(key)
	}
	return key
}

// keysOf returns the keys of converted rows that are not refused. It leaves out a key whose stored row belongs to other values.
func (w *writer) keysOf(ctx context.Context, b *plugins.Batch, _ []plugins.Column, refused *plugins.Refusals) (keys []string, err error) {
	var e encoder
	if e.layout, err = newLayout(w.config, w.setup.Columns, w.setup.Zone); err != nil {
		return nil, err
	}
	e.encodeKeys(b, refused)
	var rows []int
	var rowKeys [][]byte
	for i := range b.Rows {
		if !refused.Has(i) {
			rows = append(rows, i)
			rowKeys = append(rowKeys, e.keys.Bytes(i))
		}
	}
	owners, err := w.findOwners(ctx, rowKeys)
	if err != nil {
		return nil, err
	}
	for n, key := range rowKeys {
		if !owners[string(key)].isOtherThan(e.partsOf(rows[n])) {
			keys = append(keys, string(rowkey.JoinKey(string(key))))
		}
	}
	return keys, nil
}

// lookUpKeys visits those of the keys whose rows exist without a mark.
func (w *writer) lookUpKeys(ctx context.Context, joined []string, visit plugins.KeyVisitor) error {
	client, err := w.connect()
	if err != nil {
		return err
	}
	mark, err := w.markLayout()
	if err != nil {
		return err
	}
	var keys, found [][]byte
	for _, key := range joined {
		keys = append(keys, []byte(*rowkey.Values(key)[0]))
	}
	err = client.Get(ctx, w.config.table, keys, nil, func(i int, cells []hbaseclient.Cell) {
		if len(cells) > 0 {
			found = append(found, keys[i])
		}
	})
	if err != nil {
		return err
	}
	return w.visitLive(ctx, mark, found, visit)
}
