package checkpoint

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/weft-hadoop/weft/plugins"
)

// recordLog holds all records of a run in their stored form. Most of them are in blocks, which take a tenth of
// the room. Blocks never change, so an image is written and loaded without encoding a record.
type recordLog struct {
	blocks       []frame // the payload of each is a zstd frame, whose content is the frames of records
	tail         []byte  // the frames of the newest records
	blockedBytes int     // of all blocks
	units        int
	hash         uint64 // the sum of the hashes of the units
}

const (
	// blockBytes is the size of the records in a block, before compression.
	blockBytes = 256 << 10
	// fewBlocks is the largest number of blocks whose image a new master writes before it continues the run.
	fewBlocks = 32
)

// zstdMagic begins the payload of a block. That of a record begins with a brace.
const zstdMagic = "\x28\xb5\x2f\xfd"

var (
	blockEncoder = sync.OnceValue(func() *zstd.Encoder {
		return must(zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(blockBytes), zstd.WithEncoderCRC(false)))
	})
	blockDecoder = sync.OnceValue(func() *zstd.Decoder {
		return must(zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(blockBytes+2*maxRecordBytes)))
	})
)

// must is for errors that only a bug can cause.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err) // the data were made or checked by this package
	}
	return v
}

func (f frame) isBlock() bool { return bytes.HasPrefix(f.payload(), []byte(zstdMagic)) }

// count adds a unit to the sums.
func (l *recordLog) count(u *plugins.Manifest) {
	l.units++
	l.hash += u.Hash
}

// add appends the frames of records.
func (l *recordLog) add(frames []byte) {
	if l.tail = append(l.tail, frames...); len(l.tail) >= blockBytes {
		l.closeTail()
	}
}

func (l *recordLog) addBlock(block frame) {
	l.closeTail()
	l.blocks, l.blockedBytes = append(l.blocks, block), l.blockedBytes+len(block)
}

func (l *recordLog) closeTail() {
	if len(l.tail) > 0 {
		block := appendFrame(nil, blockEncoder().EncodeAll(l.tail, nil))
		l.tail = l.tail[:0]
		l.addBlock(block)
	}
}

func (l *recordLog) clone() recordLog {
	c := *l
	c.blocks, c.tail = slices.Clip(l.blocks), slices.Clone(l.tail)
	return c
}

// isLarge reports whether writing an image would delay a new master.
func (l *recordLog) isLarge() bool { return len(l.blocks) > fewBlocks }

// image returns what follows the header of an image, in pieces.
func (l *recordLog) image() (pieces [][]byte) {
	for _, block := range l.blocks {
		pieces = append(pieces, block)
	}
	return append(pieces, l.tail)
}

// eachInBlock visits the payloads of the records in a block. They are in buffer, which it reuses.
func eachInBlock(block frame, buffer *[]byte, visit func(payload []byte) error) (err error) {
	if *buffer, err = blockDecoder().DecodeAll(block.payload(), (*buffer)[:0]); err != nil {
		return fmt.Errorf("decompress records: %w", err)
	}
	return eachPayload(*buffer, visit)
}

// eachUnit decodes the units whose records contain a text, one at a time and in the order of the journal.
func (l *recordLog) eachUnit(containing string) iter.Seq[plugins.Manifest] {
	return func(yield func(plugins.Manifest) bool) {
		text, wantsMore := []byte(containing), true
		decode := func(payload []byte) error {
			if !wantsMore || !bytes.Contains(payload, text) {
				return nil
			}
			var r Record
			err := json.Unmarshal(payload, &r)
			if err == nil && r.Unit != nil {
				wantsMore = yield(*r.Unit)
			}
			return err
		}
		var buffer []byte
		for _, block := range l.blocks {
			must(0, eachInBlock(block, &buffer, decode)) // each record was encoded here, or its checksum was right
		}
		must(0, eachPayload(l.tail, decode))
	}
}

// decodeUnits returns the units whose records contain a text, in the order of splits and sequences.
func (l *recordLog) decodeUnits(containing string) []plugins.Manifest {
	if containing == "" {
		return SortedUnits(l.eachUnit(""), l.units)
	}
	return SortedUnits(l.eachUnit(containing), 0)
}

// SortedUnits collects about n units in the order of splits and sequences.
func SortedUnits(all iter.Seq[plugins.Manifest], n int) (units []plugins.Manifest) {
	units = slices.AppendSeq(slices.Grow(units, n), all)
	slices.SortFunc(units, func(a, b plugins.Manifest) int {
		return cmp.Or(cmp.Compare(a.Split, b.Split), cmp.Compare(a.Sequence, b.Sequence))
	})
	return units
}
