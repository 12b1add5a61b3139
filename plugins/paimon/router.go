package paimon

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// With dynamic buckets an index file lists the hashes of the keys in each bucket. A hash must never be in two buckets of a
// partition. So the bucket of a new key follows from its hash and from the index, and all slots choose the same one.

// router finds the buckets of rows, and their sequence numbers.
type router struct {
	*view
	numbers
	// sequences has the number for the new rows of each bucket. All rows of a run share it. So the numbers grow as little as
	// they can, and the later rows of another writer still win.
	sequences map[place]int64
	// hashes has the index files of each partition.
	hashes map[string][]indexEntry
	// expected has the number of new keys in some partitions, if it is known. newKeys counts them.
	expected map[string]int64
	newKeys  map[place]int64
}

// newRouter ignores all old rows if the run replaces them.
func newRouter(v *view, n numbers, replaces bool) *router {
	r := &router{view: v, numbers: n, sequences: map[place]int64{}, hashes: map[string][]indexEntry{},
		expected: map[string]int64{}, newKeys: map[place]int64{}}
	if replaces {
		return r
	}
	for _, e := range v.live {
		r.sequences[e.place()] = max(r.sequences[e.place()], e.File.MaxSequence+1)
	}
	for _, e := range v.index {
		if e.Type == indexOfHashes {
			r.hashes[string(e.Partition)] = append(r.hashes[string(e.Partition)], e)
		}
	}
	return r
}

// indexDigest changes when divide may give a key of a partition another bucket.
func (r *router) indexDigest(partition string) string {
	var names []string
	for _, e := range r.hashes[partition] {
		names = append(names, e.Name)
	}
	slices.Sort(names)
	return digestOf(fmt.Sprint(names, r.openBuckets(partition)))
}

// openBuckets returns those that get the new keys of a partition.
func (r *router) openBuckets(partition string) (open []int) {
	var all []int
	for _, e := range r.hashes[partition] {
		if all = append(all, e.Bucket); e.Rows+r.expected[partition] < r.keysInBucket {
			open = append(open, e.Bucket)
		}
	}
	if open != nil {
		return slices.Sorted(slices.Values(open))
	}
	wanted := max(1+(r.expected[partition]-1)/r.keysInBucket, pick.If(all == nil, r.firstBuckets, 1))
	for bucket := 0; int64(bucket) < r.mostBuckets && int64(len(open)) < wanted; bucket++ {
		if !slices.Contains(all, bucket) {
			open = append(open, bucket)
		}
	}
	return pick.If(open == nil, slices.Sorted(slices.Values(all)), open)
}

// divide returns the rows of each bucket, in their order.
func (r *router) divide(ctx context.Context, partition string, rows []sortedRow) (map[int][]sortedRow, error) {
	if !r.isDynamic() && r.buckets <= 1 {
		return map[int][]sortedRow{0: rows}, nil
	}
	buckets := map[int][]sortedRow{}
	if !r.isDynamic() {
		for _, row := range rows {
			bucket := bucketOf(row.hash, r.buckets)
			buckets[bucket] = append(buckets[bucket], row)
		}
		return buckets, nil
	}
	known, err := r.lookUp(ctx, partition, rows)
	open := r.openBuckets(partition)
	for _, row := range rows {
		bucket, isKnown := known[row.hash]
		if !isKnown {
			bucket = open[bucketOf(row.hash, len(open))]
			r.newKeys[place{partition, bucket}]++
		}
		buckets[bucket] = append(buckets[bucket], row)
	}
	return buckets, err
}

// lookUp reads the index of a partition as a stream. It returns the buckets of the rows' hashes, and of a few others.
func (r *router) lookUp(ctx context.Context, partition string, rows []sortedRow) (map[int32]int, error) {
	if len(r.hashes[partition]) == 0 {
		return nil, nil
	}
	const bits = 1 << 25
	mayBeWanted, known := make([]byte, bits/8), map[int32]int{}
	for _, row := range rows {
		mayBeWanted[uint32(row.hash)%bits/8] |= 1 << (row.hash & 7)
	}
	for _, e := range r.hashes[partition] {
		err := r.eachHash(ctx, e, func(hash int32) {
			if mayBeWanted[uint32(hash)%bits/8]>>(hash&7)&1 == 1 {
				known[hash] = e.Bucket
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return known, nil
}

func (v *view) eachHash(ctx context.Context, e indexEntry, visit func(int32)) error {
	location, err := v.pathOfIndex(e)
	if err != nil {
		return err
	}
	file, err := v.OpenFile(ctx, location)
	if err != nil {
		return err
	}
	defer file.Close()
	buffer := make([]byte, min(4*e.Rows, 256<<10))
	for left := 4 * e.Rows; left > 0; left -= int64(len(buffer)) {
		buffer = buffer[:min(left, int64(len(buffer)))]
		if _, err := io.ReadFull(file, buffer); err != nil {
			return filesource.Classed(location, err)
		}
		for i := 0; i < len(buffer); i += 4 {
			visit(int32(binary.BigEndian.Uint32(buffer[i:])))
		}
	}
	return nil
}

// extendIndex returns the index file of a bucket after it has got some files; none if it has no new hash.
func (r *router) extendIndex(ctx context.Context, o *output, p place, added []entry) ([]indexEntry, error) {
	var hashes []int32
	for _, e := range r.hashes[p.partition] {
		if e.Bucket == p.bucket {
			if err := r.eachHash(ctx, e, func(hash int32) { hashes = append(hashes, hash) }); err != nil {
				return nil, err
			}
		}
	}
	before := len(hashes)
	keys, err := newSource(r.table, r.layout, r.key.columns, false)
	if err != nil {
		return nil, err
	}
	files, err := r.dataFiles(added)
	key, row := r.key.dense(), []byte{}
	for i := 0; i < len(files) && err == nil; i++ {
		err = keys.eachChunk(ctx, files[i], func(b *plugins.Batch) error {
			for at := range b.Rows {
				row = key.appendRow(row[:0], b.Columns, at)
				hashes = append(hashes, hashOf(row))
			}
			return nil
		})
	}
	slices.Sort(hashes)
	if hashes = slices.Compact(hashes); len(hashes) == before || err != nil {
		return nil, err
	}
	data := make([]byte, 0, 4*len(hashes))
	for _, hash := range hashes {
		data = binary.BigEndian.AppendUint32(data, uint32(hash))
	}
	e := indexEntry{Version: indexVersion, Partition: []byte(p.partition), Bucket: p.bucket, Type: indexOfHashes, Name: o.newName("index-"),
		Bytes: int64(len(data)), Rows: int64(len(hashes))}
	location, err := r.pathOfIndex(e)
	if err = cmp.Or(err, o.enter(ctx, path.Dir(strings.TrimPrefix(location, r.root+"/")))); err != nil {
		return nil, err
	}
	return []indexEntry{e}, o.WriteFile(ctx, location, data)
}
