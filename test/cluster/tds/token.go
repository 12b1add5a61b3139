package tds

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// The tokens of replies ([MS-TDS] 2.2.7).
const (
	tokenReturnStatus = 0x79
	tokenColumns      = 0x81
	tokenError        = 0xaa
	tokenLoginAck     = 0xad
	tokenRow          = 0xd1
	tokenEnvironment  = 0xe3
	tokenDone         = 0xfd
	tokenDoneProc     = 0xfe
	tokenDoneInProc   = 0xff
)

// The status bits of DONE.
const (
	doneMore      = 0x01
	doneError     = 0x02
	doneCount     = 0x10
	doneAttention = 0x20
)

// The changes of the environment.
const (
	changeDatabase   = 1
	changePacketSize = 4
	changeCollation  = 7
	changeBegin      = 8
	changeCommit     = 9
	changeRollback   = 10
)

// commands has the numbers by which DONE names the statements that count rows.
var commands = map[string]int{"SELECT": 0xc1, "INSERT": 0xc3, "DELETE": 0xc4, "UPDATE": 0xc5, "COPY": 0xf0, "MERGE": 0x117}

func (r *reply) token(token byte, body []byte) { r.data = appendSized(append(r.data, token), 2, body) }

func (r *reply) done(token byte, status int, tag pgconn.CommandTag) {
	verb, _, _ := strings.Cut(tag.String(), " ")
	if commands[verb] != 0 {
		status |= doneCount
	}
	r.data = appendNumber(appendNumber(appendNumber(append(r.data, token), 2, status), 2, commands[verb]), 8, tag.RowsAffected())
}

func (r *reply) changeText(kind byte, now string) {
	r.token(tokenEnvironment, append(appendText([]byte{kind}, 1, now), 0))
}

func (r *reply) changeBytes(kind byte, now, before []byte) {
	r.token(tokenEnvironment, appendSized(appendSized([]byte{kind}, 1, now), 1, before))
}

func (r *reply) refuse(e *refusal) {
	body := appendText(append(appendNumber(nil, 4, e.number), 1, cmp.Or(severities[e.number], 16)), 2, fmt.Sprintf("%.2000s", e.text))
	r.token(tokenError, appendNumber(append(appendText(body, 1, "weft-test"), 0), 4, 1))
}

func (r *reply) columns(list []column) {
	r.data = appendNumber(append(r.data, tokenColumns), 2, len(list))
	for _, c := range list {
		flags := 0x08 // whether it can be updated is unknown
		if !c.NotNull {
			flags |= 1
		}
		r.data = appendText(c.appendInfo(appendNumber(appendNumber(r.data, 4, 0), 2, flags)), 1, c.label)
	}
}

// row sends values, which are texts of PostgreSQL. It cuts those of the large types at textSize
// bytes, unless that is 0.
func (r *reply) row(list []column, values [][]byte, textSize int) error {
	row := append(r.data, tokenRow)
	for i := range list {
		data, err := list[i].encode(values[i])
		if err != nil {
			return &refusal{8114, fmt.Sprintf("Error converting %q to %s: %v", values[i], list[i].Name, err)}
		}
		if c := &list[i]; textSize > 0 && len(data) > textSize && (c.Bytes < 0 && c.is("varchar", "nvarchar", "varbinary") || c.is("text", "ntext", "image")) {
			data = data[:textSize]
		}
		row = list[i].appendValue(row, data)
	}
	r.data = row
	r.send(false)
	return r.err
}
