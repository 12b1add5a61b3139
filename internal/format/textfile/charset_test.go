package textfile

import (
	"encoding/hex"
	"testing"
)

// The bytes are those of Java 17; "" means that it has none. test/copy/formats compares all characters.
func TestCharsetsAsInJava(t *testing.T) {
	for _, test := range []struct{ charset, text, want string }{
		{"GBK", "€", "a2e3"}, {"MS936", "€", "80"}, {"GBK", "镕", "e946"}, {"GB2312", "镕", ""}, {"GB18030", "\ue000😀", "aaa19439fc36"},
		{"Big5", "港あ", "b4e4c6a6"}, {"Big5-HKSCS", "港", "b4e4"}, {"Shift_JIS", "〜", "8160"}, {"Shift_JIS", "①", ""}, {"MS932", "①～", "87408160"},
		{"EUC-JP", "№", "8fa2f1"}, {"ISO-2022-JP", "〜", "1b244221411b2842"}, {"EUC-KR", "똠", ""}, {"MS949", "똠", "8c63"},
		{"US-ASCII", "é", ""}, {"TIS-620", "€", ""}, {"KOI8-U", "╝", "ae"},
	} {
		c, err := FindCharset(test.charset)
		if err != nil {
			t.Fatal(err)
		}
		written, err := c.Append(nil, []byte(test.text))
		if got := hex.EncodeToString(written); got != test.want || (err == nil) != (test.want != "") {
			t.Errorf("%s: %q is written as %q (%v), want %q", test.charset, test.text, got, err, test.want)
		}
		if text, ok := c.Decode(written); err == nil && (!ok || string(text) != test.text) {
			t.Errorf("%s: %x is read as %q", test.charset, written, text)
		}
	}
}
