package binlog

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// namedTable is a table or a view in a statement.
type namedTable struct {
	schema, name string
	// mayBeWritten is false for one that only a SELECT reads.
	mayBeWritten bool
}

// nameScope is the state of one level of parentheses.
type nameScope struct {
	isQuery bool
	// listsTables says that a comma precedes a table, and hasJoin that USING precedes columns.
	listsTables, hasJoin bool
}

// nameSearch finds the tables in a statement, in the body of a trigger, or in the query of a view. It may take other
// names for tables, but it misses none.
type nameSearch struct {
	rest     sqltext.Tokens
	database string
	scopes   []nameScope
	// previous is the token before rest, in upper case.
	previous     string
	expectsTable bool
	tables       []namedTable
}

// namedTables returns false if a statement may call a stored routine, or if weft cannot read it.
func namedTables(s sqltext.Tokens, database string) ([]namedTable, bool) {
	search := &nameSearch{rest: s, database: database, scopes: make([]nameScope, 1)}
	for len(search.rest) > 0 {
		if !search.step() {
			return nil, false
		}
	}
	return search.tables, !s.IsUnterminated()
}

func (n *nameSearch) step() bool {
	token, scope := n.rest[0], &n.scopes[len(n.scopes)-1]
	if n.expectsTable && !n.rest.Begins("(", "SELECT", "VALUES") {
		return n.readTable(scope)
	}
	word, previous, wasExpected := strings.ToUpper(token.Text), n.previous, n.expectsTable
	n.rest, n.previous, n.expectsTable = n.rest[1:], word, false
	isCall := token.Kind != sqltext.Symbol && n.rest.Begins("(")
	switch {
	case previous == ".": // even a reserved word is a name here
		return !isCall
	case word == "(":
		n.scopes = append(n.scopes, nameScope{isQuery: scope.isQuery, listsTables: wasExpected})
		n.expectsTable = wasExpected
	case word == ")":
		n.scopes = n.scopes[:len(n.scopes)-1]
		return len(n.scopes) > 0
	case word == ";":
		*scope = nameScope{}
	case word == ",":
		n.expectsTable = scope.listsTables
	case word == "CALL", word == "{":
		return false
	case previous == "FOR" && slices.Contains([]string{"UPDATE", "JOIN", "ORDER", "GROUP"}, word): // a lock, or the purpose of an index
	case word == "SELECT":
		*scope = nameScope{isQuery: true}
	case (word == "INSERT" || word == "REPLACE") && !isCall:
		*scope, n.expectsTable = nameScope{}, true
	case word == "UPDATE" && previous != "KEY":
		*scope, n.expectsTable = nameScope{listsTables: true}, true
	case word == "DELETE":
		*scope = nameScope{}
	case word == "FROM", word == "TABLE", word == "USING" && scope.listsTables && !scope.hasJoin:
		scope.listsTables, n.expectsTable = true, true
	case word == "JOIN", word == "STRAIGHT_JOIN" && scope.listsTables:
		scope.hasJoin, n.expectsTable = true, true
	case slices.Contains(endsOfTables, word):
		scope.listsTables = false
	case isCall:
		return isBuiltIn(word, n.rest[0].Offset == token.Offset+len(token.Text))
	}
	return true
}

// endsOfTables are the reserved words after which a comma no longer precedes a table.
var endsOfTables = strings.Fields("WHERE SET GROUP ORDER LIMIT HAVING UNION VALUES UPDATE")

func (n *nameSearch) readTable(scope *nameScope) bool {
	n.rest.SkipAll("LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "IGNORE", "INTO")
	if n.rest.Begins("(") {
		return true
	}
	n.expectsTable, n.previous = false, ""
	if n.rest.Skip("DUAL") {
		return true
	}
	if len(n.rest) == 0 || n.rest[0].Kind == sqltext.Symbol {
		return false
	}
	schema, name := n.rest.ReadTable(n.database)
	n.tables = append(n.tables, namedTable{schema, name, !scope.isQuery})
	return !scope.listsTables || !n.rest.Begins("(") // that would be a function
}

// isBuiltIn reports whether a word before a parenthesis cannot be a stored function. A space after the name of some
// built-in functions makes the server look for a stored one.
func isBuiltIn(word string, isAdjacent bool) bool {
	return slices.Contains(wordsBeforeParentheses, word) || isAdjacent && slices.Contains(builtInFunctions, word)
}

// wordsBeforeParentheses are keywords.
var wordsBeforeParentheses = strings.Fields("AND OR XOR NOT IN EXISTS ALL ON USING AS BY IF ELSEIF WHILE CASE WHEN THEN ELSE BETWEEN LIKE " +
	"DISTINCT DIV MOD INTERVAL INDEX KEY PARTITION ROW BINARY CHAR VARCHAR DECIMAL INT BIGINT DEFAULT")

// builtInFunctions are the usual ones of those that all servers have.
var builtInFunctions = strings.Fields("ABS ADDDATE AVG BIT_AND BIT_OR BIT_XOR CAST CEIL CEILING CHAR_LENGTH COALESCE CONCAT CONCAT_WS CONNECTION_ID " +
	"CONV CONVERT CONVERT_TZ COUNT CRC32 CURDATE CURRENT_DATE CURRENT_TIMESTAMP CURRENT_USER CURTIME DATABASE DATE DATEDIFF DATE_ADD DATE_FORMAT " +
	"DATE_SUB DAY FIELD FIND_IN_SET FLOOR FROM_UNIXTIME GREATEST GROUP_CONCAT HEX HOUR IFNULL INSERT INSTR ISNULL JSON_ARRAY JSON_EXTRACT JSON_OBJECT " +
	"JSON_SET JSON_UNQUOTE LAST_INSERT_ID LCASE LEAST LEFT LENGTH LOCATE LOWER LPAD LTRIM MAX MD5 MIN MINUTE MONTH NAME_CONST NOW NULLIF POW RAND " +
	"REPEAT REPLACE RIGHT ROUND RPAD RTRIM SECOND SHA1 SHA2 STR_TO_DATE SUBDATE SUBSTR SUBSTRING SUBSTRING_INDEX SUM SYSDATE TIME TIMESTAMP " +
	"TIMESTAMPADD TIMESTAMPDIFF TRIM TRUNCATE UCASE UNHEX UNIX_TIMESTAMP UPPER USER UTC_TIMESTAMP UUID YEAR")
