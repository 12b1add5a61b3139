package sqltext

import "strings"

// MySQL is the syntax of MySQL and MariaDB under the default sql_mode.
var MySQL = Syntax{
	Quotes:  "'\"`",
	Escapes: func(sql string, start int) bool { return sql[start] != '`' },
	LineComment: func(text string) bool { // 5--3 has none ("Comment Syntax" in the manual of MySQL)
		rest, hasDashes := strings.CutPrefix(text, "--")
		return strings.HasPrefix(text, "#") || hasDashes && (rest == "" || rest[0] <= ' ')
	},
}

// MySQLTokens scans a statement as a client has sent it to MySQL or MariaDB. There $ is a letter, and the content of a
// comment such as /*!50001 ... */ counts.
func (s Syntax) MySQLTokens(sql string) Tokens {
	s.Letters += "$"
	return s.appendExecuted(nil, sql, 0, len(sql))
}

// appendExecuted adds the tokens that the server executes in sql[start:end].
func (s Syntax) appendExecuted(tokens Tokens, sql string, start, end int) Tokens {
	for t := range s.Scan(sql[start:end]) {
		t.Offset, t.statement = start+t.Offset, sql
		if t.Kind != Comment {
			tokens = append(tokens, t)
		} else if from, to, ok := executedPart(t); ok {
			tokens = s.appendExecuted(tokens, sql, from, to)
		}
	}
	return tokens
}

// UnwrapMySQLComments replaces each comment that the server executes with its content.
func (s Syntax) UnwrapMySQLComments(sql string) string {
	var plain strings.Builder
	end := 0
	for t := range s.Scan(sql) {
		if from, to, ok := executedPart(t); ok {
			plain.WriteString(sql[end:t.Offset] + strings.TrimSpace(sql[from:to]))
			end = t.Offset + len(t.Text)
		}
	}
	return plain.String() + sql[end:]
}

// executedPart returns the offsets of the SQL in a comment that the server executes. It follows the version number.
func executedPart(t Token) (from, to int, ok bool) {
	isExecuted := strings.HasPrefix(t.Text, "/*!") || strings.HasPrefix(t.Text, "/*M!")
	if t.Kind != Comment || !isExecuted {
		return 0, 0, false
	}
	_, inner, _ := strings.Cut(strings.TrimSuffix(t.Text, "*/"), "!")
	to = t.Offset + len(t.Text) - len("*/")
	return to - len(strings.TrimLeft(inner, "0123456789")), to, true
}
