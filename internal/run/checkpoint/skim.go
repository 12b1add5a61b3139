package checkpoint

import (
	"bytes"
	"encoding/json"

	"github.com/weft-hadoop/weft/plugins"
)

// A successor reads millions of records and splits, and needs only a few fields of each. encoding/json takes ten
// times as long as a skimmer, which expects the fields exactly as json.Marshal writes them. The callers use
// encoding/json for any other text.

// skimmer reads JSON from left to right. After a mismatch it has failed, and returns zero values.
type skimmer struct {
	rest      []byte
	hasFailed bool
}

// accept skips a text, if that comes next.
func (s *skimmer) accept(text string) bool {
	if s.hasFailed || len(s.rest) < len(text) || string(s.rest[:len(text)]) != text {
		return false
	}
	s.rest = s.rest[len(text):]
	return true
}

func (s *skimmer) expect(text string) { s.hasFailed = !s.accept(text) }

// unsigned reads the number after a text.
func (s *skimmer) unsigned(after string) (n uint64) {
	s.expect(after)
	digits := 0
	for ; digits < len(s.rest) && s.rest[digits]-'0' <= 9; digits++ {
		n = n*10 + uint64(s.rest[digits]-'0')
	}
	s.rest, s.hasFailed = s.rest[digits:], s.hasFailed || digits == 0
	return n
}

func (s *skimmer) signed(after string) int64 {
	if s.expect(after); s.accept("-") {
		return -int64(s.unsigned(""))
	}
	return int64(s.unsigned(""))
}

// quoted returns the string after a text, with its quotes and escapes.
func (s *skimmer) quoted(after string) []byte {
	s.expect(after)
	all := s.rest
	s.expect(`"`)
	for i := 1; !s.hasFailed && i < len(all); i++ {
		switch all[i] {
		case '\\':
			i++
		case '"':
			s.rest = all[i+1:]
			return all[:i+1]
		}
	}
	s.hasFailed = true
	return nil
}

// unquote decodes the result of quoted.
func (s *skimmer) unquote(quoted []byte) string {
	if s.hasFailed {
		return ""
	}
	inner, text := quoted[1:len(quoted)-1], make([]byte, 0, 64)
	for {
		before, after, found := bytes.Cut(inner, []byte{'\\'})
		if text = append(text, before...); !found {
			return string(text)
		}
		if after[0] != '"' && after[0] != '\\' {
			var decoded string
			s.hasFailed = json.Unmarshal(quoted, &decoded) != nil
			return decoded
		}
		text, inner = append(text, after[0]), after[1:]
	}
}

// skimUnit reads the fields of a unit's record that State needs. It returns false for any other text.
func skimUnit(payload []byte, u *plugins.Manifest) bool {
	s, c := skimmer{rest: payload}, &u.Counters
	u.Sequence = int(s.signed(`{"unit":{"sequence":`))
	u.Position = plugins.Position(s.unquote(s.quoted(`,"position":`)))
	if u.Last = s.accept(`,"last":true`); !u.Last {
		s.expect(`,"last":false`)
	}
	c.RowsRead, c.RowsWritten = s.signed(`,"counters":{"rows_read":`), s.signed(`,"rows_written":`)
	c.RowsDirty, c.RowsFiltered = s.signed(`,"rows_dirty":`), s.signed(`,"rows_filtered":`)
	c.BytesRead, c.BytesWritten = s.signed(`,"bytes_read":`), s.signed(`,"bytes_written":`)
	u.Hash = s.unsigned(`},"hash":`)
	for _, optional := range [...]string{`,"snapshot":`, `,"key_file":`, `,"row_hashes":`} {
		if s.accept(optional) {
			s.quoted("")
		}
	}
	u.Split, u.Number = int(s.signed(`,"split":`)), int(s.signed(`,"attempt":`))
	s.expect(`,"generation":`)
	return !s.hasFailed
}

// skimSplit reads the id and the rows of a split. It returns false if the text has another form.
func skimSplit(text []byte, split *plugins.Split) bool {
	s := skimmer{rest: text}
	split.ID = int(s.signed(`{"id":`))
	s.quoted(`,"label":`)
	split.Rows = s.signed(`,"rows":`)
	return (s.accept(`,"data":`) || s.accept("}")) && json.Valid(text)
}
