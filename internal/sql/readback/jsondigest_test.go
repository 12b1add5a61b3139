package readback

import (
	"bytes"
	"encoding/json"
	"testing"
)

// What databases change about a JSON text, and what they must not.
func TestDigest(t *testing.T) {
	groups := [][]string{ // of texts that say the same; no two groups do
		{`{"a":1,"bb":[1,2]}`, `{ "bb" : [1, 2], "a": 1.0 }`, `{"a":2,"bb":[1,2],"a":1e0}`, "\n{\"\\u0061\":10e-1,\"bb\":[1,2]}\t"},
		{`{"a":1,"bb":[2,1]}`},
		{`{"a":"1","bb":[1,2]}`},
		{`{"a":{"bb":1}}`},
		{`{"a":null,"bb":1}`},
		{`{"bb":null,"a":1}`},
		{`[]`, `[ ]`},
		{`{}`},
		{`[[]]`},
		{`""`},
		{`"\ud83d\ude00\/\n"`, "\"\U0001f600/\\u000a\""},
		{`0`, `-0`, `0.0`, `0e5`},
		{`12345678901234567890123`, `1.23456789012345678901230E+22`},
		{`12345678901234568000000`, `1.2345678901234568e22`},
		{`0.1`, `0.10000000000000000000`}, {`0.10000000000000000001`},
		{`1e400`, `10e399`}, {`1e401`}, {`1e-400`}, {`-1e-400`}, {`1e99999999999`},
		{`true`}, {`false`}, {`null`}, {`"null"`},
		{`no json`}, {`[1,]`}, {`{"a"}`}, {`{"a":1`}, {`1 2`}, {`"\u12"`}, {``},
	}
	seen := map[string]string{}
	for _, group := range groups {
		first := string(appendJSONDigest(nil, []byte(group[0]), JSONContent))
		if other, ok := seen[first]; ok {
			t.Errorf("%s and %s have one digest", other, group[0])
		}
		seen[first] = group[0]
		for _, text := range group[1:] {
			if got := string(appendJSONDigest(nil, []byte(text), JSONContent)); got != first {
				t.Errorf("%s and %s: two digests", group[0], text)
			}
		}
	}
}

// Whatever is valid JSON says the same when encoding/json has written it anew.
func FuzzDigest(f *testing.F) {
	for _, text := range []string{`{"a":[1,2.5e3,{"b":null}],"c":"\u00e9\n"}`, `[[[]]]`, `"\ud800"`, `{"a":1,"a":2}`, "\"\xff\""} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got := appendJSONDigest(nil, text, JSONContent)
		var v any
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		if len(got) != 8 || decoder.Decode(&v) != nil || !json.Valid(text) {
			return
		}
		again, err := json.Marshal(v)
		if err != nil || bytes.Contains(again, []byte(`\ufffd`)) || bytes.ContainsRune(again, '\ufffd') {
			return // invalid text that the library has replaced
		}
		if want := appendJSONDigest(nil, again, JSONContent); !bytes.Equal(got, want) {
			t.Errorf("%q: digest %x, written anew as %q: %x", text, got, again, want)
		}
	})
}
