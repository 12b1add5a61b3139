package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

// password is that of the pages' account in both databases.
const password = "open-sesame-4711"

// openEmptyTerminal starts the shell of a new user: it has weft, an empty folder and no cluster.
func openEmptyTerminal(t *testing.T) *terminal {
	t.Helper()
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, "weft-site.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	path := filepath.Dir(program.Path(t)) + ":" + os.Getenv("PATH")
	term := openTerminal(t, "HOME="+home, "WEFT_CONF_DIR="+home, "TMPDIR="+t.TempDir(), "PATH="+path,
		"WEFT_SOURCE_PASSWORD="+password, "WEFT_TARGET_PASSWORD="+password)
	term.must(t, `unset HADOOP_CONF_DIR YARN_CONF_DIR HADOOP_HOME HIVE_CONF_DIR && cd "$(mktemp -d)"`)
	return term
}

func TestFollowPagesWithDatabases(t *testing.T) {
	source := startSource(t)
	target := startTarget(t)
	if err := target.Exec(t.Context(), "", "CREATE USER etl PASSWORD '"+password+"'"); err != nil {
		t.Fatal(err)
	}
	open := func(t *testing.T) *terminal {
		if err := target.Exec(t.Context(), "", "DROP DATABASE IF EXISTS reports", "CREATE DATABASE reports OWNER etl"); err != nil {
			t.Fatal(err)
		}
		return openShop(t, source, "@pg1/", "@"+target.Addr()+"/", " pg1/", " "+target.Addr()+"/",
			"psql -h pg1 -U etl", psqlAs(target, "etl", password),
			"make build", "true") // the terminal has the program
	}

	for _, path := range []string{"README.md", "docs/guide.zh-CN.md"} {
		t.Run(filepath.Base(path), func(t *testing.T) {
			term := open(t)
			term.screen = openScreen(t)
			term.play(t, path)
		})
	}
	for _, path := range []string{"docs/systems/mysql.md", "docs/systems/postgresql.md", "docs/systems/sqlite.md"} {
		t.Run(filepath.Base(path), func(t *testing.T) { open(t).play(t, path) })
	}
}

// asRoot is how the pages call the client of the source.
const asRoot = "mysql -h db1 -u root -p"

// startSource starts a MariaDB that logs changed rows.
func startSource(t *testing.T) *cluster.Database {
	t.Helper()
	logged := map[string]string{"server-id": "1", "skip-log-bin": "", "log-bin": "binlog", "binlog_format": "ROW"}
	testenv.Need(t, "MariaDB")
	source, err := cluster.StartMariaDB(t.Context(), cluster.DatabaseOptions{Server: logged})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { source.Close() })
	return source
}

func startTarget(t *testing.T) *cluster.Postgres {
	t.Helper()
	testenv.Need(t, "PostgreSQL")
	target, err := cluster.StartPostgres(t.Context(), cluster.PostgresOptions{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { target.Close() })
	return target
}

// psqlAs returns the command that calls the client of the target.
func psqlAs(target *cluster.Postgres, user, password string) string {
	return fmt.Sprintf("PGPASSWORD=%s psql -X -h %s -p %d -U %s", password, target.Host, target.Port, user)
}

// namesOfSource returns pairs of a text that names the server db1 in a page, and its replacement.
func namesOfSource(source *cluster.Database) []string {
	client := fmt.Sprintf("mariadb --no-defaults -h %s -P %d -u %s -p%s", source.Host, source.Port, cluster.DatabaseUser, cluster.DatabasePassword)
	return []string{asRoot, client, "@db1/", "@" + source.Addr() + "/", " db1/", " " + source.Addr() + "/"}
}

// openShop starts a shell in which db1 is the source, with a new database shop and an account that may only read it.
// hosts has further pairs of a text in the page and its replacement.
func openShop(t *testing.T, source *cluster.Database, hosts ...string) *terminal {
	t.Helper()
	term := openEmptyTerminal(t)
	term.hosts = strings.NewReplacer(append(hosts, namesOfSource(source)...)...)
	term.must(t, asRoot+` -e "DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop;
		CREATE OR REPLACE USER etl IDENTIFIED BY '`+password+`'; GRANT SELECT ON shop.* TO etl;
		CREATE TABLE orders (id BIGINT PRIMARY KEY, customer VARCHAR(40), amount DECIMAL(10,2), created_at DATETIME);
		INSERT INTO orders SELECT seq, CONCAT('customer ', seq % 100), seq / 100, '2026-03-01' + INTERVAL seq - 1 MINUTE FROM seq_1_to_2880"`)
	return term
}
