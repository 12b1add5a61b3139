package cluster

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// MySQLDump returns the path of mysqldump for MySQL 8.4. MariaDB's program cannot read the routines of that server.
func MySQLDump(ctx context.Context) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	root, err := condaFolder(ctx, cache, "mysql-client=8.4.2")
	return filepath.Join(root, "bin", "mysqldump"), err
}

// mysqlSchemas has the script that creates the tables of an application, by its package of Debian.
var mysqlSchemas = map[string]string{
	"cacti":          "usr/share/cacti/conf_templates/cacti.sql",
	"icingadb":       "usr/share/icingadb/schema/mysql/schema.sql",
	"roundcube-core": "usr/share/roundcube/SQL/mysql.initial.sql",
}

// MySQLSchema returns the script with which cacti, icingadb or roundcube-core creates its tables in MySQL.
func MySQLSchema(ctx context.Context, debianPackage string) ([]byte, error) {
	if err := refuseInShort(debianPackage); err != nil {
		return nil, err
	}
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	dir, err := cachedFolder(ctx, cache, "schema-"+debianPackage, fetchLimit, func(ctx context.Context, dir string) error {
		if err := unpackDebian(ctx, dir, debianPackage); err != nil {
			return err
		}
		if err := os.Rename(filepath.Join(dir, "root", mysqlSchemas[debianPackage]), filepath.Join(dir, "schema.sql")); err != nil {
			return err
		}
		return os.RemoveAll(filepath.Join(dir, "root"))
	})
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dir, "schema.sql"))
}

// LoggedMySQL returns a MySQL 8.4 of the package that logs changed rows.
func (s *Shared) LoggedMySQL(t testing.TB) *Database {
	t.Helper()
	o := DatabaseOptions{Server: map[string]string{"server-id": "1", "skip-log-bin": "", "log-bin": "binlog", "sync_binlog": "0"}}
	return s.get(t, "logged MySQL", func(ctx context.Context) (io.Closer, error) { return StartMySQL(ctx, MySQL84, o) }).(*Database)
}
