package hdfs

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// bridge is the net.Conn that the library uses as its NameNode connection:
//
//	library                     bridge                     yarnrpc.Client
//	Write: preamble, context -> swallowed
//	Write: one request frame -> Call(method, message)   -> failover, retries, SASL
//	Read:  one answer frame  <- made from the answer, or from an error
//
// The library makes one call at a time and writes each frame in one Write. It keeps only the text
// of an error; cause returns the original.
type bridge struct {
	rpc    yarnrpc.Caller
	ctx    context.Context // ends with Close; the library has no contexts
	cancel context.CancelFunc
	answer bytes.Buffer // unread part of the response
	// isSetUp says that the connection context has arrived.
	isSetUp bool

	// failed is the error of the last forwarded call, or nil. The library's lease renewals do not
	// change it.
	failed atomic.Pointer[error]
	// located is the answer to getBlockLocations for the file being read; nil while none is.
	located atomic.Pointer[emptypb.Empty]
}

var _ net.Conn = (*bridge)(nil)

// newBridge returns a bridge whose calls end when Close is called.
func newBridge(rpc yarnrpc.Caller) *bridge {
	ctx, cancel := context.WithCancel(context.Background())
	return &bridge{rpc: rpc, ctx: ctx, cancel: cancel}
}

// Write takes one frame, makes the call and waits for its answer.
func (b *bridge) Write(p []byte) (int, error) {
	if !b.isSetUp { // the library writes the preamble and the connection context one after the other, or both at once
		b.isSetUp = len(p) != hrpc.PreambleBytes
		return len(p), nil
	}
	b.answer.Reset()
	return len(p), b.call(p)
}

// cause returns the RPC error that caused an error of the library.
func (b *bridge) cause(err error) error {
	if failed := b.failed.Load(); err != nil && failed != nil {
		return *failed
	}
	return err
}

func (b *bridge) call(p []byte) error {
	r := bytes.NewReader(p)
	frame, err := hrpc.ReadFrame(r, hrpc.MaxFrameBytes)
	if err == nil && r.Len() > 0 {
		err = fmt.Errorf("%d bytes after the frame", r.Len())
	}
	if err != nil {
		return fmt.Errorf("bridge to namenode: %w", err)
	}
	req, err := hrpc.ParseRequest(frame)
	if err != nil {
		return fmt.Errorf("bridge to namenode: %w", err)
	}
	answer := hrpc.Response{CallID: req.ID, ClientID: req.ClientID}
	resp := &emptypb.Empty{} // keeps unknown fields unchanged
	located := b.located.Load()
	switch {
	case req.Method == "renewLease": // the library renews each second, though it holds no lease
	case req.Method == "getServerDefaults": // this package encrypts, so the library must not
		resp.ProtoReflect().SetUnknown(plainDefaults)
	case req.Method == "getBlockLocations" && located != nil:
		resp = located
	default:
		msg := &emptypb.Empty{}
		if err := req.Decode(msg); err != nil {
			return fmt.Errorf("bridge to namenode: %w", err)
		}
		b.failed.Store(nil)
		if err := b.rpc.Call(b.ctx, req.Method, msg, resp); err != nil {
			b.failed.Store(&err)
			answer.Status, answer.Exception, answer.Message = hrpc.StatusError, "weft", err.Error()
		}
		if req.Method == "getFileInfo" {
			hideField(resp, encryptionField)
		}
	}
	out, err := hrpc.AppendResponse(nil, answer, resp)
	if err != nil {
		return fmt.Errorf("bridge to namenode: %w", err)
	}
	b.answer.Write(out)
	return nil
}

// plainDefaults is a GetServerDefaultsResponseProto without encryption; the library reads nothing
// else of it. Its required numbers: blockSize = 1, bytesPerChecksum = 2, writePacketSize = 3,
// replication = 4, fileBufferSize = 5.
var plainDefaults = func() []byte {
	var defaults []byte
	for i := range protowire.Number(5) {
		defaults = protowire.AppendVarint(protowire.AppendTag(defaults, i+1, protowire.VarintType), 1)
	}
	return protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), defaults)
}()

// blockToken returns the token of the file's first block, or the zero Token.
func (b *bridge) blockToken() token.Token {
	located := b.located.Load()
	if located == nil {
		return token.Token{}
	}
	// GetBlockLocationsResponseProto: locations = 1; LocatedBlocksProto: blocks = 2;
	// LocatedBlockProto: blockToken = 5; TokenProto: identifier = 1, password = 2
	raw := field(field(field(located.ProtoReflect().GetUnknown(), 1), 2), 5)
	return token.Token{Kind: token.KindHDFSBlock, Identifier: field(raw, 1), Password: field(raw, 2)}
}

// field returns the first message, text or bytes with that number; nil if there is none.
func field(raw []byte, number protowire.Number) []byte {
	for len(raw) > 0 {
		n, kind, length := protowire.ConsumeTag(raw)
		if length < 0 {
			return nil
		}
		raw = raw[length:]
		if n == number && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(raw)
			return value
		}
		if length = protowire.ConsumeFieldValue(n, kind, raw); length < 0 {
			return nil
		}
		raw = raw[length:]
	}
	return nil
}

// encryptionField is fileEncryptionInfo of HdfsFileStatusProto. The library must not see it, or it would ask the KMS itself:
// without tokens, without a truststore, and only for keys of 128 bits.
const encryptionField = 15

// hideField removes a field from the message that is the only field of an answer.
func hideField(answer *emptypb.Empty, number protowire.Number) {
	raw := field(answer.ProtoReflect().GetUnknown(), 1)
	for at := 0; at < len(raw); {
		n, _, length := protowire.ConsumeField(raw[at:])
		if length < 0 {
			return
		}
		if n == number {
			rest := slices.Concat(raw[:at], raw[at+length:])
			answer.ProtoReflect().SetUnknown(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), rest))
			return
		}
		at += length
	}
}

// locate fetches the block locations of a file and caches them for the library. The library asks
// for them later, when the file may have been replaced.
func (b *bridge) locate(name string, size int64) error {
	// GetBlockLocationsRequestProto: src = 1, offset = 2, length = 3
	raw := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), name)
	raw = protowire.AppendVarint(protowire.AppendTag(raw, 2, protowire.VarintType), 0)
	raw = protowire.AppendVarint(protowire.AppendTag(raw, 3, protowire.VarintType), uint64(size))
	req, resp := &emptypb.Empty{}, &emptypb.Empty{}
	req.ProtoReflect().SetUnknown(raw)
	if err := b.rpc.Call(b.ctx, "getBlockLocations", req, resp); err != nil {
		return err
	}
	markClosed(resp)
	b.located.Store(resp)
	return nil
}

// markClosed tells the library that nobody writes the file. Otherwise it asks the RPC port of a DataNode for the length of
// the last block, which fails on secured clusters. Only the length that the NameNode knows is read anyway.
func markClosed(located *emptypb.Empty) {
	// GetBlockLocationsResponseProto: locations = 1; LocatedBlocksProto: underConstruction = 3. The last value of a field wins.
	if raw := located.ProtoReflect().GetUnknown(); field(raw, 1) != nil {
		closed := protowire.AppendVarint(protowire.AppendTag(nil, 3, protowire.VarintType), 0)
		located.ProtoReflect().SetUnknown(protowire.AppendBytes(protowire.AppendTag(raw, 1, protowire.BytesType), closed))
	}
}

// Read gives the answer of the last call.
func (b *bridge) Read(p []byte) (int, error) {
	if b.answer.Len() == 0 {
		return 0, io.ErrNoProgress // the library reads only what it asked for
	}
	return b.answer.Read(p)
}

// Close ends the calls under way.
func (b *bridge) Close() error {
	b.cancel()
	return nil
}

// bridgeAddr is both ends of a bridge.
type bridgeAddr struct{}

func (bridgeAddr) Network() string { return "bridge" }
func (bridgeAddr) String() string  { return "namenode" }

// LocalAddr implements net.Conn.
func (b *bridge) LocalAddr() net.Addr { return bridgeAddr{} }

// RemoteAddr implements net.Conn.
func (b *bridge) RemoteAddr() net.Addr { return bridgeAddr{} }

// SetDeadline implements net.Conn; the deadlines are those of yarnrpc.Options.
func (b *bridge) SetDeadline(time.Time) error { return nil }

// SetReadDeadline implements net.Conn, see SetDeadline.
func (b *bridge) SetReadDeadline(time.Time) error { return nil }

// SetWriteDeadline implements net.Conn, see SetDeadline.
func (b *bridge) SetWriteDeadline(time.Time) error { return nil }
