package expr

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// upperHex changes the hexadecimal digits from the offset on to upper case.
func upperHex(data []byte, from int) []byte {
	for k, b := range data[from:] {
		if b >= 'a' {
			data[from+k] = b - 'a' + 'A'
		}
	}
	return data
}

func toHex(c *compiler, args []*node) *node {
	a := args[0]
	if isInteger(a.typ.Kind) {
		return c.strict(stringOf(16), args, func(n *node, rows []row) {
			for _, i := range rows {
				n.put(i, upperHex(strconv.AppendUint(n.data, uint64(a.ints[i]), 16), len(n.data)))
			}
		})
	}
	if isNumber(a.typ.Kind) {
		return c.wrongType(a, "an integer, a text or bytes", typeString)
	}
	a = c.argument(a, "data")
	return c.mapTexts(stringOf(2*maxBytes(a.typ)), a, func(dst, text []byte) []byte {
		return upperHex(hex.AppendEncode(dst, text), len(dst))
	})
}

// maxBytes returns the largest size of a string or of bytes, or 0 if there is none.
func maxBytes(typ plugins.Column) int {
	if typ.Kind == plugins.KindString {
		return 4 * typ.Length
	}
	return typ.Length
}

func toBase64(c *compiler, args []*node) *node {
	return c.mapTexts(stringOf(base64.StdEncoding.EncodedLen(maxBytes(args[0].typ))), args[0], base64.StdEncoding.AppendEncode)
}

func (c *compiler) decode(a *node, encoding string, f func(dst, text []byte) ([]byte, error)) *node {
	return c.strict(plugins.Column{Kind: plugins.KindBytes, Length: a.typ.Length}, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			if data, err := f(n.data, a.text(i)); err == nil {
				n.put(i, data)
			} else {
				n.fail(i, plugins.RowConversion, "the text is not "+encoding)
			}
		}
	})
}

func fromHex(c *compiler, args []*node) *node {
	return c.decode(args[0], "hexadecimal", func(dst, text []byte) (_ []byte, err error) {
		if len(text)%2 == 1 {
			if dst, err = hex.AppendDecode(dst, []byte{'0', text[0]}); err != nil {
				return nil, err
			}
			text = text[1:]
		}
		return hex.AppendDecode(dst, text)
	})
}

func fromBase64(c *compiler, args []*node) *node {
	return c.decode(args[0], "Base64", func(dst, text []byte) ([]byte, error) {
		return base64.RawStdEncoding.AppendDecode(dst, bytes.TrimRight(text, "=\r\n"))
	})
}
