package textfile

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"sync"
	"unicode/utf8"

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

	"github.com/weft-hadoop/weft/internal/support/remedy"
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
	// isASCII limits what is written. Such files are read as UTF-8.
	isASCII bool
	// wider names a related character set with more characters.
	wider string
	// isNotJavas says that Java has no character set of the name, or another one.
	isNotJavas bool
}

// The character sets that a byte order mark names.
var (
	charsetGB18030 = Charset{name: "GB18030", encoding: gb18030}

	utf16LE = Charset{name: "UTF-16LE", encoding: unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)}
	utf16BE = Charset{name: "UTF-16BE", encoding: unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)}
	utf32LE = Charset{name: "UTF-32LE", encoding: utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)}
	utf32BE = Charset{name: "UTF-32BE", encoding: utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)}
)

// charsets are the names that x/text does not know, or takes for something else
// than Java and Python do, without their punctuation.
var charsets = sync.OnceValue(func() map[string]Charset {
	all := map[string]Charset{}
	add := func(c Charset, names string) {
		for name := range strings.FieldsSeq(names) {
			all[name] = c
		}
	}
	add(Charset{}, "utf8 cp65001 default")
	add(Charset{name: "US-ASCII", isASCII: true}, "ascii usascii ansix341968 646")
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
	add(charsetGB18030, "gb18030 gb180302000 gb180302022")
	add(Charset{name: "GB2312", encoding: gb2312, wider: "GB18030"}, "gb2312 euccn gb231280 gb23121980 chinese")
	add(Charset{name: "GBK", encoding: gbk, wider: "GB18030"}, "gbk cp936 936 windows936")
	add(Charset{name: "MS936", encoding: ms936, wider: "GB18030"}, "ms936 mswin936")
	add(Charset{name: "HZ-GB-2312", encoding: simplifiedchinese.HZGB2312, isNotJavas: true}, "hz hzgb hzgb2312")
	add(Charset{name: "Big5", encoding: big5, wider: "MS950_HKSCS"}, "big5 big5tw csbig5")
	add(Charset{name: "Big5-HKSCS", encoding: big5HKSCS}, "big5hkscs big5hk")
	add(Charset{name: "MS950", encoding: ms950, wider: "MS950_HKSCS"}, "ms950 windows950")
	add(Charset{name: "MS950_HKSCS", encoding: ms950HKSCS}, "ms950hkscs")
	add(Charset{name: "Shift_JIS", encoding: shiftJIS, wider: "Windows-31J"}, "shiftjis sjis csshiftjis mskanji")
	add(Charset{name: "Windows-31J", encoding: ms932}, "ms932 windows932 windows31j cswindows31j")
	add(Charset{name: "EUC-JP", encoding: eucJP}, "eucjp ujis cseucpkdfmtjapanese")
	add(Charset{name: "ISO-2022-JP", encoding: iso2022JP{}}, "iso2022jp csiso2022jp jis")
	add(Charset{name: "EUC-KR", encoding: eucKR, wider: "MS949"}, "euckr korean ksc5601 ksc56011987 ksx1001")
	add(Charset{name: "MS949", encoding: korean.EUCKR}, "ms949 windows949 uhc")
	add(Charset{name: "TIS-620", encoding: tis620, wider: "Windows-874"}, "tis620 iso885911")
	add(Charset{name: "Windows-874", encoding: charmap.Windows874}, "ms874 windows874")
	add(Charset{name: "IBM874", encoding: ibm874}, "ibm874")
	for _, page := range []string{"874", "932", "949", "950"} { // Python means the code pages of Microsoft, Java those of IBM
		c := all["ms"+page]
		c.isNotJavas = true
		add(c, page+" cp"+page)
	}
	add(Charset{name: "Macintosh", encoding: charmap.Macintosh}, "macroman macintosh mac")
	add(Charset{name: "x-mac-cyrillic", encoding: macCyrillic}, "maccyrillic")
	add(Charset{name: "ISO-8859-1", encoding: charmap.ISO8859_1}, "latin1 latin l1 iso88591 88591 cp819 ibm819 819")
	for _, e := range charmap.All { // ISO 8859-2, Windows 1252, IBM Code Page 437, KOI8-R
		name := fmt.Sprint(e)
		key := plainName(name)
		e = asInJava(e)
		if _, ok := all[key]; !ok {
			add(Charset{name: name, encoding: e}, key)
		}
		for _, prefix := range []string{"windows", "ibmcodepage", "iso"} {
			if number, ok := strings.CutPrefix(key, prefix); ok && number != "" && all[number].name == "" && strings.Trim(number, "0123456789") == "" {
				add(Charset{name: name, encoding: e}, number+" cp"+number+" ibm"+number+" windows"+number)
			}
		}
	}
	for latin, part := range map[string]string{"2": "2", "3": "3", "4": "4", "5": "9", "6": "10", "7": "13", "8": "14", "9": "15", "10": "16"} {
		add(all["iso8859"+part], "latin"+latin+" l"+latin)
	}
	return all
})

// asInJava returns the character set that Java has for one of x/text. EBCDIC stays as x/text has it, so a line ends with the
// byte 0x25, where Java writes 0x15.
func asInJava(e encoding.Encoding) encoding.Encoding {
	others := map[encoding.Encoding]encoding.Encoding{
		simplifiedchinese.GBK: gbk, simplifiedchinese.GB18030: gb18030, traditionalchinese.Big5: big5,
		japanese.ShiftJIS: shiftJIS, japanese.EUCJP: eucJP, japanese.ISO2022JP: iso2022JP{}, korean.EUCKR: eucKR,
		charmap.KOI8U: koi8U, charmap.Windows1255: windows1255, charmap.MacintoshCyrillic: macCyrillic,
	}
	return cmp.Or(others[e], e)
}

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
	if c, ok := charsets()[plainName(name)]; ok {
		return c, nil
	}
	for _, find := range []func(string) (encoding.Encoding, error){ianaindex.IANA.Encoding, ianaindex.MIME.Encoding, htmlindex.Get} {
		if e, err := find(name); err == nil && e != nil && e != encoding.Replacement {
			return Charset{name: name, encoding: asInJava(e)}, nil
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

// SuitsHive reports whether Hive reads text files of the character set. It finds their line ends before it decodes them.
func (c Charset) SuitsHive() bool {
	feed, err := c.Append(nil, []byte("\n"))
	return err == nil && string(feed) == "\n" && c.mark == "" && !c.isNotJavas
}

// newEncoder returns nil if every text is written as it is.
func (c Charset) newEncoder() *encoding.Encoder {
	switch {
	case c.isASCII:
		return ascii.NewEncoder()
	case c.encoding == nil:
		return nil
	}
	return c.encoding.NewEncoder()
}

// Mark returns the bytes that a written file begins with; usually none.
func (c Charset) Mark() string { return c.mark }

// Append appends text, which is UTF-8, to dst in the character set. Characters that do
// not exist there are an error; see Refuse.
func (c Charset) Append(dst, text []byte) ([]byte, error) {
	encoder := c.newEncoder()
	if encoder == nil {
		return append(dst, text...), nil
	}
	encoded, err := encoder.Bytes(text)
	if err != nil {
		return dst, fmt.Errorf("write in %s: %w", c, err)
	}
	return append(dst, encoded...), nil
}

// Refuse refuses the rows of b that hold a character which does not exist in c.
func (c Charset) Refuse(b *plugins.Batch, columns []plugins.Column, refused *plugins.Refusals) {
	encoder := c.newEncoder()
	if encoder == nil {
		return
	}
	way := "UTF-8"
	if c.wider != "" {
		way = c.wider + " or UTF-8"
	}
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
					Cause: fmt.Sprintf("%.60q holds a character that does not exist in %s: write %s", v.Bytes(row), c, way)})
			}
		}
	}
}

// NotIn returns the message for a text that is not valid in c.
func NotIn(setup *plugins.Setup, c Charset, text []byte) string {
	hint := remedy.InCause(*setup, "if the file is not damaged, name its character set with %s", remedy.Reader("encoding", ""))
	if c.IsUTF8() {
		return fmt.Sprintf("%.60q is not UTF-8: %s", text, hint)
	}
	return fmt.Sprintf("%.60q holds bytes that are no character of %s: %s", text, c, hint)
}

// Decode returns a single value of the character set in UTF-8. The result may be text itself.
// ok is false if text has bytes that are not characters.
func (c Charset) Decode(text []byte) (decoded []byte, ok bool) {
	if c.encoding == nil {
		return text, plugins.ValidUTF8(text)
	}
	decoded, err := c.encoding.NewDecoder().Bytes(text)
	return decoded, err == nil && !bytes.ContainsRune(decoded, utf8.RuneError)
}
