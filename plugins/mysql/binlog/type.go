package binlog

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// declaredType is the type of a column, in one form for the catalog and for statements.
type declaredType struct {
	// name is that in data_type of the catalog.
	name string
	// size is a length, a precision, or the digits of a fraction of seconds.
	size, scale int
	isUnsigned  bool
	// members are those of an ENUM or a SET, with their quotes.
	members []string
	charset string
}

// loggedSynonyms adds to serverfacts.TypeSynonyms.
var loggedSynonyms = map[string]string{"numeric": "decimal", "geomcollection": "geometrycollection"}

// defaultSizes are those of types that are declared without one.
var defaultSizes = map[string]int{"decimal": 10, "char": 1, "binary": 1, "bit": 1, "year": 4}

// The types of large values, from the smallest.
var (
	textTypes = []string{"tinytext", "text", "mediumtext", "longtext"}
	blobTypes = []string{"tinyblob", "blob", "mediumblob", "longblob"}
)

// readType reads a type up to its attributes.
func readType(s *sqltext.Tokens) (t declaredType) {
	name := strings.ToLower(s.ReadName())
	t.name = cmp.Or(serverfacts.TypeSynonyms[name], loggedSynonyms[name], name)
	if name == "nchar" || name == "nvarchar" {
		t.charset = "utf8mb3"
	}
	t.size = defaultSizes[t.name]
	if t.name == "double" {
		s.Skip("PRECISION")
	}
	switch arguments := s.ReadGroup(); {
	case t.hasMembers():
		for _, member := range arguments {
			if member.Text != "," {
				t.members = append(t.members, member.Text)
			}
		}
	case len(arguments) > 0 && serverfacts.IntegerBytes[t.name] == 0: // the width of an integer only concerns its display
		t.size, _ = strconv.Atoi(arguments[0].Text) // the server has accepted the number
		if len(arguments) == 3 {
			t.scale, _ = strconv.Atoi(arguments[2].Text) // likewise
		}
	}
	for s.Begins("SIGNED", "UNSIGNED", "ZEROFILL") {
		t.isUnsigned = t.isUnsigned || !s.Begins("SIGNED")
		s.ReadName()
	}
	return t
}

func (c loggedColumn) declaredType() declaredType {
	declared := syntax.MySQLTokens(c.Declared)
	t := readType(&declared)
	t.charset = charsetName(c.Charset)
	return t
}

// column returns a column of this type as the catalog would describe it.
func (t declaredType) column(name string) loggedColumn {
	declared := t.name
	switch {
	case t.hasMembers():
		declared += "(" + strings.Join(t.members, ",") + ")"
	case t.size > 0:
		declared += fmt.Sprintf("(%d,%d)", t.size, t.scale)
	}
	return loggedColumn{Name: name, DataType: t.name, Declared: declared + pick.If(t.isUnsigned, " unsigned", ""), Charset: t.charset}
}

// charsetName takes the name of a character set or of a collation. Servers differ in the name of utf8mb3.
func charsetName(name string) string {
	charset, _, _ := strings.Cut(strings.ToLower(name), "_")
	return pick.If(charset == "utf8", "utf8mb3", charset)
}

func (t declaredType) hasMembers() bool { return serverfacts.HasMembers(t.name) }

func (t declaredType) isText() bool {
	return t.name == "char" || t.name == "varchar" || slices.Contains(textTypes, t.name)
}

func (t declaredType) hasCharset() bool { return t.isText() || t.hasMembers() }

// isLiteral reports whether the server gives a column exactly the type that a statement names. It chooses a type of its
// own for TEXT(n) and FLOAT(n), and it spells some members in another way.
func (t declaredType) isLiteral() bool {
	isRespelled := func(member string) bool {
		return member[0] != '\'' || strings.ContainsAny(member, `?\`) || strings.HasSuffix(member, " '")
	}
	if slices.ContainsFunc(t.members, isRespelled) || t.size > 0 && (t.name == "text" || t.name == "blob" || t.name == "float" && t.scale == 0) {
		return false
	}
	for _, names := range dataTypesOf {
		if slices.Contains(strings.Fields(names), t.name) {
			return true
		}
	}
	return false
}

func (t declaredType) equals(other declaredType) bool { return t.column("") == other.column("") }

// holds reports whether a column of this type takes each value of another type as it is. FLOAT to DOUBLE shows further
// digits. A TIMESTAMP is converted through the local time, which can be ambiguous.
func (t declaredType) holds(old declaredType) bool {
	switch {
	case t.equals(old):
		return true
	case t.charset != old.charset && (t.charset != "utf8mb4" || old.charset != "utf8mb3" && old.charset != "latin1"):
		return false
	case serverfacts.IntegerBytes[t.name] > 0:
		return serverfacts.IntegerBytes[old.name] > 0 && serverfacts.IntegerBytes[t.name] > serverfacts.IntegerBytes[old.name] && (old.isUnsigned || !t.isUnsigned)
	case t.isText():
		return old.isText() && t.holdsText(old)
	case t.name == "varbinary" || slices.Contains(blobTypes, t.name):
		return (old.name == "varbinary" || slices.Contains(blobTypes, old.name)) && t.maxLength() >= old.maxLength()
	case t.name != old.name:
		return false
	case t.name == "decimal":
		return t.scale >= old.scale && t.size-t.scale >= old.size-old.scale && (old.isUnsigned || !t.isUnsigned)
	case t.hasMembers():
		return len(t.members) >= len(old.members) && slices.Equal(t.members[:len(old.members)], old.members)
	}
	return (t.name == "datetime" || t.name == "time") && t.size >= old.size
}

// maxLength counts characters in CHAR and VARCHAR, and bytes in the other strings.
func (t declaredType) maxLength() int64 {
	return int64(cmp.Or(serverfacts.LargeTypeBytes[t.name], t.size))
}

func (t declaredType) holdsText(old declaredType) bool {
	const characterBytes, bytesForLatin1 = 4, 3
	switch {
	case t.name == "char" && old.name != "char": // it drops the spaces at the end
		return false
	case !slices.Contains(textTypes, t.name), t.name == "longtext" && old.name == "longtext": // no value is longer than a packet
		return t.maxLength() >= old.maxLength()
	case !slices.Contains(textTypes, old.name):
		return t.maxLength() >= characterBytes*old.maxLength()
	case t.charset != old.charset && old.charset == "latin1":
		return t.maxLength() >= bytesForLatin1*old.maxLength()
	}
	return t.maxLength() >= old.maxLength()
}

// converted returns the type after CONVERT TO CHARACTER SET. That enlarges a TEXT, so that it takes as many characters.
func (t declaredType) converted(charset string) declaredType {
	if !t.hasCharset() || t.charset == charset {
		return t
	}
	t.charset = charset
	if rank := slices.Index(textTypes, t.name); rank >= 0 {
		t.name = textTypes[min(rank+1, len(textTypes)-1)]
	}
	return t
}

// reads reports whether a decoder for this type gives the values of another one as they were, or says that it cannot.
func (t declaredType) reads(old declaredType) bool {
	return t.holds(old) || t.isText() && old.isText() || serverfacts.IntegerBytes[t.name] > 0 && serverfacts.IntegerBytes[old.name] > 0
}
