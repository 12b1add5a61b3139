package kafka

import (
	"path"
	"slices"
	"strings"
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

// effectOf returns the effect of a message without rows on the tables of a pattern.
func (m canalMessage) effectOf(pattern string) statementEffect {
	j, s := statementJudge{pattern: pattern}, scanMySQL(m.statement)
	if !s.has(".") { // otherwise the label may have the database of a qualified name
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
func (j statementJudge) firstName(s *mysqlTokens) tableName {
	name := s.name(j.database)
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

func (j statementJudge) statement(s mysqlTokens) statementEffect {
	kind := s.index(objectKinds...)
	switch {
	case s.hasAt(0, "SET") && s.hasAt(1, "STATEMENT") && s.has("FOR"):
		return j.statement(s[s.index("FOR")+1:])
	case s.hasAt(0, harmlessVerbs...):
		return keepsRows
	case s.hasAt(0, "CREATE", "ALTER", "DROP", "RENAME") && kind > 0:
		return j.definition(s[:kind+1], s[kind+1:])
	case s.skip("TRUNCATE"):
		s.skip("TABLE")
		return j.empties(j.firstName(&s))
	case s.hasAt(0, "INSERT", "REPLACE", "UPDATE", "DELETE", "LOAD", "WITH", "REPAIR") && !s.isUnterminated():
		return j.namesIn(s)
	}
	return mayChangeRows // such as a ROLLBACK of rows that Canal has sent, or the call of a function
}

// namesIn takes each word for the name of a table that may change.
func (j statementJudge) namesIn(s mysqlTokens) (effect statementEffect) {
	for len(s) > 0 {
		if name := s.name(j.database); name.table != "" {
			effect = max(effect, j.changes(name))
		}
	}
	return effect
}

// definition judges CREATE, ALTER, DROP and RENAME. head ends with the kind of the object.
func (j statementJudge) definition(head, rest mysqlTokens) (effect statementEffect) {
	switch {
	case head.has("DATABASE", "SCHEMA") && head.has("DROP", "REPLACE"):
		_, table, _ := strings.Cut(j.pattern, ".")
		if isPattern(table) {
			table = ""
		}
		return j.empties(tableName{rest.name("").table, table})
	case !head.has("TABLE", "TABLES"):
		return keepsRows
	case rest.isUnterminated():
		return mayChangeRows
	case head.has("RENAME"):
		return j.rename(rest)
	case head.has("ALTER"):
		return j.alter(head, rest)
	case head.has("CREATE") && rest.has("SELECT"):
		return j.changes(j.firstName(&rest))
	case head.has("REPLACE"):
		return j.empties(j.firstName(&rest))
	case head.has("DROP"):
		effect = j.empties(j.firstName(&rest))
		for rest.skip(",") {
			effect = max(effect, j.empties(rest.name(j.database)))
		}
	}
	return effect
}

func (j statementJudge) rename(pairs mysqlTokens) (effect statementEffect) {
	var names []tableName
	for _, pair := range pairs.items() {
		from := pair.name(j.database)
		pair = pair[pair.index("TO")+1:]
		names = append(names, from, pair.name(j.database))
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

func (j statementJudge) alter(head, rest mysqlTokens) (effect statementEffect) {
	altered := j.changes(j.firstName(&rest))
	if head.has("IGNORE") { // it deletes the rows that violate a new key
		effect = altered
	}
	if rest.skip("WAIT") {
		rest.identifier()
	}
	rest.skip("NOWAIT")
	for _, clause := range rest.items() {
		isOfPartitions := clause.hasAt(1, "PARTITION")
		switch {
		case clause.hasAt(0, "RENAME") && !clause.hasAt(1, "COLUMN", "INDEX", "KEY"):
			clause.skipAll("RENAME", "TO", "AS", "=")
			effect = max(effect, altered, j.changes(clause.name(j.database)))
		case clause.has("TABLE"): // a partition is exchanged with a table, or one is converted into the other
			clause = clause[clause.index("TABLE")+1:]
			effect = max(effect, altered, j.changes(clause.name(j.database)))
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
func keepsPartitions(clause, all mysqlTokens) bool {
	if clause.hasAt(0, "REORGANIZE") {
		return !all.has("IN") // new lists of values may leave rows out
	}
	return clause.hasAt(0, "ADD", "COALESCE", "ANALYZE", "CHECK", "OPTIMIZE", "REBUILD")
}

// harmlessClauses begin the clauses of ALTER TABLE that neither add nor remove a row.
var harmlessClauses = strings.Fields("ADD ALTER CHANGE MODIFY DROP RENAME CONVERT DISABLE ENABLE FORCE ORDER PARTITION REMOVE UPGRADE " +
	"WITH WITHOUT ALGORITHM LOCK AUTO_INCREMENT AUTOEXTEND_SIZE AVG_ROW_LENGTH CHARACTER CHARSET CHECKSUM COLLATE COMMENT COMPRESSION " +
	"DEFAULT DELAY_KEY_WRITE ENCRYPTED ENCRYPTION ENGINE KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS PACK_KEYS PAGE_CHECKSUM PAGE_COMPRESSED " +
	"ROW_FORMAT STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES TABLESPACE")

// storingEngines keep the rows that they get.
var storingEngines = strings.Fields("INNODB MYISAM ARIA ROCKSDB TOKUDB XENGINE ARCHIVE")

func isHarmlessClause(clause mysqlTokens) bool {
	isOfColumn := clause.hasAt(0, "ADD", "ALTER", "CHANGE", "MODIFY", "DROP", "RENAME") // it may be called engine
	if at := clause.index("ENGINE"); at >= 0 && !isOfColumn {
		engine := clause[at:]
		engine.skipAll("ENGINE", "=")
		if !slices.Contains(storingEngines, strings.ToUpper(engine.identifier())) {
			return false
		}
	}
	return len(clause) == 0 || clause.hasAt(0, harmlessClauses...)
}
