package sqlconfig

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Statements are the job's own statements (preSql, postSql), one text each,
// given as a list or as one text. They are never split: a ';' may stand inside a
// text.
type Statements []string

// UnmarshalJSON takes a text, a list of texts or null; empty ones are left out.
func (s *Statements) UnmarshalJSON(data []byte) error {
	var list []string
	if data = bytes.TrimSpace(data); len(data) > 0 && data[0] == '"' {
		list = make([]string, 1)
		if err := json.Unmarshal(data, &list[0]); err != nil {
			return err
		}
	} else if err := json.Unmarshal(data, &list); err != nil {
		return fmt.Errorf("want a statement or a list of statements: %w", err)
	}
	*s = nil
	for _, text := range list {
		if strings.TrimSpace(text) != "" {
			*s = append(*s, text)
		}
	}
	return nil
}

// check warns of a ';' that seems to separate two statements. MySQL needs allowMultiQueries in the
// URL for that.
func (s Statements) check(key string) []plugins.Finding {
	var found []plugins.Finding
	for i, text := range s {
		if sqltext.HasSeveralStatements(text) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: fmt.Sprintf("%s[%d]", key, i),
				Text: "there seem to be several statements in one text, which is sent as one", Hint: "give each its own element of the list"})
		}
	}
	return found
}

// For returns the statements with DataX's @table replaced by the quoted name.
func (s Statements) For(table string) []string {
	list := make([]string, len(s))
	for i, text := range s {
		list[i] = strings.ReplaceAll(text, "@table", table)
	}
	return list
}
