package dirty

import (
	"bytes"
	"encoding/json"

	"github.com/weft-hadoop/weft/plugins"
)

// ValueOf returns row i of a batch as a JSON object of texts.
func ValueOf(columns []plugins.Column, b *plugins.Batch, i int) json.RawMessage {
	return json.RawMessage(plugins.RawOf(columns, b.Columns, i))
}

// SetOriginal sets Value or Raw of a row that the writer refused. It uses the original row
// in e if there is one, because the writer may have changed the batch. Otherwise it uses
// the row in the batch.
func (r *Row) SetOriginal(e plugins.RowError, columns []plugins.Column, b *plugins.Batch) {
	r.Value, r.Raw = nil, ""
	switch {
	case e.Raw == "":
		r.Value = ValueOf(columns, b, e.Index)
	case json.Valid([]byte(e.Raw)):
		r.Value = json.RawMessage(e.Raw)
	default:
		r.Raw = plugins.CutRaw(e.Raw)
	}
}

// JSON encodes a text, or a map of texts. Unlike encoding/json it does not escape &, <
// and >, so that people can read it.
func JSON(value any) json.RawMessage {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(value) != nil { // cannot happen: every text has a JSON form
		return nil
	}
	return bytes.TrimSuffix(text.Bytes(), []byte("\n"))
}

// htmlEscapes are the escapes that encoding/json writes for use in web pages.
var htmlEscapes = map[string]byte{`\u0026`: '&', `\u003c`: '<', `\u003e`: '>'}

// readable removes these escapes and changes nothing else.
func readable(raw json.RawMessage) json.RawMessage {
	if !bytes.Contains(raw, []byte(`\u00`)) {
		return raw
	}
	out := make([]byte, 0, len(raw))
	for i := 0; i < len(raw); i++ {
		if raw[i] != '\\' || i+1 == len(raw) {
			out = append(out, raw[i])
			continue
		}
		if c, ok := htmlEscapes[string(raw[i:min(i+6, len(raw))])]; ok {
			out = append(out, c)
			i += 5
			continue
		}
		out = append(out, raw[i], raw[i+1])
		i++
	}
	return out
}
