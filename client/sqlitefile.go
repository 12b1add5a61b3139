package client

import (
	"io"
	"os"
	"path"
	"strings"
)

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
