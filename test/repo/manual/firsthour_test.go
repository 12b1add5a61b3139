package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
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

func TestFollowAccept(t *testing.T) {
	openEmptyTerminal(t).followAll(t, readPage(t, "docs/reference/accept.md").steps(t), nil)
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
		return openShop(t, source, "@dwh/", "@"+target.Addr()+"/", "make build", "true") // the terminal has the program
	}

	for _, path := range []string{"README.md", "docs/README.zh-CN.md"} {
		t.Run(filepath.Base(path), func(t *testing.T) {
			steps := readPage(t, path).steps(t)
			onCluster := slices.IndexFunc(steps, func(s step) bool { return strings.HasPrefix(s.command, "weft doctor") })
			if onCluster < 5 {
				t.Fatalf("the examples for a cluster begin at step %d", onCluster)
			}
			term := open(t)
			term.screen = openScreen(t)
			term.followAll(t, steps[:onCluster], map[string]string{
				"--by log": asRoot + ` -e "GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO etl"`,
			})
		})
	}
	t.Run("move-into-an-applications-schema", func(t *testing.T) {
		if err := target.Exec(t.Context(), "", "CREATE DATABASE application OWNER etl"); err != nil {
			t.Fatal(err)
		}
		const plans = "CREATE TABLE plans (id int PRIMARY KEY); INSERT INTO plans VALUES (1)"
		host, port, _ := strings.Cut(target.Addr(), ":")
		term := openShop(t, source, "@db2/shop", "@"+target.Addr()+"/application")
		t.Cleanup(func() { term.paste(t, "weft kill follow; wait") })
		term.must(t, asRoot+` shop -e "GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO etl; `+plans+`"`)
		term.must(t, "PGPASSWORD="+password+" psql -h "+host+" -p "+port+` -U etl application -c "`+plans+
			`; CREATE TABLE orders (id serial PRIMARY KEY, customer text, amount numeric, created_at timestamptz)"`)
		term.followAll(t, readPage(t, "docs/how-to/move-into-an-applications-schema.md").steps(t), map[string]string{"--prepare": awaitStatus("follow", "follows the log")})
	})
}

// awaitStatus returns a command that ends when the status of a run matches a pattern.
func awaitStatus(run, pattern string) string {
	return fmt.Sprintf(`timeout 120 sh -c 'until weft status %s 2>&1 | grep -q "%s"; do :; done'`, run, pattern)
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
