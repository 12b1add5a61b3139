package binlog

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"uuid"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file spells the values of the log that a query has as texts.

// decimalBytes returns the size of the digits on one side of the point. Nine take four bytes.
func decimalBytes(digits int) int { return digits/9*4 + (digits%9+1)/2 }

// appendPackedDecimal reads groups of digits; the outermost ones may be short. The first bit is 0 in a negative number,
// whose bits are all inverted.
func appendPackedDecimal(dst, value []byte, precision, scale int) []byte {
	var buffer [40]byte
	p := append(buffer[:0], value...)
	if p[0] ^= 0x80; p[0] >= 0x80 {
		dst = append(dst, '-')
		for i := range p {
			p[i] = ^p[i]
		}
	}
	group := func(digits int) {
		size := decimalBytes(digits)
		dst, p = wire.AppendDigits(dst, int(bigEndian(p[:size])), digits), p[size:]
	}
	start, whole := len(dst), precision-scale
	dst = append(dst, '0')
	for group(whole % 9); whole >= 9; whole -= 9 {
		group(9)
	}
	first := start
	for first < len(dst)-1 && dst[first] == '0' {
		first++
	}
	if dst = slices.Delete(dst, start, first); scale > 0 {
		dst = append(dst, '.')
	}
	for ; scale > 0; scale -= 9 {
		group(min(scale, 9))
	}
	return dst
}

// memberSpeller turns the number of an ENUM or the bits of a SET into members.
func memberSpeller(c loggedColumn) rewriteFunc {
	members := serverfacts.MembersOf(c.Declared)
	add := func(dst []byte, i int) ([]byte, error) {
		if i >= len(members) || serverfacts.IsGarbledMember(members[i]) || c.Charset == "" || c.Charset == "binary" {
			return dst, cdc.ErrIncomplete
		}
		return append(dst, members[i]...), nil
	}
	return func(dst, value []byte) (_ []byte, err error) {
		n := littleEndian(value)
		if c.Type == wire.TypeEnum && n > 0 {
			return add(dst, int(n-1))
		}
		for i, start := 0, len(dst); n>>i != 0 && err == nil; i++ {
			if n>>i&1 == 0 {
				continue
			}
			if len(dst) > start {
				dst = append(dst, ',')
			}
			dst, err = add(dst, i)
		}
		return dst, err
	}
}

// appendFixedBytes restores the zero bytes at the end of a BINARY, and of the types that MariaDB stores as one.
func appendFixedBytes(dst, value []byte, c loggedColumn) []byte {
	var fixed [16]byte
	switch copy(fixed[:], value); c.DataType {
	case "uuid":
		return appendUUID(dst, fixed[:])
	case "inet4":
		return netip.AddrFrom4([4]byte(fixed[:4])).AppendTo(dst)
	case "inet6":
		return appendInet6(dst, fixed)
	}
	return append(append(dst, value...), make([]byte, max(c.Bytes-len(value), 0))...)
}

func appendUUID(dst, id []byte) []byte {
	return append(dst, uuid.UUID(id).String()...)
}

// appendInet6 differs from RFC 5952 as MariaDB does: :: also stands for a single group, and before an address of IPv4.
func appendInet6(dst []byte, address [16]byte) []byte {
	if bigEndian(address[:8]) == 0 && bigEndian(address[8:12]) == 0 && bigEndian(address[12:14]) != 0 {
		return netip.AddrFrom4([4]byte(address[12:])).AppendTo(append(dst, "::"...))
	}
	text := netip.AddrFrom16(address).String()
	groups := strings.Split(text, ":")
	if i := slices.Index(groups, "0"); i >= 0 && !strings.Contains(text, "::") {
		text = strings.Join(groups[:i], ":") + "::" + strings.Join(groups[i+1:], ":")
	}
	return append(dst, text...)
}

// charsetSpeller converts texts to UTF-8. It asks the server for each new character, because the tables of libraries
// differ from its own.
func (d *Rewriter) charsetSpeller(charset string) rewriteFunc {
	known, hasASCII := map[string]string{}, firstCharacterBytes(charset, []byte("aaaa")) == 1 && charset != "swe7"
	return func(dst, value []byte) (_ []byte, err error) {
		for len(value) > 0 {
			if hasASCII && value[0] < 0x80 {
				dst, value = append(dst, value[0]), value[1:]
				continue
			}
			character := value[:min(firstCharacterBytes(charset, value), len(value))]
			text, ok := known[string(character)]
			if !ok {
				if text, err = d.Ask(conversionToUTF8(charset, character)); err != nil {
					return dst, err
				}
				known[string(character)] = text
			}
			if text == "" {
				return dst, cdc.ErrIncomplete
			}
			dst, value = append(dst, text...), value[len(character):]
		}
		return dst, nil
	}
}

// conversionToUTF8 returns the expression that converts a character.
func conversionToUTF8(charset string, character []byte) string {
	return fmt.Sprintf("CONVERT(CONVERT(x'%x' USING %s) USING utf8mb4)", character, quote(charset))
}

// firstCharacterBytes returns the size of the first character of a text.
func firstCharacterBytes(charset string, text []byte) int {
	first, second := text[0], text[min(1, len(text)-1)]
	switch charset {
	case "ucs2":
		return 2
	case "utf32":
		return 4
	case "utf16":
		return pick.If(first&0xfc == 0xd8, 4, 2)
	case "utf16le":
		return pick.If(second&0xfc == 0xd8, 4, 2)
	case "gbk", "gb2312", "big5", "euckr":
		return pick.If(first > 0x80, 2, 1)
	case "gb18030":
		return pick.If(first > 0x80, pick.If(second <= '9', 4, 2), 1)
	case "sjis", "cp932":
		return pick.If(first > 0x80 && first < 0xa0 || first >= 0xe0, 2, 1)
	case "ujis", "eucjpms":
		return pick.If(first > 0x80, pick.If(first == 0x8f, 3, 2), 1)
	}
	return 1
}
