package clickhouse

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// The values of the type JSON travel as texts.

// quotedIntegers is the setting by which the server writes the large integers in JSON as strings.
const quotedIntegers = "output_format_json_quote_64bit_integers"

func (t *valueType) hasJSON() bool {
	return t.layout == jsonLayout || slices.ContainsFunc(t.parts, (*valueType).hasJSON)
}

func isJSONColumn(c plugins.Column) bool {
	t, err := parseType(c.SourceType, time.UTC)
	return err == nil && t.hasJSON()
}

// isPlainJSON is false for JSON inside another type.
func isPlainJSON(typeName string) bool { return strings.HasPrefix(withoutNull(typeName), "JSON") }

// encodeJSON refuses what would fail the whole insert.
// It does not check the typed paths of the column, so a value that does not fit one still fails the run.
func (t *valueType) encodeJSON(dst, text []byte) ([]byte, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) || !gjson.ValidBytes(text) {
		return dst, fmt.Errorf("%.60q is no object, and %s takes only those", text, t.SourceType)
	}
	return append(binary.AppendUvarint(dst, uint64(len(text))), text...), nil
}

// jsonWriteSettings also keep the server from taking a string for a time, which would lose its offset.
func jsonWriteSettings(types []*valueType) url.Values {
	if !slices.ContainsFunc(types, (*valueType).hasJSON) {
		return url.Values{}
	}
	return url.Values{"input_format_binary_read_json_as_string": {"1"}, "input_format_try_infer_dates": {"0"}, "input_format_try_infer_datetimes": {"0"}}
}

// jsonReadSettings has only those that the query needs, because a read-only user can change none.
func (c *client) jsonReadSettings(types []*valueType) url.Values {
	settings := url.Values{}
	for _, t := range types {
		if t.hasJSON() && c.known[quotedIntegers] == "1" {
			settings.Set(quotedIntegers, "0")
		}
		if t.hasJSON() && t.layout != jsonLayout {
			settings.Set("output_format_binary_write_json_as_string", "1")
		}
	}
	return settings
}
