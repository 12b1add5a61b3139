package sqlite

import (
	"os"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

var urlForm = sqlconn.URLForm{Schemes: []string{"sqlite", "jdbc:sqlite"}, Example: "sqlite:/path/file.db/table", CutFile: cutFile}

// cutFile finds a table after the name of the file. That file exists, or has a usual extension.
func cutFile(text string) (file, table string) {
	base, query, hasQuery := strings.Cut(text, "?")
	i := strings.LastIndexByte(base, '/')
	if i < 0 {
		return text, ""
	}
	t, err := parseURL(base[:i])
	if err != nil {
		return text, ""
	}
	isFile := slices.Contains([]string{".db", ".db3", ".sqlite", ".sqlite3"}, strings.ToLower(path.Ext(t.Database)))
	if info, err := os.Stat(t.Database); err == nil {
		isFile = !info.IsDir()
	}
	if !isFile {
		return text, ""
	}
	if file = base[:i]; hasQuery {
		file += "?" + query
	}
	return file, base[i+1:]
}
