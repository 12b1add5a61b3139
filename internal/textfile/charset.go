package textfile

import (
	"fmt"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/weft-hadoop/weft/plugins"
)

// Charset is a character set of text files. The zero Charset is UTF-8.
type Charset struct {
	name string
	// encoding is nil for UTF-8.
	encoding encoding.Encoding
	// mark is the byte order mark that a written file begins with.
	mark string
	// open says that the name leaves the byte order to the file, as UTF-16 does.
	open bool
}

// The character sets with a fixed byte order, which a byte order mark names.
var (
	utf16LE = Charset{name: "UTF-16LE", encoding: unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)}
	utf16BE = Charset{name: "UTF-16BE", encoding: unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)}
	utf32LE = Charset{name: "UTF-32LE", encoding: utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)}
	utf32BE = Charset{name: "UTF-32BE", encoding: utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)}
)

// charsets are the names that x/text does not know, or takes for something else
// than Java and Python do, without their punctuation.
var charsets = func() map[string]Charset {
	all := map[string]Charset{}
	add := func(c Charset, names string) {
		for name := range strings.FieldsSeq(names) {
			all[name] = c
		}
	}
	add(Charset{}, "utf8 cp65001 ascii usascii ansix341968 646 default")
	add(Charset{name: "UTF-8 with byte order mark", mark: "\xef\xbb\xbf"}, "utf8sig utf8bom")
	// Java writes UTF-16 with the high byte first, and with a mark.
	utf16 := utf16BE
	utf16.name, utf16.mark, utf16.open = "UTF-16", "\xfe\xff", true
	add(utf16, "utf16 u16 ucs2 iso10646ucs2 unicode unicodebig")
	marked := utf16LE
	marked.mark = "\xff\xfe"
	add(marked, "utf16lebom unicodelittle")
	add(utf16LE, "utf16le unicodelittleunmarked")
	add(utf16BE, "utf16be unicodebigunmarked")
	utf32 := utf32BE
	utf32.name, utf32.open = "UTF-32", true
	add(utf32, "utf32 u32 ucs4 iso10646ucs4")
	add(utf32LE, "utf32le")
	add(utf32BE, "utf32be")
	add(Charset{name: "GB18030", encoding: simplifiedchinese.GB18030}, "gb18030")
	add(Charset{name: "GBK", encoding: simplifiedchinese.GBK}, "gbk gb2312 euccn cp936 ms936 936 windows936 mswin936 gb231280 chinese")
	add(Charset{name: "HZ-GB-2312", encoding: simplifiedchinese.HZGB2312}, "hz hzgb hzgb2312")
	add(Charset{name: "Big5", encoding: traditionalchinese.Big5}, "big5 big5hkscs big5tw csbig5 cp950 ms950 950 windows950 ms950hkscs")
	add(Charset{name: "Shift_JIS", encoding: japanese.ShiftJIS}, "shiftjis sjis csshiftjis mskanji cp932 ms932 932 windows932 windows31j cswindows31j")
	add(Charset{name: "EUC-JP", encoding: japanese.EUCJP}, "eucjp ujis cseucpkdfmtjapanese")
	add(Charset{name: "ISO-2022-JP", encoding: japanese.ISO2022JP}, "iso2022jp csiso2022jp jis")
	add(Charset{name: "EUC-KR", encoding: korean.EUCKR}, "euckr cp949 ms949 949 windows949 uhc korean ksc5601 ksc56011987 ksx1001")
	add(Charset{name: "Windows-874", encoding: charmap.Windows874}, "tis620 cp874 ms874 874 windows874")
	add(Charset{name: "Macintosh", encoding: charmap.Macintosh}, "macroman macintosh mac")
	add(Charset{name: "x-mac-cyrillic", encoding: charmap.MacintoshCyrillic}, "maccyrillic")
	add(Charset{name: "ISO-8859-1", encoding: charmap.ISO8859_1}, "latin1 latin l1 iso88591 88591 cp819 ibm819 819")
	for _, e := range charmap.All { // ISO 8859-2, Windows 1252, IBM Code Page 437, KOI8-R
		name := fmt.Sprint(e)
		key := plainName(name)
		if _, ok := all[key]; !ok {
			add(Charset{name: name, encoding: e}, key)
		}
		for _, prefix := range []string{"windows", "ibmcodepage", "iso"} {
			if number, ok := strings.CutPrefix(key, prefix); ok && number != "" && strings.Trim(number, "0123456789") == "" {
				add(Charset{name: name, encoding: e}, number+" cp"+number+" ibm"+number+" windows"+number)
			}
		}
	}
	for latin, part := range map[string]string{"2": "2", "3": "3", "4": "4", "5": "9", "6": "10", "7": "13", "8": "14", "9": "15", "10": "16"} {
		add(all["iso8859"+part], "latin"+latin+" l"+latin)
	}
	return all
}()

// plainName normalizes a name: it removes case, punctuation and the prefix x-.
func plainName(name string) string {
	name = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(name)), "x-")
	return punctuation.Replace(name)
}

var punctuation = strings.NewReplacer("-", "", "_", "", " ", "", ".", "", ":", "")

// FindCharset returns the character set that Java, Python or IANA calls name;
// empty means UTF-8.
func FindCharset(name string) (Charset, error) {
	if strings.TrimSpace(name) == "" {
		return Charset{}, nil
	}
	if c, ok := charsets[plainName(name)]; ok {
		return c, nil
	}
	for _, find := range []func(string) (encoding.Encoding, error){ianaindex.IANA.Encoding, ianaindex.MIME.Encoding, htmlindex.Get} {
		if e, err := find(name); err == nil && e != nil && e != encoding.Replacement {
			return Charset{name: name, encoding: e}, nil
		}
	}
	return Charset{}, fmt.Errorf("character set %q is not known: use a name such as UTF-8, UTF-16, GB18030, Big5, Shift_JIS, ISO-8859-1 or Windows-1252", name)
}

// String returns a name of the character set.
func (c Charset) String() string {
	if c.name == "" {
		return "UTF-8"
	}
	return c.name
}

// IsUTF8 reports whether texts need no conversion.
func (c Charset) IsUTF8() bool { return c.encoding == nil }

// width is the number of bytes of a line end.
func (c Charset) width() int {
	if c.encoding == nil {
		return 1
	}
	feed, err := c.encoding.NewEncoder().Bytes([]byte("\n"))
	if err != nil {
		return 1
	}
	return len(feed)
}

// decoding returns the encoding for reading. Files declared as GBK often use its superset GB18030.
func (c Charset) decoding() encoding.Encoding {
	if c.encoding == simplifiedchinese.GBK {
		return simplifiedchinese.GB18030
	}
	return c.encoding
}

// Mark returns the bytes that a written file begins with; usually none.
func (c Charset) Mark() string { return c.mark }

// Append appends text, which is UTF-8, to dst in the character set. Characters that do
// not exist there are an error; see Refuse.
func (c Charset) Append(dst, text []byte) ([]byte, error) {
	if c.encoding == nil {
		return append(dst, text...), nil
	}
	encoded, err := c.encoding.NewEncoder().Bytes(text)
	if err != nil {
		return dst, fmt.Errorf("write in %s: %w", c, err)
	}
	return append(dst, encoded...), nil
}

// Refuse refuses the rows of b that hold a character which does not exist in c.
func (c Charset) Refuse(b *plugins.Batch, columns []plugins.Column, refused *plugins.Refusals) {
	if c.encoding == nil {
		return
	}
	encoder := c.encoding.NewEncoder()
	for i := range b.Columns {
		v := &b.Columns[i]
		if v.Kind != plugins.KindString && v.Kind != plugins.KindJSON {
			continue
		}
		if _, err := encoder.Bytes(v.Data); err == nil {
			continue
		}
		for row := range b.Rows {
			if _, err := encoder.Bytes(v.Bytes(row)); err != nil {
				refused.Add(plugins.RowError{Index: row, Column: columns[i].Name, Code: plugins.RowEncoding,
					Cause: fmt.Sprintf("%.60q holds a character that does not exist in %s: write UTF-8", v.Bytes(row), c)})
			}
		}
	}
}

// NotIn returns the message for a text that is not valid in c.
func NotIn(c Charset, text []byte) string {
	const hint = "set encoding to what the file is saved in, such as GB18030 or Windows-1252"
	if c.IsUTF8() {
		return fmt.Sprintf("%.60q is not UTF-8: %s", text, hint)
	}
	return fmt.Sprintf("%.60q holds bytes that are no character of %s: %s", text, c, hint)
}
