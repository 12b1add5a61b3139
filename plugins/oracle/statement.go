package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
)

// statement returns the INSERT or MERGE of one row. isLong says which columns are bound as LOBs.
func (s *sender) statement(isLong func(column int) bool) string {
	var names, values []string
	inserts := s.Config.Writes() == sqlconfig.Insert
	for i := range s.columns {
		c := &s.columns[i]
		t := typeOf(c.Column)
		switch {
		case t.isLOB && t.fetch == "" && (inserts || isLong(i)):
			t.bind = ""
		case t.form == readback.WithoutSpacePadding && slices.Contains(s.Key, c.BatchIndex): // a VARCHAR2 is not equal to a padded CHAR
			t.bind = "CAST(%s AS " + c.SourceType + ")"
		}
		names, values = append(names, quotes.Quote(c.Name)), append(values, fmt.Sprintf(cmp.Or(t.bind, "%s"), placeholder(i+1)))
	}
	if inserts {
		return "INSERT INTO " + s.Into.Quoted(quotes) + " (" + strings.Join(names, ", ") + ") VALUES (" + strings.Join(values, ", ") + ")"
	}
	return s.merge(names, values)
}

// whenMatched is missing in a MERGE that has nothing to update.
const whenMatched = " WHEN MATCHED THEN UPDATE SET "

func (s *sender) merge(names, values []string) string {
	var selected, on, set []string
	for i, name := range names {
		selected = append(selected, values[i]+" "+name)
		switch {
		case slices.Contains(s.Key, s.columns[i].BatchIndex):
			on = append(on, "t."+name+" = s."+name)
		case s.Config.KeepsOld():
			set = append(set, fmt.Sprintf("t.%[1]s = COALESCE(s.%[1]s, t.%[1]s)", name))
		default:
			set = append(set, "t."+name+" = s."+name)
		}
	}
	for _, c := range s.Table.Columns {
		keeps := c.Generated || isIdentity(s.defaults[c.Name]) // ORA-32796
		if name := quotes.Quote(c.Name); s.Config.Writes() == sqlconfig.Replace && !keeps && !slices.Contains(names, name) {
			set = append(set, "t."+name+" = DEFAULT")
		}
	}
	statement := "MERGE INTO " + s.Into.Quoted(quotes) + " t USING (SELECT " + strings.Join(selected, ", ") + " FROM DUAL) s ON (" + strings.Join(on, " AND ") + ")"
	if len(set) > 0 {
		statement += whenMatched + strings.Join(set, ", ")
	}
	return statement + " WHEN NOT MATCHED THEN INSERT (" + strings.Join(names, ", ") + ") VALUES (s." + strings.Join(names, ", s.") + ")"
}
