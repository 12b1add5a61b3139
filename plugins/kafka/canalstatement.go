package kafka

import (
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// Canal labels a statement with only one of its tables, and with none if it cannot parse it. So weft reads the statement.

// statementEffect is what a statement does to the rows of sourceTable. A higher one outweighs a lower one.
type statementEffect int

const (
	keepsRows statementEffect = iota
	emptiesTable
	mayChangeRows
)

// statementJudge finds the effect of one statement.
type statementJudge struct {
	// pattern is the setting sourceTable.
	pattern string
	// database is the default one of the statement; "" if it is unknown.
	database string
	// first is the first table of the statement, if the label of the message tells it.
	first tableName
}

// tableName has no database if that is unknown.
type tableName struct{ database, table string }

// readTable takes the name of a table, whose default database is given.
func readTable(s *sqltext.Tokens, database string) (name tableName) {
	name.database, name.table = s.ReadTable(database)
	return name
}

// scanMySQL leaves out semicolons, and lets each dot be a token.
func scanMySQL(statement string) sqltext.Tokens {
	tokens := sqltext.MySQL.MySQLTokens(statement).SplitDots()
	return slices.DeleteFunc(tokens, func(t sqltext.Token) bool { return t.Text == ";" })
}

// effectOf returns the effect of a message without rows on the tables of a pattern.
func (m canalMessage) effectOf(pattern string) statementEffect {
	j, s := statementJudge{pattern: pattern}, scanMySQL(m.statement)
	if !s.Has(".") { // otherwise the label may have the database of a qualified name
		j.database = m.label.database
	}
	if m.kind == "ALTER" || m.kind == "TRUNCATE" || m.kind == "ERASE" || m.kind == "CREATE" {
		j.first = m.label
	}
	switch {
	case len(s) > 0:
		return j.statement(s)
	case m.kind == "TRUNCATE" || m.kind == "ERASE":
		return j.empties(m.label)
	case m.kind == "RENAME": // the label lacks the old name
		return mayChangeRows
	}
	return j.changes(m.label)
}

// changes also counts a name in another case, because the server may ignore that.
func (j statementJudge) changes(name tableName) statementEffect {
	database, table, _ := strings.Cut(strings.ToLower(j.pattern), ".")
	isDatabase, _ := path.Match(database, strings.ToLower(name.database)) // Validate has checked the pattern
	isNamed, _ := path.Match(table, strings.ToLower(name.table))
	if (isDatabase || name.database == "") && (isNamed || name.table == "") {
		return mayChangeRows
	}
	return keepsRows
}

func (j statementJudge) empties(name tableName) statementEffect {
	if name.database != "" && isTable(j.pattern, name.database, name.table) {
		return emptiesTable
	}
	return j.changes(name)
}

// firstName reads the name of the first table.
func (j statementJudge) firstName(s *sqltext.Tokens) tableName {
	name := readTable(s, j.database)
	if name.database == "" && name.table == j.first.table {
		return j.first
	}
	return name
}

// harmlessVerbs begin the statements that change no row.
var harmlessVerbs = strings.Fields("BEGIN COMMIT SAVEPOINT RELEASE GRANT REVOKE FLUSH ANALYZE OPTIMIZE INSTALL UNINSTALL SET")

// objectKinds are the words that say what a statement defines.
var objectKinds = strings.Fields("TABLE TABLES DATABASE SCHEMA TEMPORARY INDEX VIEW TRIGGER PROCEDURE FUNCTION PACKAGE EVENT " +
	"USER ROLE SEQUENCE SERVER TABLESPACE INSTANCE REFERENCE RESOURCE")

func (j statementJudge) statement(s sqltext.Tokens) statementEffect {
	kind := s.Index(objectKinds...)
	switch {
	case s.Begins("SET") && s.From(1).Begins("STATEMENT") && s.Has("FOR"):
		return j.statement(s[s.Index("FOR")+1:])
	case s.Begins(harmlessVerbs...):
		return keepsRows
	case s.Begins("CREATE", "ALTER", "DROP", "RENAME") && kind > 0:
		return j.definition(s[:kind+1], s[kind+1:])
	case s.Skip("TRUNCATE"):
		s.Skip("TABLE")
		return j.empties(j.firstName(&s))
	case s.Begins("INSERT", "REPLACE", "UPDATE", "DELETE", "LOAD", "WITH", "REPAIR") && !s.IsUnterminated():
		return j.namesIn(s)
	}
	return mayChangeRows // such as a ROLLBACK of rows that Canal has sent, or the call of a function
}

// namesIn takes each word for the name of a table that may change.
func (j statementJudge) namesIn(s sqltext.Tokens) (effect statementEffect) {
	for len(s) > 0 {
		if name := readTable(&s, j.database); name.table != "" {
			effect = max(effect, j.changes(name))
		}
	}
	return effect
}

// definition judges CREATE, ALTER, DROP and RENAME. head ends with the kind of the object.
func (j statementJudge) definition(head, rest sqltext.Tokens) (effect statementEffect) {
	switch {
	case head.Has("DATABASE", "SCHEMA") && head.Has("DROP", "REPLACE"):
		_, table, _ := strings.Cut(j.pattern, ".")
		if isPattern(table) {
			table = ""
		}
		return j.empties(tableName{readTable(&rest, "").table, table})
	case !head.Has("TABLE", "TABLES"):
		return keepsRows
	case rest.IsUnterminated():
		return mayChangeRows
	case head.Has("RENAME"):
		return j.rename(rest)
	case head.Has("ALTER"):
		return j.alter(head, rest)
	case head.Has("CREATE") && rest.Has("SELECT"):
		return j.changes(j.firstName(&rest))
	case head.Has("REPLACE"):
		return j.empties(j.firstName(&rest))
	case head.Has("DROP"):
		effect = j.empties(j.firstName(&rest))
		for rest.Skip(",") {
			effect = max(effect, j.empties(readTable(&rest, j.database)))
		}
	}
	return effect
}

func (j statementJudge) rename(pairs sqltext.Tokens) (effect statementEffect) {
	var names []tableName
	for _, pair := range pairs.Items() {
		from := readTable(&pair, j.database)
		pair = pair[pair.Index("TO")+1:]
		names = append(names, from, readTable(&pair, j.database))
	}
	if isOnlineSwap(names) {
		names = names[1:3] // the table itself keeps its rows
	}
	for _, name := range names {
		effect = max(effect, j.changes(name))
	}
	return effect
}

// isOnlineSwap reports whether the names of a RENAME put a copy with the same rows in the place of a table.
// gh-ost and pt-online-schema-change end in this way. No row changes, so the sync goes on.
func isOnlineSwap(names []tableName) bool {
	if len(names) != 4 || names[0] != names[3] || names[0].database != names[2].database {
		return false
	}
	table, retired, shadow := names[0].table, names[1].table, names[2].table
	stem := strings.TrimLeft(table, "_") // pt-online-schema-change adds underscores until a name is free
	isGhost := shadow == "_"+table+"_gho" && strings.HasSuffix(retired, "_del")
	isPercona := strings.HasPrefix(shadow, "_") && strings.TrimLeft(shadow, "_") == stem+"_new" && strings.HasSuffix(retired, "_"+stem+"_old")
	return isGhost || isPercona
}

func (j statementJudge) alter(head, rest sqltext.Tokens) (effect statementEffect) {
	altered := j.changes(j.firstName(&rest))
	if head.Has("IGNORE") { // it deletes the rows that violate a new key
		effect = altered
	}
	if rest.Skip("WAIT") {
		rest.ReadName()
	}
	rest.Skip("NOWAIT")
	for _, clause := range rest.Items() {
		isOfPartitions := clause.From(1).Begins("PARTITION")
		switch {
		case clause.Begins("RENAME") && !clause.From(1).Begins("COLUMN", "INDEX", "KEY"):
			clause.SkipAll("RENAME", "TO", "AS", "=")
			effect = max(effect, altered, j.changes(readTable(&clause, j.database)))
		case clause.Has("TABLE"): // a partition is exchanged with a table, or one is converted into the other
			clause = clause[clause.Index("TABLE")+1:]
			effect = max(effect, altered, j.changes(readTable(&clause, j.database)))
		case isOfPartitions && !keepsPartitions(clause, rest), !isOfPartitions && !isHarmlessClause(clause):
			effect = max(effect, altered)
		}
		if isOfPartitions { // its names follow, with commas between them
			break
		}
	}
	return effect
}

// keepsPartitions reports whether a clause on partitions keeps all rows. all is the whole list of clauses.
func keepsPartitions(clause, all sqltext.Tokens) bool {
	if clause.Begins("REORGANIZE") {
		return !all.Has("IN") // new lists of values may leave rows out
	}
	return clause.Begins("ADD", "COALESCE", "ANALYZE", "CHECK", "OPTIMIZE", "REBUILD")
}

// harmlessClauses begin the clauses of ALTER TABLE that neither add nor remove a row.
var harmlessClauses = strings.Fields("ADD ALTER CHANGE MODIFY DROP RENAME CONVERT DISABLE ENABLE FORCE ORDER PARTITION REMOVE UPGRADE " +
	"WITH WITHOUT ALGORITHM LOCK AUTO_INCREMENT AUTOEXTEND_SIZE AVG_ROW_LENGTH CHARACTER CHARSET CHECKSUM COLLATE COMMENT COMPRESSION " +
	"DEFAULT DELAY_KEY_WRITE ENCRYPTED ENCRYPTION ENGINE KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS PACK_KEYS PAGE_CHECKSUM PAGE_COMPRESSED " +
	"ROW_FORMAT STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES TABLESPACE")

// storingEngines keep the rows that they get.
var storingEngines = strings.Fields("INNODB MYISAM ARIA ROCKSDB TOKUDB XENGINE ARCHIVE")

func isHarmlessClause(clause sqltext.Tokens) bool {
	isOfColumn := clause.Begins("ADD", "ALTER", "CHANGE", "MODIFY", "DROP", "RENAME") // it may be called engine
	if at := clause.Index("ENGINE"); at >= 0 && !isOfColumn {
		engine := clause[at:]
		engine.SkipAll("ENGINE", "=")
		if !slices.Contains(storingEngines, strings.ToUpper(engine.ReadName())) {
			return false
		}
	}
	return len(clause) == 0 || clause.Begins(harmlessClauses...)
}
