package mysql

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// preparedInsert is a prepared statement of the session.
type preparedInsert struct {
	id    uint32
	bound bool // the server knows the types of the parameters
}

// closeStatements frees the prepared statements of the previous attempt, because all clients
// share one limit. The server does not answer this command.
func (s *writeSession) closeStatements(ctx context.Context) error {
	for rows, p := range s.statements {
		finish, err := s.beginRequest(ctx)
		if err == nil {
			err = finish(s.writeCommand(binary.LittleEndian.AppendUint32([]byte{0, 0, 0, 0, commandClose}, p.id)))
		}
		if err != nil {
			return writerSystem.WrapError("close a prepared statement", err)
		}
		delete(s.statements, rows)
	}
	return nil
}

// Types of parameters ("Binary Protocol Value").
const (
	sendFloat    = 0x04
	sendDouble   = 0x05
	sendLongLong = 0x08
	sendDate     = 0x0a
	sendTime     = 0x0b
	sendDatetime = 0x0c
	sendDecimal  = 0xf6
	sendBlob     = 0xfc
	sendText     = 0xfd
	sendUnsigned = 0x8000
)

func parameterType(kind plugins.Kind) uint16 {
	switch kind {
	case plugins.KindInt64, plugins.KindBool:
		return sendLongLong
	case plugins.KindUint64:
		return sendLongLong | sendUnsigned
	case plugins.KindFloat32:
		return sendFloat
	case plugins.KindFloat64:
		return sendDouble
	case plugins.KindDecimal:
		return sendDecimal
	case plugins.KindDate:
		return sendDate
	case plugins.KindTime:
		return sendTime
	case plugins.KindDatetime, plugins.KindTimestamp:
		return sendDatetime
	case plugins.KindBytes:
		return sendBlob
	}
	return sendText
}

// prepare has the server parse a statement with the given number of parameters.
//
//	| 0x00 | statement id, 4 | columns, 2 | parameters, 2 | 0 | warnings, 2 |
//
// Behind it come a definition of each parameter and an EOF packet.
func (s *writeSession) prepare(ctx context.Context, statement string, parameters int) (p preparedInsert, err error) {
	finish, err := s.beginRequest(ctx)
	if err != nil {
		return p, err
	}
	p, err = s.prepareNow(statement, parameters)
	return p, finish(err)
}

func (s *writeSession) prepareNow(statement string, parameters int) (preparedInsert, error) {
	if err := s.writeCommand(append([]byte{0, 0, 0, 0, commandPrepare}, statement...)); err != nil {
		return preparedInsert{}, err
	}
	p, err := s.library.ReadPacket()
	switch {
	case err != nil:
		return preparedInsert{}, err
	case len(p) > 0 && p[0] == headerError:
		return preparedInsert{}, wire.ParseError(p)
	case len(p) < 9 || p[0] != headerOK:
		return preparedInsert{}, errors.New("prepare statement: the answer makes no sense")
	}
	if got := int(binary.LittleEndian.Uint16(p[7:])); got != parameters {
		return preparedInsert{}, fmt.Errorf("prepare statement: the server counts %d parameters, there are %d", got, parameters)
	}
	for range parameters + 1 {
		if _, err := s.library.ReadPacket(); err != nil {
			return preparedInsert{}, err
		}
	}
	return preparedInsert{id: binary.LittleEndian.Uint32(p[1:])}, nil
}

// appendExecute appends the command that executes p on the rows named:
//
//	| 0x17 | statement id, 4 | flags: no cursor | iterations: 1, 4 |
//	| NULLs, a bit for each parameter | types follow: 0 or 1 | types, 2 each | values |
func (s *sender) appendExecute(dst []byte, p preparedInsert, b *plugins.Batch, rows []int32) []byte {
	dst = append(dst, commandExecute)
	dst = binary.LittleEndian.AppendUint32(dst, p.id)
	dst = append(dst, 0, 1, 0, 0, 0)
	nulls := len(dst)
	parameters := len(rows) * len(s.columns)
	for range (parameters + 7) / 8 {
		dst = append(dst, 0)
	}
	if p.bound {
		dst = append(dst, 0)
	} else {
		dst = append(dst, 1)
		for range rows {
			for c := range s.columns {
				dst = binary.LittleEndian.AppendUint16(dst, s.columns[c].parameter)
			}
		}
	}
	n := 0
	for _, i := range rows {
		for c := range s.columns {
			v := &b.Columns[s.columns[c].batchIndex]
			if v.IsNull(int(i)) {
				dst[nulls+n/8] |= 1 << (n % 8)
			} else {
				dst = appendParameter(dst, v, int(i))
			}
			n++
		}
	}
	return dst
}

func appendParameter(dst []byte, v *plugins.Vector, i int) []byte {
	switch v.Kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindBool:
		return binary.LittleEndian.AppendUint64(dst, uint64(v.Ints[i]))
	case plugins.KindFloat32:
		return binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(v.Floats[i])))
	case plugins.KindFloat64:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Floats[i]))
	case plugins.KindDate:
		return appendDate(append(dst, 4), v.Ints[i])
	case plugins.KindDatetime, plugins.KindTimestamp:
		return appendDatetime(dst, v.Ints[i])
	case plugins.KindTime:
		return appendTime(dst, v.Ints[i])
	}
	value := v.Bytes(i)
	return append(wire.AppendLength(dst, len(value)), value...)
}

func appendDate(dst []byte, days int64) []byte {
	year, month, day := special.CivilOf(days)
	return append(binary.LittleEndian.AppendUint16(dst, uint16(year)), byte(month), byte(day))
}

// appendDatetime appends | 11 | year, 2 | month | day | hour | minute | second | microseconds, 4 |,
// or the first eight bytes of that if there is no fraction.
func appendDatetime(dst []byte, micros int64) []byte {
	days := micros / microsPerDay
	rest := micros % microsPerDay
	if rest < 0 {
		days, rest = days-1, rest+microsPerDay
	}
	fraction := rest % microsPerSecond
	seconds := rest / microsPerSecond
	dst = appendDate(append(dst, pick.If[byte](fraction == 0, 7, 11)), days)
	dst = append(dst, byte(seconds/3600), byte(seconds/60%60), byte(seconds%60))
	if fraction == 0 {
		return dst
	}
	return binary.LittleEndian.AppendUint32(dst, uint32(fraction))
}

// appendTime appends | 12 | negative | days, 4 | hour | minute | second | microseconds, 4 |,
// or the first nine bytes of that if there is no fraction.
func appendTime(dst []byte, micros int64) []byte {
	negative := byte(0)
	if micros < 0 {
		negative, micros = 1, -micros
	}
	fraction := micros % microsPerSecond
	seconds := micros / microsPerSecond
	dst = append(dst, pick.If[byte](fraction == 0, 8, 12), negative)
	dst = binary.LittleEndian.AppendUint32(dst, uint32(seconds/86_400))
	dst = append(dst, byte(seconds/3600%24), byte(seconds/60%60), byte(seconds%60))
	if fraction == 0 {
		return dst
	}
	return binary.LittleEndian.AppendUint32(dst, uint32(fraction))
}
