package sqlread

import (
	"github.com/weft-hadoop/weft/internal/format/rowblock"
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
	rowsToReadSingly           int // rows to read one by one
}

// Begin starts a block for the free room of a batch. It returns false for each row of a rejected block.
func (block *Block) Begin(data []byte, b *plugins.Batch) bool {
	if block.rowsToReadSingly > 0 {
		block.rowsToReadSingly--
		return false
	}
	block.Data, block.Rows, block.bytes = data, block.Rows[:0], 0
	block.rowsLeft, block.bytesLeft = min(rowblock.MaxRows, b.MaxRows-b.Rows-len(b.Refused)), b.MaxBytes-int(b.BytesRead)
	return true
}

// HasRoom reports whether the batch takes one more row.
func (block *Block) HasRoom() bool {
	return len(block.Rows) < block.rowsLeft && block.bytes < block.bytesLeft
}

// Add adds the row that ends before to and has size bytes. Its first value is at from.
func (block *Block) Add(from, to, size int) {
	block.Rows = append(block.Rows, rowblock.Span{From: int32(from), To: int32(to)})
	block.bytes += size
}

// Accept ends the rows in the batch. It rejects the block if a row has more bytes than values.
func (block *Block) Accept(b *plugins.Batch, constants []Constant) bool {
	for _, rest := range block.Rows {
		if rest.From != rest.To {
			block.Reject(b)
			return false
		}
	}
	for i := range constants {
		for range block.Rows {
			b.Columns[constants[i].BatchIndex].Append(&constants[i].Value, 0)
		}
	}
	b.Rows += len(block.Rows)
	b.BytesRead += int64(block.bytes)
	return true
}

// Reject removes the values of the block from the batch.
func (block *Block) Reject(b *plugins.Batch) {
	for i := range b.Columns {
		b.Columns[i].Truncate(b.Rows)
	}
	block.rowsToReadSingly = len(block.Rows) - 1
}
