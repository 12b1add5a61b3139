package location

import (
	"io"
	"os"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
)

// WorkbookPath returns the path of a source that is one workbook; otherwise "".
func (l *Location) WorkbookPath() string {
	paths, _ := l.Settings["path"].([]string)
	if l.Provider.Name != "csv" || len(paths) != 1 || !xlsxfile.HasExtension(paths[0]) || strings.ContainsAny(paths[0], "*?") || jobtext.HasPlaceholder(paths) {
		return ""
	}
	return paths[0]
}

// locateSheet understands shop.xlsx/orders as a sheet of a local workbook, and shop.xlsx/ as all its sheets.
func (l *Location) locateSheet() {
	paths, _ := l.Settings["path"].([]string)
	if l.Provider.Name != "csv" || len(paths) != 1 {
		return
	}
	book, sheet := path.Split(paths[0])
	book = strings.TrimSuffix(book, "/")
	if info, err := os.Stat(book); err != nil || info.IsDir() || !xlsxfile.HasExtension(book) {
		return
	}
	l.Settings["path"] = []string{book}
	l.Table, l.IsFolder = sheet, false
	if sheet != "" {
		l.Settings["sheet"] = sheet
	} else {
		l.Database = strings.TrimSuffix(path.Base(book), path.Ext(book))
	}
}

// sqliteMagic begins each database of SQLite.
const sqliteMagic = "SQLite format 3\x00"

// withSQLiteScheme puts sqlite: before a local path that names a database of SQLite, or a table in one. It returns any other
// location as it is.
func withSQLiteScheme(location string) string {
	if !strings.Contains(location, "?") && (isSQLiteFile(location) || isSQLiteFile(path.Dir(location))) {
		return "sqlite:" + location
	}
	return location
}

func isSQLiteFile(name string) bool {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(name)
	if err != nil {
		return false // the reader or the writer reports it
	}
	defer file.Close()
	head := make([]byte, len(sqliteMagic))
	_, err = io.ReadFull(file, head)
	return err == nil && string(head) == sqliteMagic
}
