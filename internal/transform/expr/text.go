package expr

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"github.com/weft-hadoop/weft/plugins"
)

// Functions of texts count code points.

// skipRunes returns the bytes of the first n characters, or of all if there are fewer.
func skipRunes(text []byte, n int64) int {
	if n >= int64(len(text)) {
		return len(text)
	}
	for at, b := range text {
		if utf8.RuneStart(b) {
			if n--; n < 0 {
				return at
			}
		}
	}
	return len(text)
}

func countRunes(text []byte) int64 {
	n := len(text)
	for len(text) >= 8 && binary.LittleEndian.Uint64(text)&highBits == 0 {
		text = text[8:]
	}
	for _, b := range text {
		n -= count(!utf8.RuneStart(b))
	}
	return int64(n)
}

const (
	lowBits  = 0x0101010101010101
	highBits = 0x80 * lowBits
)

// parts compiles a function whose result is a part of its first argument. Nothing is copied.
func (c *compiler) parts(typ plugins.Column, args []*node, cut func(i row, text []byte) (from, to int)) *node {
	a := args[0]
	return c.strict(typ, args, func(n *node, rows []row) {
		in, out := a.vector, n.vector
		out.data, out.borrowed = in.data, true
		for _, i := range rows {
			from, to := cut(i, in.text(i))
			out.starts[i], out.ends[i] = in.starts[i]+int32(from), in.starts[i]+int32(to)
		}
	})
}

// part is parts for one argument.
func (c *compiler) part(a *node, typ plugins.Column, cut func(text []byte) (from, to int)) *node {
	return c.parts(typ, []*node{a}, func(_ row, text []byte) (int, int) { return cut(text) })
}

// mapTexts compiles a function that appends a text, which is at most a few times as long as a's.
func (c *compiler) mapTexts(typ plugins.Column, a *node, f func(dst, text []byte) []byte) *node {
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			if n.m.left >= 0 {
				n.put(i, f(n.data, a.text(i)))
			}
		}
	})
}

// measure compiles a function from a text to an integer.
func (c *compiler) measure(typ plugins.Column, a *node, f func(text []byte) int64) *node {
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			n.ints[i] = f(a.text(i))
		}
	})
}

func length(c *compiler, args []*node) *node {
	if args[0].typ.Kind == plugins.KindBytes {
		return octetLength(c, args)
	}
	return c.measure(typeInt, args[0], countRunes)
}

func octetLength(c *compiler, args []*node) *node {
	return c.measure(typeInt, args[0], func(text []byte) int64 { return int64(len(text)) })
}

// totalLength returns the sum of the declared lengths, or 0 if one is unbounded.
func totalLength(args []*node) int {
	total := 0
	for _, arg := range args {
		if arg.typ.Length == 0 {
			return 0
		}
		total += arg.typ.Length
	}
	return total
}

func concat(c *compiler, args []*node) *node {
	typ := stringOf(totalLength(args))
	if slices.ContainsFunc(args, func(arg *node) bool { return arg.typ.Kind == plugins.KindBytes }) {
		typ = typeBytes
	}
	sources := make([]texts, len(args))
	return c.strict(typ, args, func(n *node, rows []row) {
		total := 0
		for k, arg := range args {
			size, _, _ := arg.span(rows)
			sources[k], total = texts{arg.data, arg.starts, arg.ends}, total+size
		}
		if n.reserve(total) {
			n.data = joinRows(texts{n.data, n.starts, n.ends}, sources, rows)
			return
		}
		for k, i := range rows {
			size := 0
			for _, arg := range args {
				size += len(arg.text(i))
			}
			if n.fits(i, size) {
				n.put(i, joinRows(texts{n.data, n.starts, n.ends}, sources, rows[k:k+1]))
			}
		}
	})
}

// texts are the fields of a vector that a tight loop needs.
type texts struct {
	data         []byte
	starts, ends *[window]int32
}

// joinRows appends the texts of all sources for each row, and returns the data.
func joinRows(out texts, sources []texts, rows []row) []byte {
	data := out.data
	for _, i := range rows {
		out.starts[i] = int32(len(data))
		for k := range sources {
			s := &sources[k]
			data = appendText(data, s.data[s.starts[i]:s.ends[i]])
		}
		out.ends[i] = int32(len(data))
	}
	return data
}

func concatWith(c *compiler, args []*node) *node {
	separator, elements := args[0], args[1:]
	typ := typeString
	if totalLength(args) > 0 {
		typ = stringOf(totalLength(elements) + (len(elements)-1)*separator.typ.Length)
	}
	typ.Nullable = separator.typ.Nullable
	return c.lazy(typ, args, func(n *node, rows []row) {
		for _, arg := range args {
			arg.run(rows)
		}
	rows:
		for _, i := range rows {
			if separator.null[i] {
				n.setNull(i)
				continue
			}
			data, between := n.data, []byte(nil)
			for _, e := range elements {
				if e.null[i] {
					continue
				}
				if !n.fits(i, len(data)-len(n.data)+len(between)+len(e.text(i))) {
					continue rows
				}
				data, between = appendText(appendText(data, between), e.text(i)), separator.text(i)
			}
			n.put(i, data)
		}
	})
}

// fixedLength returns a length that a constant argument gives, or 0.
func fixedLength(a *node) int {
	if !a.constant || a.null[0] || a.ints[0] > maxLength {
		return 0
	}
	return int(max(a.ints[0], 1))
}

func substring(c *compiler, args []*node) *node {
	if len(args) == 2 {
		args = append(args, c.integer(math.MaxInt64))
	}
	typ, starts, lengths := args[0].typ, args[1].ints, args[2].ints
	if limit := fixedLength(args[2]); limit > 0 && (typ.Length == 0 || limit < typ.Length) {
		typ.Length = limit
	}
	size, skip := countRunes, skipRunes
	if typ.Kind == plugins.KindBytes {
		size = func(text []byte) int64 { return int64(len(text)) }
		skip = func(text []byte, n int64) int { return int(min(n, int64(len(text)))) }
	}
	return c.parts(typ, args, func(i row, text []byte) (int, int) {
		start := starts[i]
		if start > 0 {
			start--
		} else if start < 0 {
			start += size(text)
		}
		if start < 0 || lengths[i] <= 0 {
			return 0, 0
		}
		from := skip(text, start)
		return from, from + skip(text[from:], lengths[i])
	})
}

func substringIndex(c *compiler, args []*node) *node {
	return c.parts(args[0].typ, args, func(i row, text []byte) (int, int) {
		delimiter, n := args[1].text(i), args[2].ints[i]
		if len(delimiter) == 0 || n == 0 {
			return 0, 0
		}
		// Delimiters may overlap, as in Hive.
		if n > 0 {
			at := -1
			for ; n > 0; n-- {
				next := bytes.Index(text[at+1:], delimiter)
				if next < 0 {
					return 0, len(text)
				}
				at += 1 + next
			}
			return 0, at
		}
		end := len(text) + 1
		for ; n < 0; n++ {
			at := bytes.LastIndex(text[:end-1], delimiter)
			if at < 0 {
				return 0, len(text)
			}
			end = at + len(delimiter)
		}
		return end, len(text)
	})
}

func splitPart(c *compiler, args []*node) *node {
	return c.parts(args[0].typ, args, func(i row, text []byte) (int, int) {
		delimiter, n := args[1].text(i), args[2].ints[i]
		if len(delimiter) == 0 {
			return 0, len(text) * count(n == 1 || n == -1)
		}
		if n < 0 {
			n += int64(bytes.Count(text, delimiter)) + 2
		}
		for from := 0; n > 0; n-- {
			part, _, more := bytes.Cut(text[from:], delimiter)
			if n == 1 {
				return from, from + len(part)
			}
			if !more {
				break
			}
			from += len(part) + len(delimiter)
		}
		return 0, 0
	})
}

// changeCase flips the case of the 26 letters from first on, and maps other characters with f. expanding is the
// mapping for Env.ExpandsCase.
func changeCase(first byte, f func(rune) rune, expanding func(language.Tag, ...cases.Option) cases.Caser) builder {
	return func(c *compiler, args []*node) *node {
		a := args[0]
		if c.env.ExpandsCase {
			caser := expanding(language.Und)
			return c.mapTexts(typeString, a, func(dst, text []byte) []byte { return append(dst, caser.Bytes(text)...) })
		}
		return c.strict(a.typ, args, func(n *node, rows []row) {
			if all, ok := n.mirror(a.vector, rows); ok {
				var rest []byte
				if n.data, rest = flipASCII(n.data, all, first); len(rest) == 0 {
					return
				}
			}
			for _, i := range rows {
				data, text := flipASCII(n.data, a.text(i), first)
				for len(text) > 0 {
					r, size := utf8.DecodeRune(text)
					data, text = utf8.AppendRune(data, f(r)), text[size:]
				}
				n.put(i, data)
			}
		})
	}
}

// flipASCII is changeCase up to the first other character. It returns the text from there on.
func flipASCII(dst, text []byte, first byte) (data, rest []byte) {
	// Adding these sets the high bit of the bytes from the first letter on, and after the last.
	from, after := lowBits*uint64(0x80-first), lowBits*uint64(0x80-first-26)
	for ; len(text) >= 8; text = text[8:] {
		x := binary.LittleEndian.Uint64(text)
		if x&highBits != 0 {
			break
		}
		dst = binary.LittleEndian.AppendUint64(dst, x^((x+from)&^(x+after)&highBits)>>2)
	}
	for ; len(text) > 0 && text[0] < utf8.RuneSelf; text = text[1:] {
		dst = append(dst, text[0]^byte(count(text[0]-first < 26))<<5)
	}
	return dst, text
}

func initcap(c *compiler, args []*node) *node {
	return c.mapTexts(args[0].typ, args[0], func(dst, text []byte) []byte {
		begins := true
		for len(text) > 0 {
			r, size := utf8.DecodeRune(text)
			if r = unicode.ToLower(r); begins {
				r = unicode.ToTitle(r)
			}
			dst, text, begins = utf8.AppendRune(dst, r), text[size:], unicode.IsSpace(r)
		}
		return dst
	})
}

func trim(left, right bool) builder {
	return func(c *compiler, args []*node) *node {
		characters := c.fixedText(args, 1, "list of characters", " ")
		return c.parts(args[0].typ, args[:1], func(_ row, text []byte) (from, to int) {
			if right {
				text = bytes.TrimRight(text, characters)
			}
			if left {
				from = len(text) - len(bytes.TrimLeft(text, characters))
			}
			return from, len(text)
		})
	}
}

// repeatedSize returns the bytes of so many copies, or more than any limit.
func repeatedSize(text []byte, times int64) int { return len(text) * int(min(times, maxBudget+1)) }

func appendRepeated(dst, text []byte, size int) []byte {
	first := len(dst)
	dst = append(slices.Grow(dst, size), text[:min(size, len(text))]...)
	for done := len(dst) - first; done < size; done = len(dst) - first {
		dst = append(dst, dst[first:first+min(done, size-done)]...)
	}
	return dst
}

func repeat(c *compiler, args []*node) *node {
	return c.strict(stringOf(args[0].typ.Length*fixedLength(args[1])), args, func(n *node, rows []row) {
		for _, i := range rows {
			text := args[0].text(i)
			if size := repeatedSize(text, max(args[1].ints[i], 0)); n.fits(i, size) {
				n.put(i, appendRepeated(n.data, text, size))
			}
		}
	})
}

func pad(left bool) builder {
	return func(c *compiler, args []*node) *node {
		typ := stringOf(fixedLength(args[1]))
		typ.Nullable = !args[1].constant || args[1].ints[0] < 0 || !args[2].constant || len(args[2].text(0)) == 0
		return c.strict(typ, args, func(n *node, rows []row) {
			for _, i := range rows {
				text, wanted, filler := args[0].text(i), args[1].ints[i], args[2].text(i)
				missing := wanted - countRunes(text)
				switch {
				case wanted < 0, len(filler) == 0:
					n.setNull(i)
					continue
				case missing <= 0:
					n.put(i, append(n.data, text[:skipRunes(text, wanted)]...))
					continue
				}
				each := countRunes(filler)
				size := repeatedSize(filler, missing/each) + skipRunes(filler, missing%each)
				switch {
				case !n.fits(i, size+len(text)):
				case left:
					n.put(i, append(appendRepeated(n.data, filler, size), text...))
				default:
					n.put(i, appendRepeated(append(n.data, text...), filler, size))
				}
			}
		})
	}
}

func reverse(c *compiler, args []*node) *node {
	return c.mapTexts(args[0].typ, args[0], func(dst, text []byte) []byte {
		for len(text) > 0 {
			_, size := utf8.DecodeLastRune(text)
			dst, text = append(dst, text[len(text)-size:]...), text[:len(text)-size]
		}
		return dst
	})
}

func replace(c *compiler, args []*node) *node {
	return c.strict(stringOf(args[0].typ.Length*args[2].typ.Length), args, func(n *node, rows []row) {
		for _, i := range rows {
			text, old, with := args[0].text(i), args[1].text(i), args[2].text(i)
			found := 0
			if len(old) > 0 {
				found = bytes.Count(text, old)
			}
			if !n.fits(i, len(text)+found*(len(with)-len(old))) {
				continue
			}
			data := n.data
			for range found {
				var before []byte
				before, text, _ = bytes.Cut(text, old)
				data = append(append(data, before...), with...)
			}
			n.put(i, append(data, text...))
		}
	})
}

func translate(c *compiler, args []*node) *node {
	from, to := []rune(c.fixedText(args, 1, "list of characters", "")), []rune(c.fixedText(args, 2, "list of replacements", ""))
	const removed = -1
	replacements := map[rune]rune{}
	for k, r := range slices.Backward(from) {
		if replacements[r] = removed; k < len(to) {
			replacements[r] = to[k]
		}
	}
	return c.mapTexts(args[0].typ, args[0], func(dst, text []byte) []byte {
		for len(text) > 0 {
			r, size := utf8.DecodeRune(text)
			if with, ok := replacements[r]; !ok {
				dst = append(dst, text[:size]...)
			} else if with != removed {
				dst = utf8.AppendRune(dst, with)
			}
			text = text[size:]
		}
		return dst
	})
}

func locate(c *compiler, args []*node) *node {
	if len(args) == 2 {
		args = append(args, c.integer(1))
	}
	return c.strict(typeInt, args, func(n *node, rows []row) {
		for _, i := range rows {
			text, start := args[1].text(i), args[2].ints[i]
			if n.ints[i] = 0; start < 1 || start > 1 && start-1 > countRunes(text) {
				continue
			}
			text = text[skipRunes(text, start-1):]
			if at := bytes.Index(text, args[0].text(i)); at >= 0 {
				n.ints[i] = start + countRunes(text[:at])
			}
		}
	})
}

func ascii(c *compiler, args []*node) *node {
	return c.measure(typeInt, args[0], func(text []byte) int64 {
		if len(text) == 0 {
			return 0
		}
		r, _ := utf8.DecodeRune(text)
		return int64(r)
	})
}

func chr(c *compiler, args []*node) *node {
	return c.strict(stringOf(1), args, func(n *node, rows []row) {
		for _, i := range rows {
			data := n.data
			if code := args[0].ints[i]; code >= 0 {
				data = utf8.AppendRune(data, rune(code&0xff))
			}
			n.put(i, data)
		}
	})
}
