package expr

import (
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// maxMatchOffsets limits the memory for the matches in one text.
const maxMatchOffsets = 1 << 21

// pattern compiles a constant regular expression. It returns nil after an error.
func (c *compiler) pattern(a *node) *regexp.Regexp {
	if !c.fixed(a, "regular expression") {
		return nil
	}
	text := string(a.text(0))
	if escape := doubledEscape(text); escape != "" && c.env.RefusesHiveEscapes {
		c.refuse(a.at, `\\%s means a backslash and then %[1]s, unlike in Hive and Spark: write \%[1]s with one backslash, or \x5c%[1]s to find a backslash`, escape)
		return nil
	}
	re, err := regexp.Compile(text)
	if err != nil {
		c.refuse(a.at, "%.200s (the syntax is RE2, without look-around and backreferences)", strings.TrimPrefix(err.Error(), "error parsing regexp: "))
	}
	return re
}

// doubledEscape returns the first character after two backslashes that would have a meaning after one; "" if there is none.
func doubledEscape(pattern string) string {
	for i := 0; i+2 < len(pattern); i++ {
		if pattern[i] != '\\' {
			continue
		}
		if i++; pattern[i] == '\\' && strings.IndexByte("dDsSwWbBpPtnr.|*+?^$([{", pattern[i+1]) >= 0 {
			return pattern[i+1 : i+2]
		}
	}
	return ""
}

func (c *compiler) rlike(a, b *node) *node {
	re := c.pattern(c.asText(b))
	return c.measure(typeBool, c.asText(a), func(text []byte) int64 { return int64(count(re.Match(text))) })
}

func regexpExtract(c *compiler, args []*node) *node {
	a, re, group := args[0], c.pattern(args[1]), c.fixedInt(args, 2, "number of the group", 1)
	if re != nil && (group < 0 || group > int64(re.NumSubexp())) {
		return c.refuse(args[len(args)-1].at, "the regular expression has no group %d: 0 is the whole match", group)
	}
	return c.strict(nullable(a.typ), args[:1], func(n *node, rows []row) {
		n.data, n.borrowed = a.data, true
		for _, i := range rows {
			switch match := re.FindSubmatchIndex(a.text(i)); {
			case match == nil:
				n.starts[i], n.ends[i] = 0, 0
			case match[2*group] < 0:
				n.setNull(i)
			default:
				n.starts[i], n.ends[i] = a.starts[i]+int32(match[2*group]), a.starts[i]+int32(match[2*group+1])
			}
		}
	})
}

// piece is a part of a replacement: a text, followed by a group unless that is negative.
type piece struct {
	text  []byte
	group int
}

// replacement parses Java's form, in which $1 is a group and a backslash escapes.
func (c *compiler) replacement(a *node, groups int) []piece {
	var pieces []piece
	var text []byte
	for rest := a.text(0); len(rest) > 0; {
		switch {
		case rest[0] == '\\' && len(rest) > 1:
			text, rest = append(text, rest[1]), rest[2:]
		case rest[0] == '$' && len(rest) > 1 && isDigit(rest[1]) && int(rest[1]-'0') <= groups:
			group := int(rest[1] - '0')
			for rest = rest[2:]; len(rest) > 0 && isDigit(rest[0]) && group*10+int(rest[0]-'0') <= groups; rest = rest[1:] {
				group = group*10 + int(rest[0]-'0')
			}
			pieces, text = append(pieces, piece{text, group}), nil
		case rest[0] == '\\' || rest[0] == '$':
			c.refuse(a.at, `in a replacement, $ needs the number of a group (0 to %d) after it: write \$ for a dollar sign and \\ for a backslash`, groups)
			return nil
		default:
			text, rest = append(text, rest[0]), rest[1:]
		}
	}
	return append(pieces, piece{text, -1})
}

func regexpReplace(c *compiler, args []*node) *node {
	a, re := args[0], c.pattern(args[1])
	if !c.fixed(args[2], "replacement") {
		return a
	}
	pieces := c.replacement(args[2], re.NumSubexp())
	limit := maxMatchOffsets / (2*re.NumSubexp() + 2)
	return c.strict(typeString, args[:1], func(n *node, rows []row) {
	rows:
		for _, i := range rows {
			text, data, done := a.text(i), n.data, 0
			matches := re.FindAllSubmatchIndex(text, limit+1)
			if len(matches) > limit {
				n.fail(i, plugins.RowTooLarge, "the text has too many matches")
				continue
			}
			for _, match := range matches {
				data, done = append(data, text[done:match[0]]...), match[1]
				for _, p := range pieces {
					if data = append(data, p.text...); p.group >= 0 && match[2*p.group] >= 0 {
						data = append(data, text[match[2*p.group]:match[2*p.group+1]]...)
					}
					if !n.fits(i, len(data)-len(n.data)) {
						continue rows
					}
				}
			}
			n.put(i, append(data, text[done:]...))
		}
	})
}
