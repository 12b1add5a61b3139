package lake

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/support/fault"
)

// The magic numbers of deletion vectors. Only Paimon has those of 32 bits.
const magicOf64, magicOf32 = "\xd1\xd3\x39\x64", "\x5e\x43\xf2\xd0"

// ReadVector returns the rows that a deletion vector deletes. It is a blob with its length, a magic number, a bitmap and a
// checksum. rows is their number in the manifest, or -1 if that has none.
func (f Files) ReadVector(ctx context.Context, location string, offset, rows int64) (*roaring64.Bitmap, error) {
	damaged := fault.Fatal("", "", "the deletion vector at byte %d of %s is damaged", offset, location)
	file, err := f.OpenFile(ctx, location)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	readAt := func(bytes int, at int64) ([]byte, error) {
		data := make([]byte, bytes)
		if n, err := file.(io.ReaderAt).ReadAt(data, at); n < bytes && err == io.EOF {
			return nil, damaged
		} else if n < bytes {
			return nil, fmt.Errorf("read %s: %w", location, err)
		}
		return data, nil
	}
	head, err := readAt(4, offset)
	if err != nil {
		return nil, err
	}
	length := int(binary.BigEndian.Uint32(head))
	if length < 12 || length > MaxMetadataBytes {
		return nil, damaged
	}
	blob, err := readAt(length+4, offset+4)
	if err != nil {
		return nil, err
	}
	deleted := decodeVector(blob[:length], binary.BigEndian.Uint32(blob[length:]))
	if deleted == nil || rows >= 0 && int64(deleted.GetCardinality()) != rows {
		return nil, damaged
	}
	return deleted, nil
}

// decodeVector returns nil for a damaged one.
func decodeVector(body []byte, sum uint32) *roaring64.Bitmap {
	wide, narrow := roaring64.New(), roaring.New()
	switch magic := string(body[:4]); {
	case crc32.ChecksumIEEE(body) != sum:
	case magic == magicOf64 && wide.UnmarshalBinary(body[4:]) == nil:
		return wide
	case magic == magicOf32 && narrow.UnmarshalBinary(body[4:]) == nil:
		return roaring64.Roaring32AsRoaring64(narrow)
	}
	return nil
}
