package binlog

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// alteration is one ALTER TABLE. It knows the clauses that leave each value as it is; any other one may change rows.
type alteration struct {
	// shape is a copy, which becomes the shape after the statement.
	shape   *tableShape
	flavor  serverfacts.Flavor
	sqlMode uint64
	// dropsMisfits says that a row which violates a key or a constraint is dropped without an error, and that a value is
	// made to fit. The tools that fill a shadow table do that.
	dropsMisfits bool
	// current is the table in the catalog. It is nil for a history, for which a dropped column is a gap.
	current *tableShape

	addsUniqueKey, addsColumn bool
	// hasMisread says that Charset was not the default when an earlier statement used it.
	hasMisread  bool
	isConverted bool
}

// keepsRows applies the clauses to the shape, and reports whether all rows keep their values.
func (a *alteration) keepsRows(s sqltext.Tokens) bool {
	if s.Skip("WAIT") {
		s.SkipToken()
	}
	s.Skip("NOWAIT")
	if s.IsUnterminated() || !namesOnlyLoggingEngines(s) || a.dropsMisfits && s.Has("PARTITION") {
		return false
	}
	// A new default character set also holds for the columns that precede it in the statement.
	var others []sqltext.Tokens
	for _, clause := range s.Items() {
		if clause.Begins("ADD", "DROP", "MODIFY", "CHANGE", "ALTER", "RENAME") {
			others = append(others, clause)
		} else if !a.applyOptions(clause) {
			return false
		}
	}
	for _, clause := range others {
		if !a.applyClause(clause) {
			return false
		}
	}
	return true
}

// namesOnlyLoggingEngines also looks at the engines of partitions. BLACKHOLE would drop all rows.
func namesOnlyLoggingEngines(s sqltext.Tokens) bool {
	for s.Has("ENGINE") {
		s = s[s.Index("ENGINE")+1:]
		s.Skip("=")
		name := s
		isColumnName := s.IsEmpty() || beginsWithType(s) || s.Begins(",", ")")
		if !isColumnName && !serverfacts.EngineNamed(name.ReadName()).IsLogged {
			return false
		}
	}
	return true
}

// beginsWithType tells a column with the name engine from the option.
func beginsWithType(s sqltext.Tokens) bool { return readType(&s).isLiteral() }

// tableOptions have one value, and concern only how rows are stored or described.
var tableOptions = strings.Fields("ALGORITHM LOCK ENGINE COMMENT AUTO_INCREMENT AVG_ROW_LENGTH CHECKSUM TABLE_CHECKSUM COMPRESSION DELAY_KEY_WRITE " +
	"ENCRYPTION ENCRYPTED ENCRYPTION_KEY_ID KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS PACK_KEYS PAGE_CHECKSUM PAGE_COMPRESSED PAGE_COMPRESSION_LEVEL " +
	"ROW_FORMAT STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES TRANSACTIONAL TABLESPACE AUTOEXTEND_SIZE")

// applyOptions takes the clauses that need no comma between them.
func (a *alteration) applyOptions(s sqltext.Tokens) bool {
	for len(s) > 0 {
		switch {
		case s.Skip("FORCE", "DEFAULT"):
		case s.Skip(tableOptions...), s.Skip("ENABLE", "DISABLE", "WITH", "WITHOUT", "REMOVE"):
			s.Skip("=")
			s.SkipToken()
		case s.Begins("CHARACTER", "CHARSET", "COLLATE"):
			if !a.setCharset(readCharset(&s)) {
				return false
			}
		case s.Skip("CONVERT"):
			if !s.Skip("TO") || !a.convert(readCharset(&s)) {
				return false
			}
		case s.Skip("COALESCE", "REBUILD", "OPTIMIZE", "ANALYZE", "CHECK"): // REORGANIZE drops the rows that no new list has
			return s.Begins("PARTITION")
		case s.Skip("PARTITION", "ORDER"):
			return s.Begins("BY")
		default:
			return false
		}
	}
	return true
}

// readCharset reads a character set, a collation, or both.
func readCharset(s *sqltext.Tokens) (charset string) {
	for s.Skip("CHARACTER", "CHARSET", "COLLATE") {
		s.Skip("SET")
		s.Skip("=")
		if name := charsetName(s.ReadName()); charset == "" {
			charset = name
		}
	}
	return charset
}

// setCharset changes the default. Without notes, the shape has begun with the default that the table has now.
func (a *alteration) setCharset(charset string) bool {
	a.hasMisread = !a.shape.hasNotes && a.shape.reliesOnCharset
	a.shape.Charset = charset
	return !a.hasMisread && charset != "default"
}

func (a *alteration) convert(charset string) bool {
	a.isConverted = true
	for i, c := range a.shape.Columns {
		old := c.declaredType()
		if t := old.converted(charset); old.hasCharset() {
			if !a.keepsValues(c, t) {
				return false
			}
			a.shape.Columns[i].loggedColumn = t.column(c.Name)
		}
	}
	return a.setCharset(charset)
}

// applyClause refuses each change of the primary key, by which a history names its rows.
func (a *alteration) applyClause(s sqltext.Tokens) bool {
	if s.Has("PRIMARY", "`PRIMARY`", `"PRIMARY"`) {
		return false
	}
	switch {
	case s.Skip("ADD"):
		return a.add(s)
	case s.Skip("DROP"):
		if s.Skip("FOREIGN", "CONSTRAINT") { // the key may have cascaded before
			return a.shape.hasNotes && !a.shape.hasNewCascade
		}
		return s.Begins("INDEX", "KEY", "CHECK") || a.dropColumn(s)
	case s.Skip("RENAME"):
		return s.Begins("INDEX", "KEY")
	case s.Skip("ALTER"):
		if s.Skip("INDEX", "KEY") {
			return true
		}
		if s.Skip("CHECK", "CONSTRAINT") {
			return !a.dropsMisfits
		}
		skipColumnWords(&s)
		s.ReadName()
		return s.Skip("SET", "DROP") && s.Begins("DEFAULT")
	}
	isChange := s.Begins("CHANGE")
	s.SkipToken()
	skipColumnWords(&s)
	old := s
	if isChange {
		s.ReadName()
	}
	c, ok := readColumn(s)
	return ok && c.name == old.ReadName() && a.modify(c)
}

func skipColumnWords(s *sqltext.Tokens) {
	s.SkipAll("COLUMN", "IF", "NOT", "EXISTS")
}

// constraintKinds follow the name of a constraint, which is optional.
var constraintKinds = []string{"UNIQUE", "FOREIGN", "CHECK"}

func (a *alteration) add(s sqltext.Tokens) bool {
	if s.Skip("CONSTRAINT") && s.Has(constraintKinds...) {
		s = s[s.Index(constraintKinds...):]
	}
	switch {
	case s.Begins("INDEX", "KEY", "FULLTEXT", "SPATIAL", "PARTITION"):
		return true
	case s.Begins("UNIQUE"):
		return a.addUniqueKey()
	case s.Begins("CHECK"):
		return !a.dropsMisfits
	case s.Begins("FOREIGN"):
		a.shape.hasNewCascade = a.shape.hasNewCascade || s.Has("CASCADE", "SET")
		return a.shape.isRecalled && !a.dropsMisfits
	}
	skipColumnWords(&s)
	columns := []sqltext.Tokens{s}
	if s.Begins("(") {
		columns = s.ReadGroup().Items()
		if len(s) > 0 {
			return false
		}
	}
	for _, text := range columns {
		if c, ok := readColumn(text); !ok || !a.addColumn(c) {
			return false
		}
	}
	return true
}

func (a *alteration) addUniqueKey() bool {
	a.addsUniqueKey = true
	a.shape.noteUniqueKey()
	return !a.dropsMisfits
}

// noteUniqueKey follows a new unique key, whose columns weft does not read.
func (s *tableShape) noteUniqueKey() {
	for i := range s.Columns {
		s.Columns[i].IsUnique = true
	}
}

// addColumn accepts a column that is NULL in all rows.
func (a *alteration) addColumn(c definedColumn) bool {
	a.addsColumn = true
	switch {
	case c.hasDefault || c.IsAutoIncrement || c.mayRefuseNull() || !a.addConstraintsOf(c):
		return false
	case !a.shape.isRecalled:
		return !c.isFirst && c.after == ""
	case a.shape.index(c.name) >= 0: // IF NOT EXISTS
		return true
	}
	return a.place(c, a.typeOf(c), len(a.shape.Columns))
}

// dropColumn accepts a column that the catalog does not have again. A new column of that name would have other values.
func (a *alteration) dropColumn(s sqltext.Tokens) bool {
	if a.current == nil || !a.shape.isRecalled || s.Begins("PARTITION", "SYSTEM", "PERIOD") {
		return false
	}
	skipColumnWords(&s)
	name := s.ReadName()
	at := a.shape.index(name)
	if at < 0 || len(s) > 0 || a.current.index(name) >= 0 {
		return false
	}
	a.shape.Columns = slices.Delete(a.shape.Columns, at, at+1)
	return true
}

// mayRefuseNull is also true for a TIMESTAMP, which is NOT NULL without explicit_defaults_for_timestamp.
func (c definedColumn) mayRefuseNull() bool {
	return c.IsNotNull || c.declaredType.name == "timestamp" && !c.saysNull
}

func (a *alteration) addConstraintsOf(c definedColumn) bool {
	return (!c.IsUnique || a.addUniqueKey()) && (!c.hasCheck || !a.dropsMisfits)
}

func (a *alteration) typeOf(c definedColumn) declaredType {
	t := c.declaredType
	switch {
	case t.name == "json" && a.flavor.JsonIsText:
		return declaredType{name: "longtext", charset: "utf8mb4"}
	case t.name == "date" && a.sqlMode&serverfacts.ModeOracle != 0:
		t.name = "datetime"
	case !t.hasCharset():
		t.charset = ""
	case t.charset == "":
		t.charset = a.shape.Charset
		a.shape.reliesOnCharset = true
	}
	return t
}

// place puts a column where its definition says, or else at an index.
func (a *alteration) place(c definedColumn, t declaredType, at int) bool {
	if c.isFirst {
		at = 0
	} else if c.after != "" {
		at = a.shape.index(c.after) + 1
	}
	a.shape.Columns = slices.Insert(a.shape.Columns, at, shapedColumn{t.column(c.name), c.columnTraits})
	return (at > 0 || c.after == "") && !a.isConverted
}

func (a *alteration) modify(c definedColumn) bool {
	at := a.shape.index(c.name)
	if at < 0 {
		return false
	}
	old, t := a.shape.Columns[at], a.typeOf(c)
	// A strict session fails for a NULL that the column refuses, except that a TIMESTAMP gets the current time.
	replacesNull := c.mayRefuseNull() && !old.IsNotNull && (!a.isStrict() || t.name == "timestamp")
	// AUTO_INCREMENT numbers the rows that have 0. Only the notes of a mark show that the column has had it before.
	numbersRows := c.IsAutoIncrement && !(a.shape.hasNotes && old.IsAutoIncrement)
	// JSON of MariaDB has a check.
	c.hasCheck = c.hasCheck || c.declaredType.name == "json" && a.flavor.JsonIsText
	switch {
	case old.Name != c.name || !old.IsPlain || !c.IsPlain || replacesNull || numbersRows || !a.addConstraintsOf(c) || !a.keepsValues(old, t):
		return false
	case !a.shape.isRecalled:
		a.shape.Columns[at].IsNotNull = old.IsNotNull && c.IsNotNull // the catalog does not show a time without NOT NULL
		return !c.isFirst && c.after == "" && !a.isConverted
	}
	c.IsUnique = c.IsUnique || old.IsUnique
	a.shape.Columns = slices.Delete(a.shape.Columns, at, at+1)
	return a.place(c, t, at)
}

func (a *alteration) isStrict() bool {
	return a.sqlMode&serverfacts.ModesStrict != 0 && !a.dropsMisfits
}

// keepsValues reports whether a column keeps its values with a type, and with any collation.
func (a *alteration) keepsValues(c shapedColumn, t declaredType) bool {
	old := c.declaredType()
	switch {
	case a.dropsMisfits && c.IsUnique && t.hasCharset(): // another collation may find two keys equal
		return false
	case t.hasMembers() && a.sqlMode&serverfacts.ModesStrict == 0: // or two members
		return false
	case t.equals(old):
		return true
	case !a.shape.isRecalled || slices.ContainsFunc(a.shape.Columns, func(c shapedColumn) bool { return !c.IsStored }):
		return false // a generated column may depend on the type
	case old.name == "char" && a.sqlMode&serverfacts.ModePadChar != 0, t.name == "datetime" && !a.isStrict(): // an invalid date would become zero
		return false
	}
	return t.holds(old)
}
