package binlog

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// tableShape is the definition of a table at one place in the log. The mark of a history gives it at the beginning of a
// log range, and each ALTER TABLE changes it. A table without a mark keeps its definition from the catalog.
type tableShape struct {
	Columns []shapedColumn `json:"columns"`
	// Charset is the default for columns.
	Charset string `json:"charset"`

	// isRecalled says that the columns are those of a mark. hasNotes says that their traits, Charset and the earlier
	// cascades are known too.
	isRecalled, hasNotes bool
	// reliesOnCharset says that a statement has used Charset.
	reliesOnCharset bool
	// hasNewCascade says that the log range has added a cascading foreign key.
	hasNewCascade bool
}

type shapedColumn struct {
	loggedColumn
	columnTraits
}

// columnTraits decide whether a new definition of a column changes its values. Unknown traits are false.
type columnTraits struct {
	// IsPlain says that the column is neither generated nor invisible. IsStored says that it is not generated.
	IsPlain         bool `json:"plain,omitempty"`
	IsStored        bool `json:"stored,omitempty"`
	IsNotNull       bool `json:"not_null,omitempty"`
	IsAutoIncrement bool `json:"auto_increment,omitempty"`
	// IsUnique says that it may be part of a unique key.
	IsUnique bool `json:"unique,omitempty"`
}

func (s *tableShape) clone() *tableShape {
	other := *s
	other.Columns = slices.Clone(s.Columns)
	return &other
}

// index returns the place of a column, or -1.
func (s *tableShape) index(name string) int {
	return slices.IndexFunc(s.Columns, func(c shapedColumn) bool { return strings.EqualFold(c.Name, name) })
}

func (s *tableShape) loggedColumns() []loggedColumn {
	columns := make([]loggedColumn, len(s.Columns))
	for i, c := range s.Columns {
		columns[i] = c.loggedColumn
	}
	return columns
}

// definedColumn is a column as ADD, MODIFY or CHANGE defines it.
type definedColumn struct {
	name string
	declaredType
	columnTraits
	// saysNull says that the definition allows NULL in so many words. hasDefault is false for DEFAULT NULL.
	saysNull, hasDefault, hasCheck bool
	isFirst                        bool
	after                          string
}

// readColumn reads a whole definition. ok is false if that has a part whose effect is unknown, or that can give rows values.
func readColumn(s sqltext.Tokens) (c definedColumn, ok bool) {
	c.name = s.ReadName()
	c.declaredType = readType(&s)
	c.IsPlain, c.IsStored = true, true
	for len(s) > 0 {
		switch {
		case s.Skip("NULL"):
			c.saysNull = true
		case s.Skip("NOT"):
			c.IsNotNull = true
			if !s.Skip("NULL") {
				return c, false
			}
		case s.Skip("DEFAULT"):
			c.hasDefault = !s.Begins("NULL")
			skipValue(&s)
		case s.Skip("ON"):
			s.Skip("UPDATE")
			skipValue(&s)
		case s.Skip("COMMENT", "COLUMN_FORMAT", "STORAGE", "SRID"):
			skipValue(&s)
		case s.Skip("CHARACTER", "CHARSET"):
			s.Skip("SET")
			c.charset = charsetName(s.ReadName())
		case s.Skip("COLLATE"):
			if collation := s.ReadName(); c.charset == "" {
				c.charset = charsetName(collation)
			}
		case s.Skip("AUTO_INCREMENT"):
			c.IsAutoIncrement = true
		case s.Skip("UNIQUE"):
			s.Skip("KEY")
			c.IsUnique = true
		case s.Skip("CHECK"):
			s.ReadGroup()
			c.hasCheck = true
		case s.Skip("INVISIBLE"):
			c.IsPlain = false
		case s.Skip("FIRST"):
			c.isFirst = true
		case s.Skip("AFTER"):
			c.after = s.ReadName()
		case !s.Skip("BINARY", "VISIBLE"):
			return c, false
		}
	}
	return c, c.isLiteral()
}

// skipValue skips a literal, a call, or an expression in parentheses.
func skipValue(s *sqltext.Tokens) {
	s.SkipAll("-", "+", ".")
	if s.Begins("(") {
		s.ReadGroup()
		return
	}
	s.SkipToken()
	if len(*s) > 0 && (*s)[0].Kind == sqltext.Quoted { // as in b'1'
		s.SkipToken()
	}
	s.ReadGroup()
}
