package elasticsearch

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"

	"github.com/weft-hadoop/weft/plugins"
)

// appendString appends a name, a setting or a formatted value as a JSON string. These are UTF-8, so there is no error.
func appendString(dst, text []byte) []byte {
	dst, _ = jsontext.AppendQuote(dst, text)
	return dst
}

// closeWith ends an object or list whose last element may be followed by a comma.
func closeWith(dst []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(dst, []byte(",")), bracket)
}

func isJSONNumber(text []byte) bool {
	return json.Valid(text) && (text[0] == '-' || text[0] >= '0' && text[0] <= '9')
}

// appendOneLine appends JSON without line ends, which separate the parts of a bulk request.
func appendOneLine(dst, text []byte) []byte {
	start := len(dst)
	dst = append(dst, text...)
	for i := start; i < len(dst); i++ {
		if dst[i] == '\n' || dst[i] == '\r' {
			dst[i] = ' '
		}
	}
	return dst
}

// settleJSON fills dst with the JSON values of src as a document returns them.
func settleJSON(dst, src *plugins.Vector) {
	dst.Reset(plugins.KindJSON)
	for i := range src.Len() {
		if text := bytes.TrimSpace(src.Bytes(i)); src.IsNull(i) || string(text) == "null" {
			dst.AppendNull()
		} else {
			dst.Data = appendOneLine(dst.Data, text)
			dst.EndValue()
		}
	}
}
