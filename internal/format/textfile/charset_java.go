package textfile

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// These character sets of Java, and so of Hive, Spark, FlinkX and DataX, differ from those of x/text.
var (
	gb2312 = &codeTable{base: simplifiedchinese.GB18030, width: gbWidth, has: "a1a1-f7fe",
		lacks: "a2a1-a2aa a2e3 a6d9-a6fe a8bb-a8c0", own: "a1a4=30fb a1aa=2015"}
	gbk = &codeTable{base: simplifiedchinese.GB18030, width: gbWidth, has: "8140-fefe", lacks: gbkGaps,
		own: gbPrivate + " a892=2641"}
	ms936   = &codeTable{base: simplifiedchinese.GB18030, width: gbWidth, has: "80 8140-fefe", lacks: gbkGaps, own: gbPrivate}
	gb18030 = &codeTable{base: simplifiedchinese.GB18030, width: gbWidth, has: "8140-fefe", rest: gbLongCode,
		own: gbPrivate + " a8bc=1e3f fe59=9fb4 fe61=9fb5 fe66-fe67=9fb6 fe6d=9fb8 fe7e=9fb9 fe90=9fba fea0=9fbb" +
			" a6d9=fe10 a6db=fe11 a6da=fe12 a6dc-a6df=fe13 a6ec-a6ed=fe17 a6f3=fe19"}

	big5 = &codeTable{base: traditionalchinese.Big5, width: twoBytes, has: big5Codes, lacks: big5Gaps,
		own: big5Signs + " c6a1=30fe c6a2-c6a3=309d c6a4=3005 c6a5-c6f7=3041 c6f8-c6fe=30a1 c740-c77e=30a8 c7a1-c7b0=30e7" +
			" c7b1-c7b2=414 c7b3=401 c7b4-c7ba=416 c7bb-c7cd=423 c7ce=451 c7cf-c7e8=436 c7e9-c7f2=2460 c7f3-c7fc=2474"}
	big5HKSCS  = &codeTable{base: traditionalchinese.Big5, width: twoBytes, has: big5Codes + hkscsCodes, lacks: big5Gaps, own: big5Signs + hkscsTwins}
	ms950      = &codeTable{base: traditionalchinese.Big5, width: twoBytes, has: big5Codes + " f9d6-f9fd", lacks: "a3c0-a3e0", own: "f9fe=2593" + boxes}
	ms950HKSCS = &codeTable{base: traditionalchinese.Big5, width: twoBytes, has: big5Codes + hkscsCodes, lacks: "a3c0-a3e0", own: hkscsTwins}

	shiftJIS = &codeTable{base: japanese.ShiftJIS, width: shiftJISWidth, has: "a1-df 8140-84fc 8840-eafc",
		own: "815c=2014 8160=301c 8161=2016 817c=2212 8191-8192=a2 81ca=ac"}
	ms932 = &codeTable{base: japanese.ShiftJIS, width: shiftJISWidth, has: "a1-df 8140-eafc fa40-fcfc"}
	eucJP = &codeTable{base: japanese.EUCJP, width: eucJPWidth, has: "a1a1-a8fe b0a1-f4fe 8ea1-8edf 8fa1a1-8ffefe",
		own: "a1bd=2014 a1c1=301c a1c2=2016 a1dd=2212 a1f1-a1f2=a2 a2cc=ac"}
	eucKR = &codeTable{base: korean.EUCKR, width: twoBytes, has: "a1a1-fefe", own: "a2e8=327e"}

	ascii       = &codeTable{base: charmap.ISO8859_1, width: oneByte}
	tis620      = &codeTable{base: charmap.Windows874, width: oneByte, has: "a0-fb"}
	ibm874      = &codeTable{base: charmap.Windows874, width: oneByte, has: "80 a1-fb", own: "fc=a2 fd=ac fe=a6 ff=a0"}
	koi8U       = &codeTable{base: charmap.KOI8U, width: oneByte, has: "80-ff", own: "ae=255d be=256c"}
	windows1255 = &codeTable{base: charmap.Windows1255, width: oneByte, has: "80-ff", lacks: "ca"}
	macCyrillic = &codeTable{base: charmap.MacintoshCyrillic, width: oneByte, has: "80-ff", own: "a2=a2 b6=2202 ff=a4"}
)

const (
	gbkGaps    = "a8bf a989-a995 fe50-fea0"
	gbPrivate  = "aaa1-affe=e000 f8a1-fefe=e234 a140-a7a0=e4c6"
	big5Codes  = "a440-c5fe c640-c67e c940-f8fe f940-f9d5 a140-a3fe"
	big5Gaps   = "a15a a1c3 a1c5 a3c0-a3fe"
	big5Signs  = "a145=2022 a14e=ff64 a1c2=203e a1e3=223c a1f2=2641 a1f3=2609 a241=ff0f a242=ff3c a244=a5 a246-a247=a2"
	hkscsCodes = " f9d6-f9fe 8740-a0fe c6a1-c8fe c740-c87e fa40-fefe"
	// These pick the code for characters that have two.
	boxes      = " f9f9=2550 f9e9=255e f9eb=2561 f9ea=256a"
	hkscsTwins = boxes + " f9fa-f9fb=256d f9fd=256f f9fc=2570 fbfd=5ef4 fd64=60de fcd3=65e0 96ee=701e fec1=7676 a0d4=89a9 a05f=936e 9ce4=975d"
)

func oneByte([]byte) int  { return 1 }
func twoBytes([]byte) int { return 2 }

func gbWidth(src []byte) int {
	switch {
	case src[0] == 0x80:
		return 1
	case len(src) > 1 && src[1] >= '0' && src[1] <= '9':
		return 4
	}
	return 2
}

func shiftJISWidth(src []byte) int {
	if b := src[0]; b == 0x80 || b >= 0xa0 && b <= 0xdf {
		return 1
	}
	return 2
}

func eucJPWidth(src []byte) int {
	if src[0] == 0x8f {
		return 3
	}
	return 2
}

// gbLongCode returns the four bytes of a character in GB18030. x/text has wrong ones for some private characters.
func gbLongCode(r rune) []byte {
	if r >= 0xe000 && r <= 0xe864 {
		return nil
	}
	var text, code [utf8.UTFMax]byte
	n, _, _ := gbLongCodes.Transform(code[:], utf8.AppendRune(text[:0], r), true)
	return code[:n]
}

var gbLongCodes = simplifiedchinese.GB18030.NewEncoder() // it has no state

// iso2022JP has the characters of shiftJIS. Its codes depend on a state, so it needs no codeTable of its own.
type iso2022JP struct{}

// The characters that Java and x/text give to the same codes of JIS X 0208.
const (
	jisOfJava    = "\u2014\u301c\u2016\u2212\u00a2\u00a3\u00ac"
	jisOfWindows = "\u2015\uff5e\u2225\uff0d\uffe0\uffe1\uffe2"
)

// exchange replaces each character of from by the one at its place in to.
func exchange(from, to string) func(rune) rune {
	others := []rune(to)
	return func(r rune) rune {
		if at := strings.IndexRune(from, r); at >= 0 {
			return others[utf8.RuneCountInString(from[:at])]
		}
		return r
	}
}

// NewDecoder implements encoding.Encoding.
func (iso2022JP) NewDecoder() *encoding.Decoder {
	return &encoding.Decoder{Transformer: transform.Chain(japanese.ISO2022JP.NewDecoder(), runes.Map(exchange(jisOfWindows, jisOfJava)))}
}

// NewEncoder implements encoding.Encoding.
func (iso2022JP) NewEncoder() *encoding.Encoder {
	shiftJIS.once.Do(shiftJIS.build)
	toWindows := exchange(jisOfJava, jisOfWindows)
	known := func(r rune) rune {
		const shiftOut, shiftIn, escape = 0x0e, 0x0f, 0x1b
		if r == shiftOut || r == shiftIn || r == escape || r >= utf8.RuneSelf && shiftJIS.code(r) == 0 {
			return utf8.RuneError // it has no code
		}
		return toWindows(r)
	}
	return &encoding.Encoder{Transformer: transform.Chain(runes.Map(known), japanese.ISO2022JP.NewEncoder())}
}
