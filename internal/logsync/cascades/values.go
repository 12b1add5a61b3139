package cascades

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// The source compares texts by a collation, so a child may spell the key of its parent in another way. Some
// collations take different letters for equal, such as i and j. So only the digits and the letters a to f tell texts apart
// here, and only plain texts: those of ASCII without a backtick, which big5_chinese_ci takes for an e.

// valueSet has the values to which a foreign key may refer.
type valueSet struct {
	// spellings has the exact key of each value by its folded key; "" if several values share that.
	spellings map[string]string
	// numbers has the first column of all values, if that has integers with a sign.
	numbers []int64

	folded, exact []byte
}

// set spells the values in some columns of a row. It reports whether one is NULL, and whether all texts are plain.
func (s *valueSet) set(b *plugins.Batch, columns []int, row int) (hasNull, isPlain bool) {
	s.folded, s.exact, isPlain = s.folded[:0], s.exact[:0], true
	for _, i := range columns {
		v := &b.Columns[i]
		if v.IsNull(row) {
			return true, true
		}
		start := len(s.exact)
		s.exact = rowkey.Key{{Index: i}}.Append(s.exact, b, row)
		if v.Kind != plugins.KindString {
			s.folded = append(s.folded, s.exact[start:]...)
			continue
		}
		for _, c := range v.Bytes(row) {
			isPlain = isPlain && c < utf8.RuneSelf && c != '`'
			if '0' <= c && c <= '9' || 'a' <= c && c <= 'f' {
				s.folded = append(s.folded, c)
			} else if 'A' <= c && c <= 'F' {
				s.folded = append(s.folded, c+'a'-'A')
			}
		}
		s.folded = append(s.folded, 0)
	}
	return false, isPlain
}

// add adds the value of a row. It reports whether further rows may now be in the set.
func (s *valueSet) add(b *plugins.Batch, columns []int, row int) (isNew bool, _ error) {
	hasNull, isPlain := s.set(b, columns, row)
	switch known, exists := s.spellings[string(s.folded)]; {
	case hasNull:
		return false, nil
	case !isPlain:
		return false, refusal("only the source knows which texts are equal to its key, which is not plain ASCII")
	case exists && known != string(s.exact):
		s.spellings[string(s.folded)] = ""
		return false, nil
	case exists:
		return false, nil
	case len(s.spellings) == maxKeys:
		return false, refusal(fmt.Sprintf("more than %d parents are deleted", maxKeys))
	case s.spellings == nil:
		s.spellings = map[string]string{}
	}
	s.spellings[string(s.folded)] = string(s.exact)
	var number int64
	if v := &b.Columns[columns[0]]; isInteger(v.Kind) {
		if _, err := fmt.Sscan(*rowkey.Values(string(s.exact))[0], &number); err == nil {
			s.numbers = append(s.numbers, number)
		}
	}
	return true, nil
}

// mayHave reports whether the source may take the value of a row for one of the set, and whether it certainly does.
func (s *valueSet) mayHave(b *plugins.Batch, columns []int, row int) (may, isCertain bool) {
	hasNull, isPlain := s.set(b, columns, row)
	known, exists := s.spellings[string(s.folded)]
	return !hasNull && (exists || !isPlain), exists && known == string(s.exact)
}

// hasOnlyNumbers reports whether numbers has an entry for each value.
func (s *valueSet) hasOnlyNumbers() bool { return len(s.numbers) == len(s.spellings) }

func isInteger(k plugins.Kind) bool { return k == plugins.KindInt64 || k == plugins.KindUint64 }

// isComparable reports whether a valueSet can compare a column of the source. The source compares an enum by its number.
func isComparable(c plugins.Column) bool {
	kinds := []plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindDate, plugins.KindString, plugins.KindBytes}
	return slices.Contains(kinds, c.Kind) && c.Bits == 0 && c.Constant == nil && !hasType(c, "enum", "set")
}

func hasType(c plugins.Column, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(strings.ToLower(c.SourceType), prefix) })
}

// readsBack reports whether a target returns each value of a column exactly as it has got it. A fixed length pads values,
// and a type such as uuid has its own spelling.
func readsBack(from, to plugins.Column) bool {
	name := strings.ToLower(to.SourceType)
	isFixed := hasType(to, "binary(") || strings.Contains(name, "fixed")
	switch {
	case isInteger(from.Kind):
		return isInteger(to.Kind) || to.Kind == plugins.KindDecimal || to.Kind == plugins.KindString && !hasType(to, "char", "bpchar") && !isFixed
	case from.Kind != to.Kind:
		return false
	case from.Kind == plugins.KindDecimal:
		return to.Scale >= from.Scale
	case from.Kind == plugins.KindBytes:
		return !isFixed || hasType(from, "binary") && from.Length == to.Length
	case from.IsUUID && strings.Contains(name, "uuid"): // both spell it in lower case
		return true
	case from.Kind == plugins.KindString:
		isVariable := func(word string) bool { return strings.Contains(name, word) }
		return name == "" || !isFixed && slices.ContainsFunc([]string{"string", "varchar", "varying", "text", "keyword"}, isVariable)
	}
	return true
}
