package hdfs

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/klauspost/reedsolomon"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// maxSkipBytes is the largest gap that a connection reads and discards. A new connection is cheaper for a larger one.
const maxSkipBytes = 256 << 10

// blockOpener connects to the node of a block and asks for a range of it.
type blockOpener func(b nn.InternalBlock, offset, size int64) (io.ReadCloser, error)

// stripedReader reads an erasure-coded file. With two data units and one parity unit, a block group is:
//
//	           block 0   block 1   block 2
//	stripe 0   cell 0    cell 1    parity
//	stripe 1   cell 2    cell 3    parity
//
// It keeps a connection to each data block of the current group, so the DataNodes send at the same time. It computes a cell
// that it cannot read from the other cells of its stripe. It never asks a failed node again; readFile replaces the
// reader if too few nodes are left.
type stripedReader struct {
	name   string
	open   blockOpener
	policy nn.Policy
	groups []nn.BlockGroup
	size   int64
	offset int64 // of the next Read

	group   int              // to which the streams belong
	streams []blockStream    // by the index of the block
	failed  map[string]error // by the address of the node

	decoder   reedsolomon.Encoder // made when it is needed
	shards    [][]byte            // its buffers
	rebuilt   []byte              // the end of the last computed cell; one of shards
	rebuiltAt int64               // its offset in the file
}

// blockStream is a connection that reads to the end of a block. The zero value is not connected.
type blockStream struct {
	r      io.ReadCloser
	offset int64 // in the block
}

func (s *blockStream) close() {
	if s.r != nil {
		s.r.Close()
	}
	*s = blockStream{}
}

func openStriped(ctx context.Context, names *nn.Client, name string, size int64, open blockOpener) (*stripedReader, error) {
	policy, groups, err := names.BlockGroups(ctx, name, size)
	if err != nil {
		return nil, err
	}
	return &stripedReader{name: name, open: open, policy: policy, groups: groups, size: size,
		streams: make([]blockStream, policy.DataUnits), failed: map[string]error{}}, nil
}

// Read implements io.Reader. It reads from one cell.
func (r *stripedReader) Read(p []byte) (n int, err error) {
	if into := r.offset - r.rebuiltAt; into >= 0 && into < int64(len(r.rebuilt)) {
		n = copy(p, r.rebuilt[into:])
		r.offset += int64(n)
		return n, nil
	}
	group := sort.Search(len(r.groups), func(i int) bool { return r.groups[i].Offset+r.groups[i].Bytes > r.offset })
	if group == len(r.groups) || r.groups[group].Offset > r.offset {
		return 0, io.EOF
	}
	if group != r.group {
		r.closeStreams()
		r.group = group
	}
	g, cellBytes, units := r.groups[group], r.policy.CellBytes, int64(r.policy.DataUnits)
	inGroup := r.offset - g.Offset
	cell, inCell := inGroup/cellBytes, inGroup%cellBytes
	index, inBlock := int(cell%units), cell/units*cellBytes+inCell
	left := min(cellBytes-inCell, g.Bytes-inGroup)

	if n = int(min(int64(len(p)), left)); r.readStream(index, p[:n], inBlock) {
		r.offset += int64(n)
		return n, nil
	}
	if err := r.rebuild(index, inBlock, left); err != nil {
		return 0, err
	}
	return r.Read(p)
}

// readStream fills p from a data block of the current group, and reports whether it could.
func (r *stripedReader) readStream(index int, p []byte, offset int64) bool {
	s := &r.streams[index]
	if gap := offset - s.offset; s.r != nil && gap >= 0 && gap <= maxSkipBytes {
		_, err := io.CopyN(io.Discard, s.r, gap)
		if err == nil {
			_, err = io.ReadFull(s.r, p)
		}
		if err == nil {
			s.offset = offset + int64(len(p))
			return true
		}
	}
	s.close() // an error does not count yet, because a DataNode closes idle connections
	s.r = r.readNew(index, p, offset, r.blockBytes(index)-offset)
	s.offset = offset + int64(len(p))
	return s.r != nil
}

// readNew asks for size bytes of a block of the current group, and fills p with the first of them. It returns the
// connection, or nil if no node delivers the block.
func (r *stripedReader) readNew(index int, p []byte, offset, size int64) io.ReadCloser {
	for _, b := range r.groups[r.group].Blocks {
		if b.Index != index || r.failed[b.Node.String()] != nil {
			continue
		}
		conn, err := r.open(b, offset, size)
		if err == nil {
			if _, err = io.ReadFull(conn, p); err == nil {
				return conn
			}
			conn.Close()
		}
		r.failed[b.Node.String()] = fmt.Errorf("%s on %s: %w", b.Block, b.Node, err)
	}
	return nil
}

func (r *stripedReader) blockBytes(index int) int64 {
	return r.policy.InternalBytes(r.groups[r.group].Bytes, index)
}

// rebuild computes a range of a lost data block from the same range of the other blocks. The range begins at r.offset.
func (r *stripedReader) rebuild(lost int, offset, size int64) (err error) {
	if r.decoder == nil {
		if r.decoder, err = newDecoder(r.policy); err != nil {
			return r.unreadable(err)
		}
		r.shards = make([][]byte, r.policy.DataUnits+r.policy.ParityUnits)
	}
	r.rebuilt = nil
	found := 0
	for index, shard := range r.shards {
		r.shards[index] = shard[:0] // missing
		if index == lost || found == r.policy.DataUnits {
			continue
		}
		shard = slices.Grow(shard[:0], int(size))[:size]
		stored := min(max(r.blockBytes(index)-offset, 0), size)
		if stored > 0 {
			conn := r.readNew(index, shard[:stored], offset, stored)
			if conn == nil {
				continue
			}
			conn.Close()
		}
		clear(shard[stored:]) // the writer has filled the last stripe with zeros
		r.shards[index] = shard
		found++
	}
	if found < r.policy.DataUnits {
		return r.unreadable(fmt.Errorf("only %d of the %d necessary blocks can be read", found, r.policy.DataUnits))
	}
	wanted := make([]bool, len(r.shards))
	wanted[lost] = true
	if err := r.decoder.ReconstructSome(r.shards, wanted); err != nil {
		return r.unreadable(err)
	}
	r.rebuilt, r.rebuiltAt = r.shards[lost], r.offset
	return nil
}

// newDecoder returns the code of Hadoop's RSRawEncoder or XORRawEncoder.
func newDecoder(p nn.Policy) (reedsolomon.Encoder, error) {
	switch {
	case p.Codec == "rs":
		return reedsolomon.New(p.DataUnits, p.ParityUnits, reedsolomon.WithCauchyMatrix(), reedsolomon.WithMaxGoroutines(1))
	case p.Codec == "xor" && p.ParityUnits == 1:
		return reedsolomon.New(p.DataUnits, 1, reedsolomon.WithFastOneParityMatrix(), reedsolomon.WithMaxGoroutines(1))
	}
	return nil, fmt.Errorf("%w: a lost block of the codec %s cannot be computed; wait until HDFS has restored it", fsys.ErrUnsupported, p.Codec)
}

// unreadable adds the policy and the failures of the nodes to an error.
func (r *stripedReader) unreadable(err error) error {
	var causes strings.Builder
	for _, node := range slices.Sorted(maps.Keys(r.failed)) {
		fmt.Fprintf(&causes, "; %v", r.failed[node])
	}
	return fmt.Errorf("erasure-coded with %s: %w%s", r.policy.Name, err, &causes)
}

// Seek implements io.Seeker.
func (r *stripedReader) Seek(offset int64, whence int) (_ int64, err error) {
	r.offset, err = fsys.SeekOffset(r.name, r.offset, r.size, offset, whence)
	return r.offset, err
}

func (r *stripedReader) closeStreams() {
	for i := range r.streams {
		r.streams[i].close()
	}
}

// Close implements io.Closer.
func (r *stripedReader) Close() error {
	r.closeStreams()
	return nil
}
