package hive

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Rereader = (*writer)(nil)

// Reread implements plugins.Rereader. The values of dynamic partition columns come from the names of the partitions.
func (w *writer) Reread(ctx context.Context, unit plugins.Manifest, columns []plugins.Column) (plugins.Reader, plugins.Split, error) {
	own := &writer{warehouse: warehouse{Address: w.Address, find: w.find, connect: w.connect}, config: w.config, setup: w.setup} // w may be in use
	defer own.disconnect()
	if err := own.load(ctx); err != nil {
		return nil, plugins.Split{}, err
	}
	data := splitData{Keys: namesOf(own.planned.Keys)}
	inFiles := slices.DeleteFunc(slices.Clone(columns), func(c plugins.Column) bool { return indexOf(own.planned.Columns, c.Name) < 0 })
	withoutFiles := unit
	withoutFiles.Files = nil
	files, split, err := own.files.Reread(ctx, withoutFiles, inFiles)
	if err != nil {
		return nil, split, err
	}
	data.Parts, err = own.sealedParts(ctx, unit, nil)
	if plugins.ReasonOf(err) == plugins.ReasonGone && own.planned.IsStaged {
		return nil, split, fmt.Errorf("%s is transactional, and Hive has rewritten the rows after it had counted them: %w", own.fullName(), plugins.ErrNotReadable)
	}
	if plugins.ReasonOf(err) == plugins.ReasonGone { // a partition may have a custom location
		err = own.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
			loaded := map[string]bool{}
			for _, f := range unit.Files {
				loaded[f.Partition] = true
			}
			stored, err := own.findPartitions(ctx, client, t, func(name string) bool { return loaded[name] })
			if err == nil {
				data.Parts, err = own.sealedParts(ctx, unit, stored)
			}
			return err
		})
	}
	if err != nil {
		return nil, split, err
	}
	split.Data, err = json.Marshal(data)
	return &partReader{columns: columns, newFiles: func(context.Context, int) (fileReader, error) { return fileReader{files, inFiles}, nil }}, split, err
}

// sealedParts finds the files of a unit, before or after the commit.
func (w *writer) sealedParts(ctx context.Context, unit plugins.Manifest, stored map[string]*metastore.Partition) ([]part, error) {
	parts := make([]part, len(unit.Files))
	for i, sealed := range unit.Files {
		f, err := w.folder.SealedFile(ctx, unit, i, w.locationOf(sealed.Partition, stored))
		if err != nil {
			return nil, err
		}
		if f.Codec, err = w.planned.Format.codecOf(f.Name); err != nil {
			return nil, err
		}
		var list filesource.FileList
		list.Add(f)
		parts[i].Partition = sealed.Partition
		if parts[i].Files, err = json.Marshal(&list); err != nil {
			return nil, err
		}
	}
	return parts, nil
}
