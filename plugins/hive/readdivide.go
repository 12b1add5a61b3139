package hive

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Divider = (*partReader)(nil)

// restOfPart returns what part i of the split has after a position in its files.
func (r *partReader) restOfPart(ctx context.Context, i int, at plugins.Position) (*filesource.Rest, error) {
	p := r.split.Parts[i]
	files, err := r.newFiles(ctx, p.Layout)
	if err != nil {
		return nil, err
	}
	return files.Reader.(*filesource.Reader).RestOf(ctx, plugins.Split{Label: p.Partition, Data: p.Files}, at)
}

// rest returns the rest of the part at a position, and the size of each part.
func (r *partReader) rest(ctx context.Context, split plugins.Split, at plugins.Position) (rest *filesource.Rest, sizes []int64, err error) {
	inner, err := r.locate(split, at)
	if err != nil {
		return nil, nil, err
	}
	sizes = make([]int64, len(r.split.Parts))
	for i, p := range r.split.Parts {
		if sizes[i], err = filesource.BytesOf(p.Files); err != nil {
			return nil, nil, err
		}
	}
	rest, err = r.restOfPart(ctx, r.at, inner)
	return rest, sizes, err
}

func sumOf(sizes []int64) (sum int64) {
	for _, size := range sizes {
		sum += size
	}
	return sum
}

// RowsAfter implements plugins.Divider.
func (r *partReader) RowsAfter(ctx context.Context, split plugins.Split, at plugins.Position, read int64) (int64, error) {
	rest, sizes, err := r.rest(ctx, split, at)
	if err != nil || !rest.IsDivisible() && r.at == len(sizes)-1 {
		return 0, err
	}
	return filesource.RowsIn(rest.Bytes+sumOf(sizes[r.at+1:]), read, rest.Before+sumOf(sizes[:r.at])), nil
}

// Divide implements plugins.Divider. Large parts are cut, and small ones are put together.
func (r *partReader) Divide(ctx context.Context, split plugins.Split, at plugins.Position, want int) ([]plugins.Split, error) {
	rest, sizes, err := r.rest(ctx, split, at)
	if err != nil {
		return nil, err
	}
	target := (rest.Bytes+sumOf(sizes[r.at+1:]))/int64(max(want, 1)) + 1
	var groups []*splitData
	var bytes int64 // of the last group
	for i := r.at; i < len(sizes); i++ {
		p := r.split.Parts[i]
		pieces := []filesource.Part{{Split: plugins.Split{Data: p.Files}, Bytes: sizes[i]}}
		if i > r.at && sizes[i] > target {
			rest, err = r.restOfPart(ctx, i, "")
		}
		if err == nil && (i == r.at || sizes[i] > target) {
			pieces, err = rest.Cut(ctx, target)
		}
		if err != nil {
			return nil, err
		}
		for _, piece := range pieces {
			if groups == nil || bytes+piece.Bytes/2 >= target {
				groups, bytes = append(groups, &splitData{Keys: r.split.Keys}), 0
			}
			g := groups[len(groups)-1]
			g.Parts = append(g.Parts, part{Partition: p.Partition, Layout: intern(&g.Layouts, r.split.Layouts[p.Layout]), Files: piece.Data})
			bytes += piece.Bytes
		}
	}
	return splitsOf(groups, split.Label)
}

// splitsOf makes splits of groups of parts. label is that of files without a partition.
func splitsOf(groups []*splitData, label string) (splits []plugins.Split, err error) {
	splits = make([]plugins.Split, len(groups))
	for i, g := range groups {
		first, last := g.Parts[0].Partition, g.Parts[len(g.Parts)-1].Partition
		splits[i] = plugins.Split{ID: i, Label: label, Rows: -1}
		if first != "" {
			splits[i].Label = "files of " + first
		}
		if last != first {
			splits[i].Label += " to " + last
		}
		if splits[i].Data, err = json.Marshal(g); err != nil {
			return nil, err
		}
	}
	return splits, nil
}
