package mysql

import "testing"

func TestObjectsNameTheDatabaseOfTheTarget(t *testing.T) {
	l := &schemaLister{databases: []*database{{name: "2shop$", target: "copy", relations: map[string]string{"t": "table"}}}}
	for _, c := range []struct{ sqlMode, text, want string }{
		{"", "SELECT 2shop$.t.id, '2shop$.t', \"2shop$.t\" FROM `2shop$` . t /* 2shop$.t */", "SELECT `copy`.t.id, '2shop$.t', \"2shop$.t\" FROM `copy` . t /* 2shop$.t */"},
		{"", "DROP TABLE 2shop$.scratch", "DROP TABLE `copy`.scratch"},
		{"", "SELECT 2shop$.id FROM 2shop$.t AS 2shop$", "SELECT 2shop$.id FROM `copy`.t AS 2shop$"},
		{"", "SELECT other.2shop$.id", "SELECT other.2shop$.id"},
		{"ANSI_QUOTES,NO_BACKSLASH_ESCAPES", `SELECT '\' FROM "2shop$".t`, `SELECT '\' FROM "copy".t`},
	} {
		if got := l.renamed(scanObject(c.text, c.sqlMode), func(db *database) string { return db.target }); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}
