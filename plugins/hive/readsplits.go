package hive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/plugins"
)

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, want int) (splits []plugins.Split, _ error) {
	err := r.viaFilesOrServer(ctx, func() error {
		l, err := r.list(ctx)
		if err == nil {
			if r.beginsWithLast {
				slices.Reverse(l.partitions)
			}
			r.listed = l
			splits, err = r.cut(ctx, l, want)
		}
		return err
	}, func(s *hiveserver.Session, why string) error {
		e, err := r.planExport(ctx, s, why)
		if err == nil {
			r.exported = e
			splits, err = exportSplits(e, want)
		}
		return err
	})
	if err == nil && r.exported == nil {
		err = r.refuseBypassOfRanger()
	}
	return splits, err
}

// cut makes the splits of a listing. Large partitions are cut, and small ones are put together.
func (r *reader) cut(ctx context.Context, l *listing, want int) (_ []plugins.Split, err error) {
	splitters := make([]filesource.Splitter, len(l.layouts))
	for i, layout := range l.layouts {
		decoder, _, err := r.newDecoder(layout, l.keys)
		if err != nil {
			return nil, err
		}
		splitters[i] = filesource.Splitter{Traits: decoder.Traits(), Codec: func(f filesource.File) (string, error) { return f.Codec, nil }}
	}
	var total int64
	for _, p := range l.partitions {
		total += p.files.Bytes
	}
	target := total/int64(max(want, 1)) + 1
	var groups []*splitData
	var bytes, files int64 // of the last group
	for _, p := range l.partitions {
		size, count := p.files.Bytes, int64(p.files.Count)
		if size == 0 {
			continue
		}
		splitter := splitters[p.layout]
		pieces, err := splitter.Split(p.files, int(size/target)+1)
		if err != nil {
			return nil, err
		}
		n := int64(len(pieces))
		for _, piece := range pieces {
			if groups == nil || bytes+size/n/2 >= target || files >= filesource.MaxFiles {
				groups, bytes, files = append(groups, &splitData{Keys: l.keys}), 0, 0
			}
			g := groups[len(groups)-1]
			g.Parts = append(g.Parts, part{Partition: p.name, Layout: intern(&g.Layouts, l.layouts[p.layout]), Files: piece.Data})
			bytes, files = bytes+size/n, files+count/n
		}
	}
	splits, err := splitsOf(groups, "files of "+r.fullName())
	if err != nil {
		return nil, err
	}
	return splits, r.inspect(ctx, splits, groups)
}

// inspected is about how many parts are opened before a run.
const inspected = 8

// inspect reads a row of some parts, so that files which do not match the table are refused before any row moves.
func (r *reader) inspect(ctx context.Context, splits []plugins.Split, groups []*splitData) error {
	parts := 0
	for _, g := range groups {
		parts += len(g.Parts)
	}
	every := max(1, parts/inspected)
	for i, g := range groups {
		for at := range g.Parts {
			if parts--; parts%every != 0 {
				continue
			}
			err := r.Open(ctx, splits[i], plugins.Position(fmt.Sprintf("%d/", at)))
			if err == nil {
				b := plugins.NewBatch(r.columns)
				b.MaxRows = 1
				err = r.readPart(ctx, b)
			}
			if err != nil && err != io.EOF {
				return errors.Join(err, r.Close())
			}
		}
	}
	return r.Close()
}
