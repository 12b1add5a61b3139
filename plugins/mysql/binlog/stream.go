package binlog

import (
	"bytes"
	"compress/zlib"
	"context"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// The types of events that weft looks at ("Log_event_type" in MySQL and MariaDB).
const (
	eventQuery             = 2
	eventRotate            = 4
	eventFormat            = 15
	eventXID               = 16
	eventTableMap          = 19
	eventWriteRowsV1       = 23 // each kind of rows has three types: write, update and delete
	eventHeartbeat         = 27
	eventWriteRows         = 30
	eventGTID              = 33
	eventAnonymousGTID     = 34
	eventPreviousGTIDs     = 35
	eventXAPrepare         = 38
	eventPartialUpdate     = 39
	eventPayload           = 40
	eventHeartbeatV2       = 41
	eventTaggedGTID        = 42
	eventMariaGTID         = 162
	eventMariaGTIDList     = 163
	eventStartEncryption   = 164
	eventCompressedQuery   = 165
	eventCompressedWriteV1 = 166
)

// eventsWithoutRows change no row by themselves: stop, the values and files of a statement, heartbeats, the texts of
// statements beside their rows, lists of GTIDs, the state of a group, checkpoints, and the start of encryption.
var eventsWithoutRows = []byte{3, 5, 9, 11, 13, 14, 17, 28, 29, 160, 36, 37, 161,
	eventHeartbeat, eventHeartbeatV2, eventPreviousGTIDs, eventMariaGTIDList, eventStartEncryption, eventRotate, eventFormat, eventXID}

// event is one event without its checksum. Its header is:
//
//	| seconds, 4 | type | server id, 4 | size, 4 | offset of the next event, 4 | flags, 2 |
type event []byte

const eventHeaderBytes = 19

func (e event) seconds() uint32   { return binary.LittleEndian.Uint32(e) }
func (e event) kind() byte        { return e[4] }
func (e event) serverID() uint32  { return binary.LittleEndian.Uint32(e[5:]) }
func (e event) size() int64       { return int64(binary.LittleEndian.Uint32(e[9:])) }
func (e event) nextOffset() int64 { return int64(binary.LittleEndian.Uint32(e[13:])) }
func (e event) body() wire.Parser { return wire.Parser{Rest: e[eventHeaderBytes:]} }

// isIgnorable reports whether the server allows a reader to pass over an event that it does not know. Aurora writes such events.
func (e event) isIgnorable() bool { return e[17]&0x80 != 0 }

var errDamagedLog = &cdc.LostError{Why: "the log has a damaged event"}

// Dump is a connection on which the server sends its log.
type Dump interface {
	// Next returns the next packet, which is valid until the next call. The end of the dump is an error.
	Next(ctx context.Context) ([]byte, error)
	Close()
}

// eventStream reads the events of a Dump, and checks them.
type eventStream struct {
	Dump
	hasChecksum bool
	// file is that of the next event, and created when the last one began.
	file    string
	created uint32
}

// dump asks for the events from a position on, and reads the description of its file. The stream ends with the log.
func (l *Log) dump(ctx context.Context, from logPosition) (*eventStream, error) {
	return l.dumpAs(ctx, from, 0)
}

// heartbeatPeriod is in nanoseconds. A heartbeat says that the log has no further event.
const heartbeatPeriod = "500000000"

// dumpAs is dump for a replica with a server id, for which the server waits at the end of its log. The id 0 is no replica.
func (l *Log) dumpAs(ctx context.Context, from logPosition, serverID uint32) (*eventStream, error) {
	const endsWithLog = 1
	const setup = "SET @master_binlog_checksum = @@global.binlog_checksum, @source_binlog_checksum = @@global.binlog_checksum, " +
		"@master_heartbeat_period = " + heartbeatPeriod + ", @source_heartbeat_period = " + heartbeatPeriod + ", " +
		"@mariadb_slave_capability = 4, SESSION net_write_timeout = 3600"
	request := binary.LittleEndian.AppendUint32(nil, uint32(from.offset))
	request = binary.LittleEndian.AppendUint16(request, pick.If[uint16](serverID == 0, endsWithLog, 0))
	request = binary.LittleEndian.AppendUint32(request, serverID)
	dump, err := l.source.Dump(ctx, setup, append(request, from.file...), serverID != 0)
	if err != nil {
		return nil, err
	}
	s := &eventStream{Dump: dump, file: from.file}
	for err == nil {
		var e event
		if e, err = s.next(ctx); err == nil && e.kind() == eventFormat {
			return s, nil
		}
	}
	s.Close()
	return nil, err
}

// next returns an event, which is valid until the next call.
func (s *eventStream) next(ctx context.Context) (event, error) {
	p, err := s.Next(ctx)
	if err != nil {
		return nil, err
	}
	if len(p) <= eventHeaderBytes {
		return nil, errDamagedLog
	}
	e := event(p[1:])
	content := e[:len(e)-crc32.Size]
	isChecked := len(content) >= eventHeaderBytes && crc32.ChecksumIEEE(content) == binary.LittleEndian.Uint32(e[len(content):])
	switch {
	case e.kind() == eventFormat:
		s.created, s.hasChecksum = e.seconds(), content[len(content)-1] == 1
	case e.kind() == eventRotate: // one that the server makes up has a checksum by other rules
		body := pick.If(isChecked, content, e).body()
		body.Bytes(8)
		s.file = string(body.Rest)
	case s.hasChecksum && !isChecked:
		return nil, errDamagedLog
	case s.hasChecksum:
		return content, nil
	}
	return e, nil
}

// each passes the events up to a position to visit. That position must be ahead.
func (s *eventStream) each(ctx context.Context, end logPosition, visit func(event) error) error {
	for {
		isLastFile := s.file == end.file
		e, err := s.next(ctx)
		if err != nil {
			return wire.WrapError(readLog, err)
		}
		if err := visit(e); err != nil {
			return err
		}
		if isLastFile && e.nextOffset() >= end.offset {
			return nil
		}
	}
}

// inflate unpacks a part of an event of MariaDB. The low bits of its first byte count those of the length.
func inflate(packed []byte) ([]byte, error) {
	s := wire.Parser{Rest: packed}
	s.Bytes(s.Uint8() & 7)
	in, err := zlib.NewReader(bytes.NewReader(s.Rest))
	if err == nil {
		packed, err = io.ReadAll(in)
	}
	if err != nil {
		return nil, errDamagedLog
	}
	return packed, nil
}

// payloadReader unpacks the compressed transactions of MySQL, one event at a time.
type payloadReader struct {
	zstd  *zstd.Decoder
	event bytes.Buffer
}

func (r *payloadReader) each(payload event, visit func(event) error) (err error) {
	const compressionField, uncompressed = 2, 255
	s, isCompressed := payload.body(), true
	for field := s.Length(); field != 0; field = s.Length() {
		if value := (wire.Parser{Rest: s.Bytes(s.Length())}); field == compressionField {
			isCompressed = value.Length() != uncompressed
		}
	}
	var in io.Reader = bytes.NewReader(s.Rest)
	if isCompressed {
		if r.zstd == nil {
			if r.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeBuffersBelow(0)); err != nil {
				return err
			}
		}
		in, err = r.zstd, r.zstd.Reset(in)
	}
	for err == nil && !s.Malformed {
		r.event.Reset()
		if _, err = io.CopyN(&r.event, in, eventHeaderBytes); err == io.EOF && r.event.Len() == 0 {
			return nil
		} else if err != nil {
			break
		}
		if _, err = io.CopyN(&r.event, in, event(r.event.Bytes()).size()-eventHeaderBytes); err != nil {
			break
		}
		if err := visit(r.event.Bytes()); err != nil {
			return err
		}
	}
	return errDamagedLog
}
