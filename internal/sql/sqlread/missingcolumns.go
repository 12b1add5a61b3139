package sqlread

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckNames refuses settings that name missing columns. If columns is empty, it leaves the error
// to the query. table is plugins.Setup.Table.
func (j Job) CheckNames(table string, columns []TableColumn) error {
	for _, f := range j.missingColumns(table, columns) {
		cause := fault.OfMissingColumns(fmt.Errorf("%s: %s", f.Key, f.Text), strings.TrimPrefix(f.Subject, "column "))
		return sqlconn.Fatal("", f.Reason, remedy.OfFinding(f), "%w", cause)
	}
	return nil
}

// missingColumns reports every column that a setting names and the table lacks.
func (j Job) missingColumns(table string, columns []TableColumn) []plugins.Finding {
	if len(columns) == 0 {
		return nil
	}
	names := make([]string, len(columns))
	for i := range names {
		names[i] = columns[i].Name
	}
	j.quoteKnownNames(names)
	var found []plugins.Finding
	for _, wanted := range j.wantedNames() {
		if slices.ContainsFunc(names, func(name string) bool { return j.SameName(name, wanted.name) }) ||
			wanted.key == "splitPk" && columnIndex(columns, wanted.name) >= 0 {
			continue
		}
		hint := "the table has " + sqlconn.ShortList(names)
		switch near := spelling.Nearest(wanted.name, names); {
		case strings.EqualFold(near, wanted.name):
			hint = fmt.Sprintf("there is one that differs by case: write %s, in these quotes", j.Quote(near))
		case near != "":
			hint = "did you mean " + near + "?"
		}
		f := plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonNotFound, Key: wanted.key, Subject: "column " + wanted.name,
			Text: "there is no column " + wanted.name, Hint: hint}
		if wanted.key == "increColumn" && table != "" { // the other tables may have the column
			f = f.WithAdvice(remedy.Hint("%s; %s leaves this table out, and another job can copy it", hint, remedy.Exclude.To(table)))
		}
		found = append(found, f)
	}
	return found
}

// wantedName is a column that a setting names.
type wantedName struct{ key, name string }

func (j Job) wantedNames() []wantedName {
	var list []wantedName
	if !j.selectsAll() {
		for i, spec := range j.Column {
			if spec.Value == nil && !j.isExpression(spec.Name) {
				name, _ := j.Unquote(spec.Name)
				list = append(list, wantedName{fmt.Sprintf("column[%d]", i), name})
			}
		}
	}
	if j.SplitPk != "" {
		name, _ := j.Unquote(j.SplitPk)
		list = append(list, wantedName{"splitPk", name})
	}
	if name := j.IncrementName(); name != "" {
		list = append(list, wantedName{"increColumn", name})
	}
	return list
}
