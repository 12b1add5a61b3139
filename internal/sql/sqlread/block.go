package sqlread

import (
	"github.com/weft-hadoop/weft/internal/support/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// Block is rows that a server has sent completely. A decoder takes them apart column by column,
// in one short loop for each type, which is faster than row by row. If any value needs a decision,
// the decoder calls Reject and reads these rows one by one.
type Block struct {
	// Column is the column that is being decoded.
	rowblock.Column
	// Rows is the rest of each row that is not decoded yet.
	Rows []rowblock.Span

	rowsLeft, bytesLeft, bytes int
	singly                     int // rows to read one by one
}

// Begin starts a block for the free room of a batch. It returns false for each row of a rejected block.
func (k *Block) Begin(data []byte, b *plugins.Batch) bool {
	if k.singly > 0 {
		k.singly--
		return false
	}
	k.Data, k.Rows, k.bytes = data, k.Rows[:0], 0
	k.rowsLeft, k.bytesLeft = min(rowblock.MaxRows, b.MaxRows-b.Rows-len(b.Refused)), b.MaxBytes-int(b.BytesRead)
	return true
}

// HasRoom reports whether the batch takes one more row.
func (k *Block) HasRoom() bool { return len(k.Rows) < k.rowsLeft && k.bytes < k.bytesLeft }

// Add adds the row that ends before to and has size bytes. Its first value is at from.
func (k *Block) Add(from, to, size int) {
	k.Rows = append(k.Rows, rowblock.Span{From: int32(from), To: int32(to)})
	k.bytes += size
}

// Accept ends the rows in the batch. It rejects the block if a row has more bytes than values.
func (k *Block) Accept(b *plugins.Batch, constants []Constant) bool {
	for _, rest := range k.Rows {
		if rest.From != rest.To {
			k.Reject(b)
			return false
		}
	}
	for i := range constants {
		for range k.Rows {
			b.Columns[constants[i].Out].Append(&constants[i].Value, 0)
		}
	}
	b.Rows += len(k.Rows)
	b.BytesRead += int64(k.bytes)
	return true
}

// Reject removes the values of the block from the batch.
func (k *Block) Reject(b *plugins.Batch) {
	for i := range b.Columns {
		b.Columns[i].Truncate(b.Rows)
	}
	k.singly = len(k.Rows) - 1
}
