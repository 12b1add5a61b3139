package postgresql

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
	row, nulls := goodTuple(), tuple(make([][]byte, 14)...)
	var plan []plugins.Column
	for _, c := range wireOf() {
		plan = append(plan, c.column)
	}
	for at := 2; at < len(row); at++ {
		for _, b := range []byte{row[at], 0, 1, 0x7f, 0x80, 0xff} {
			changed := slices.Clone(row)
			changed[at] = b
			rows := [][]byte{row, nulls, changed}
			single, block := newDecoder(wireOf(), 2), newDecoder(wireOf(), 2)
			want, got, good := plugins.NewBatch(plan), plugins.NewBatch(plan), true
			var sent []byte
			for _, p := range rows {
				sent = append(binary.BigEndian.AppendUint32(append(sent, messageCopyData), uint32(len(p)+4)), p...)
				_, why := single.decodeRow(p, want.Columns)
				want.EndRow(len(p))
				good = good && why == decoded
			}
			client, server := net.Pipe()
			go server.Write(sent)
			in := newMessages(client, 0)
			if err := in.Fill(t.Context(), len(sent)); err != nil {
				t.Fatal(err)
			}
			taken := block.decodeBlock(&copyOut{in: in, started: true}, got, nil, 1<<20)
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
