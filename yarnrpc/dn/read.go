package dn

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// maxPacketBytes limits a received packet (PacketReceiver.MAX_PACKET_SIZE).
const maxPacketBytes = 16 << 20

// ReadRequest asks for a range of a block (Sender.readBlock).
type ReadRequest struct {
	Block         nn.Block
	Token         token.Token
	Client        string // for the log of the DataNode
	Offset, Bytes int64
}

// BlockReader reads the range of a ReadRequest, and then returns io.EOF. After another error only Close may be called.
type BlockReader struct {
	conn       io.Closer
	in         *bufio.Reader
	table      *crc32.Table // nil for a block without checksums
	chunkBytes int

	next, end int64  // the bytes of the range that are still to be received
	packet    []byte // buffer
	data      []byte // verified, and not returned yet
}

// ReadBlock sends the request and reads the answer. If it succeeds, the reader owns conn.
func ReadBlock(conn io.ReadWriteCloser, r ReadRequest) (*BlockReader, error) {
	request, err := appendMessage(append(binary.BigEndian.AppendUint16(nil, version), opReadBlock), &pb.OpReadBlockProto{
		Header: &pb.ClientOperationHeaderProto{
			BaseHeader: &pb.BaseHeaderProto{Block: r.Block.Proto(), Token: r.Token.Proto()}, ClientName: &r.Client,
		},
		Offset: new(uint64(r.Offset)), Len: new(uint64(r.Bytes)),
	})
	if err != nil {
		return nil, err
	}
	if _, err := conn.Write(request); err != nil {
		return nil, err
	}
	b := &BlockReader{conn: conn, in: bufio.NewReader(conn), next: r.Offset, end: r.Offset + r.Bytes}
	var resp pb.BlockOpResponseProto
	if err := readResponse(b.in, &resp); err != nil {
		return nil, noEOF(err)
	}
	checksum := resp.GetReadOpChecksumInfo().GetChecksum()
	b.chunkBytes = int(checksum.GetBytesPerChecksum())
	switch kind := checksum.GetType(); {
	case b.chunkBytes <= 0 || kind < checksumNone || kind > checksumCRC32C:
		return nil, fmt.Errorf("unknown checksum: type %d for %d bytes", kind, b.chunkBytes)
	case kind == checksumCRC32:
		b.table = crc32.IEEETable
	case kind == checksumCRC32C:
		b.table = castagnoli
	}
	return b, nil
}

// Read implements io.Reader.
func (b *BlockReader) Read(p []byte) (int, error) {
	if len(b.data) == 0 {
		if b.next == b.end {
			return 0, io.EOF
		}
		if err := b.receive(); err != nil {
			return 0, noEOF(err)
		}
	}
	n := copy(p, b.data)
	b.data = b.data[n:]
	return n, nil
}

// receive reads one packet, which has the layout of a Packet. It holds whole chunks, so it may exceed the range.
func (b *BlockReader) receive() error {
	var lengths [6]byte
	if _, err := io.ReadFull(b.in, lengths[:]); err != nil {
		return err
	}
	body, head := int64(binary.BigEndian.Uint32(lengths[:]))-4, int(binary.BigEndian.Uint16(lengths[4:]))
	if body < 0 || body > maxPacketBytes {
		return fmt.Errorf("packet of %d bytes from the data node", body)
	}
	b.packet = slices.Grow(b.packet[:0], head+int(body))[:head+int(body)]
	if _, err := io.ReadFull(b.in, b.packet); err != nil {
		return err
	}
	var header pb.PacketHeaderProto
	if err := proto.Unmarshal(b.packet[:head], &header); err != nil {
		return fmt.Errorf("packet from the data node: %w", err)
	}
	offset, size := header.GetOffsetInBlock(), int64(header.GetDataLen())
	if size > body || offset < 0 || offset > b.next || offset+size <= b.next {
		return fmt.Errorf("the data node sent %d bytes at %d, and byte %d is next", size, offset, b.next)
	}
	rest := b.packet[head:]
	sums, data := rest[:body-size], rest[body-size:]
	if err := b.verify(sums, data, offset); err != nil {
		return err
	}
	b.data = data[b.next-offset : min(size, b.end-offset)]
	b.next += int64(len(b.data))
	return nil
}

func (b *BlockReader) verify(sums, data []byte, offset int64) error {
	if b.table == nil {
		return nil
	}
	for chunk := range slices.Chunk(data, b.chunkBytes) {
		if len(sums) < checksumBytes || binary.BigEndian.Uint32(sums) != crc32.Checksum(chunk, b.table) {
			return fmt.Errorf("wrong checksum at byte %d of the block", offset)
		}
		sums, offset = sums[checksumBytes:], offset+int64(len(chunk))
	}
	return nil
}

// Close closes the connection.
func (b *BlockReader) Close() error { return b.conn.Close() }
