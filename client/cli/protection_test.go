package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// lacksSecret searches the names and the contents of all files below a folder.
func lacksSecret(t *testing.T, dir, secret string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && (strings.Contains(name, secret) || e.Type().IsRegular() && strings.Contains(readText(t, name), secret)) {
			t.Errorf("%s has the secret", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestLoginsObeyTheTLSOfPsqlAndMysql(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	home, target := t.TempDir(), s.postgresURL(s.dwh)
	rows := write(t, filepath.Join(home, "rows.csv"), "id\n1\n")
	foreignCA := servers.MariaDB(t).CAFile // each server has an authority of its own
	withPsql := func(environ string, args ...string) ran {
		return weftAt(t, home, strings.Fields("PGPASSWORD="+cluster.DatabasePassword+" "+environ), args...)
	}
	const unknown = "unknown authority"
	doubts := "PGSSLMODE=verify-full PGSSLROOTCERT=" + foreignCA
	for _, args := range [][]string{{"copy", rows, target + "/t"}, {"ls", target}, {"diff", rows, target + "/t", "--key", "id"}, {"connections", "add", "pg", target}} {
		if r := withPsql(doubts, args...); r.code == 0 || !strings.Contains(r.stderr, unknown) {
			t.Errorf("weft %s ends with %d:\n%s", args[0], r.code, r.stderr)
		}
	}
	withPsql("PGCHANNELBINDING=require", "copy", rows, target+"/t").want(t, 2, "cannot obey PGCHANNELBINDING")
	withPsql(doubts+" WEFT_TARGET_PASSWORD="+cluster.DatabasePassword, "copy", rows, target+"/own").want(t, 0)

	// The run keeps the authority itself, so a resume needs neither the variables nor the file.
	ca := write(t, filepath.Join(home, "ca.pem"), readText(t, s.postgres.CAFile))
	s.execInTarget("CREATE TABLE t (id int CHECK (id > 1))")
	withPsql("PGSSLMODE=verify-full PGSSLROOTCERT="+ca, "copy", rows, target+"/t", "--run-id", "night").want(t, 3)
	if spec := readText(t, filepath.Join(home, ".weft", "runs", "night", "spec.json")); !strings.Contains(spec, "verify-full") || strings.Contains(spec, ca) {
		t.Errorf("the stored job must have the mode, and no path of this machine:\n%s", spec)
	}
	if err := os.Remove(ca); err != nil {
		t.Fatal(err)
	}
	s.execInTarget("ALTER TABLE t DROP CONSTRAINT t_id_check")
	weftAt(t, home, nil, "resume", "night", "--from-scratch").want(t, 0)
	s.has("SELECT count(*) FROM t", "1")

	// An impostor would accept a login without a password, as this server accepts guest.
	write(t, filepath.Join(home, ".my.cnf"), "[client]\npassword="+copyPassword+"\nssl-verify-server-cert\nssl-ca="+s.postgres.CAFile+"\n")
	for _, source := range []string{s.url, strings.Replace(s.url, "copier", "guest", 1)} {
		if r := weftAt(t, home, nil, "head", source+"/orders"); r.code == 0 || !strings.Contains(r.stderr, unknown) {
			t.Errorf("%s: exit code %d:\n%s", source, r.code, r.stderr)
		}
	}
	write(t, filepath.Join(home, ".my.cnf"), "[client]\npassword="+copyPassword+"\nssl-verify-server-cert\nssl-ca="+servers.MariaDB(t).CAFile+"\n")
	weftAt(t, home, nil, "head", s.url+"/orders").want(t, 0)
}

func TestRefusedTLSNamesItsDemand(t *testing.T) {
	t.Parallel()
	postgres, err := cluster.StartPostgres(t.Context(), cluster.PostgresOptions{Server: map[string]string{"ssl": "off"}})
	if err != nil {
		t.Fatal(err)
	}
	defer postgres.Close()
	mariadb, err := cluster.StartMariaDB(t.Context(), cluster.DatabaseOptions{Server: map[string]string{"ssl": "0", "ssl-ca": "", "ssl-cert": "", "ssl-key": ""}})
	if err != nil {
		t.Fatal(err)
	}
	defer mariadb.Close()
	home := t.TempDir()
	rows := write(t, filepath.Join(home, "rows.csv"), "id\n1\n")
	options := write(t, filepath.Join(home, ".my.cnf"), "[client]\npassword="+cluster.DatabasePassword+"\nssl-mode=REQUIRED\n")
	environ := []string{"PGPASSWORD=" + cluster.DatabasePassword, "PGSSLMODE=require"}
	for url, demand := range map[string]string{
		"postgresql://" + cluster.DatabaseUser + "@" + postgres.Addr() + "/postgres": "PGSSLMODE",
		"mysql://" + cluster.DatabaseUser + "@" + mariadb.Addr() + "/mysql":          "ssl-mode in " + options,
	} {
		for _, args := range [][]string{{"copy", rows, url + "/t"}, {"copy", url + "/t", "-"}, {"ls", url}} {
			if r := weftAt(t, home, environ, args...); r.code == 0 || !strings.Contains(r.stderr, demand+" demands TLS") {
				t.Errorf("weft %v ends with %d:\n%s", args, r.code, r.stderr)
			}
		}
		weftAt(t, home, environ, "copy", rows, url+"/t", "--writer=tls.mode=off").want(t, 0)
	}
}

func TestURLInAVariable(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	const password, encoded = "open@sesame", "open%40sesame"
	s.exec("CREATE USER IF NOT EXISTS hosted IDENTIFIED BY '"+password+"'", "GRANT ALL ON "+filepath.Base(s.url)+".* TO hosted")
	home := t.TempDir()
	environ := []string{"DB=" + strings.Replace(s.url, "copier", "hosted:"+encoded, 1) + "?connectTimeout=9000", "LITE=sqlite:" + home + "/x.db",
		"DIR=" + home, "BROKEN=postgresql://app:open/sesame@localhost/shop"}
	weft := func(args ...string) ran { return weftAt(t, home, environ, args...).times(t, 0, "sesame") }
	weft("ls", "${env:DB}").want(t, 0, "orders")
	weft("copy", "${env:DB}/orders", "${env:LITE}/orders").want(t, 0, "100 written")
	weft("diff", "${env:DB}/orders", "sqlite:"+home+"/x.db/orders").want(t, 0)
	weft("copy", "${env:LITE}/orders", "${db}/again", "-p", "db=sqlite:"+home+"/x.db").want(t, 0)
	weft("ls", "${env:LITE}").want(t, 0, "again")
	weft("copy", "${env:DB}/orders", "${env:DIR}/orders.csv", "--save", home+"/saved.json").want(t, 0)
	weft("run", home+"/saved.json").want(t, 0, home+"/orders.csv")
	weft("connections", "add", "hosted", "${env:DB}").want(t, 0)
	weft("head", "hosted/orders").want(t, 0)
	weft("ls", "${env:BROKEN}").want(t, 2, "percent-encode")
	weft("ls", "${file:/url}/orders").want(t, 2, "${env:NAME}")

	job := func(writer string) string {
		return jobFile(t, `{"weft": 1, "job": {"content": [{"reader": {"name": "mysql", "parameter": {"url": "${env:DB}", "table": "orders"}}, "writer": `+writer+`}]}}`)
	}
	weft("run", job(`{"name": "null"}`)).want(t, 0)
	weft("run", job(`{"name": "txtfile", "parameter": {"path": "${env:DB}", "writeMode": "append"}}`)).want(t, 2, "no path")
	lacksSecret(t, home, "sesame")
}
