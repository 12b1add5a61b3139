package mysql

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// rawValueBytes is how much of one value a dirty row shows.
const rawValueBytes = 4096

// Raw implements sqlread.WireRows. Binary values are hexadecimal after 0x. Key columns that the job
// did not select help to find the row, so they are included unless HideKeys is set.
func (d *decoder) Raw(p []byte) string {
	var members []string
	i := pick.If(d.textProtocol, 0, 1+d.bitmapBytes)

	for k := range d.columns {
		c := d.columns[k].asText()
		value, next := d.rawValue(c, k, p, i)
		if next < 0 {
			break
		}
		if d.HideKeys && c.batchIndex < 0 {
			i = next
			continue
		}
		name, _ := json.Marshal(c.Name)
		members, i = append(members, string(name)+":"+value), next
	}
	return "{" + strings.Join(members, ",") + "}"
}

// rawValue renders column k at p[i] as JSON and returns the index after it.
func (d *decoder) rawValue(c resultColumn, k int, p []byte, i int) (string, int) {
	if d.isNull(p, k, i) {
		return "null", pick.If(d.textProtocol, i+1, i)
	}
	if i >= len(p) {
		return "", malformed
	}
	var v plugins.Vector
	v.Reset(c.column.Kind)
	next := c.decode(&c, &v, p, i)
	if next >= 0 && v.Len() == 1 {
		if c.column.Kind == plugins.KindBytes {
			return rawText(v.Bytes(0)), next
		}
		return rawText(special.AppendText(nil, &v, 0, c.column.Scale)), next
	}
	from, end := lengthEncodedField(p, i) // all refusals but dates are of such fields
	if end < 0 && from == 0 {
		if n, start := wire.LengthEncodedInt(p, i); start > 0 && start+n > len(p) && start < len(p) {
			return rawText(p[start:]), len(p) // truncated by the limit
		}
		return "", malformed
	}
	return rawText(p[from:end]), end
}

func (d *decoder) isNull(p []byte, k, i int) bool {
	if d.textProtocol {
		return i < len(p) && p[i] == textNull
	}
	return isNullInBitmap(p, k)
}

func rawText(value []byte) string {
	more := ""
	if len(value) > rawValueBytes {
		more = fmt.Sprintf("... (%d bytes)", len(value))
		value = value[:rawValueBytes]
		for n := 0; n < 3 && len(value) > 0 && !utf8.Valid(value); n++ {
			value = value[:len(value)-1] // a character cut in half
		}
	}
	text := string(value)
	if !utf8.ValidString(text) {
		text = "0x" + hex.EncodeToString(value)
	}
	quoted, _ := json.Marshal(text + more)
	return string(quoted)
}
