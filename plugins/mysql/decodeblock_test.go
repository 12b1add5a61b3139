package mysql

import (
	"encoding/binary"
	"net"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// A block has the values that its rows have one by one. If one of them is refused, nothing changes.
func TestBlockDecodesAsSingleRows(t *testing.T) {
	row, nulls := binaryRow(), []byte{0, 0xff, 0xff, 0xff}
	for at := 1; at < len(row); at++ {
		for _, b := range []byte{row[at], 0, 1, '7', 0x80, 0xc3, 0xfc, 0xff} {
			changed := slices.Clone(row)
			changed[at] = b
			rows := [][]byte{row, nulls, changed}
			single, plan := fuzzDecoder(false, zeroNull)
			block, _ := fuzzDecoder(false, zeroNull)
			want, got, good := plugins.NewBatch(plan), plugins.NewBatch(plan), true
			var sent []byte
			for i, p := range rows {
				sent = append(binary.LittleEndian.AppendUint32(sent, uint32(i<<24|len(p))), p...)
				_, v := single.decodeRow(p, want.Columns)
				want.EndRow(len(p))
				good = good && v >= 0
			}
			client, server := net.Pipe()
			go server.Write(sent)
			in := newPackets(client)
			if err := in.Fill(t.Context(), len(sent)); err != nil {
				t.Fatal(err)
			}
			taken := block.decodeBlock(in, got, nil, 1<<20)
			if taken != good || got.Rows != pick.If(good, len(rows), 0) || got.Columns[0].Len() != got.Rows || len(in.Unread()) != pick.If(good, 0, len(sent)) {
				t.Fatalf("byte %d is %#x: taken %t with %d rows, want %t", at, b, taken, got.Rows, good)
			}
			if good && (!slices.Equal(plugins.HashRows(nil, got), plugins.HashRows(nil, want)) || !slices.Equal(block.LastRow, single.LastRow) || got.BytesRead != want.BytesRead) {
				t.Fatalf("byte %d is %#x: the block has other rows", at, b)
			}
			if !good && b == row[at] {
				t.Fatal("the unchanged row is refused")
			}
		}
	}
}
