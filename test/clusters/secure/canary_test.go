//go:build long

package secure

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jcmturner/gokrb5/v8/keytab"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// planted is a secret that is looked for everywhere.
type planted struct{ name, text string }

// forms are how it may have been written down: as it is, hexadecimal, and as base64, wherever it begins in a longer text.
func (p planted) forms() [][]byte {
	forms := [][]byte{[]byte(p.text), []byte(hex.EncodeToString([]byte(p.text)))}
	for skip := range 3 {
		whole := (len(p.text) - skip) / 3 * 3
		forms = append(forms, []byte(base64.StdEncoding.EncodeToString([]byte(p.text[skip:skip+whole]))))
	}
	return forms
}

// find returns a line for each of the secrets that a text holds.
func find(where string, text []byte, secrets ...planted) (found []string) {
	for _, p := range secrets {
		for _, form := range p.forms() {
			if i := bytes.Index(text, form); i >= 0 {
				found = append(found, fmt.Sprintf("%s holds the secret %s: ...%q...", where, p.name, text[max(i-80, 0):min(i+len(form)+20, len(text))]))
				break
			}
		}
	}
	return found
}

// findBelow looks into all files of a folder. It leaves out copies of the program, which are known by their size.
func findBelow(dir string, programBytes int64, secrets ...planted) (found []string, err error) {
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var info fs.FileInfo
			if info, err = d.Info(); err == nil && info.Size() != programBytes {
				var text []byte
				text, err = os.ReadFile(path)
				found = append(found, find(path, text, secrets...)...)
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the daemons are at work
		}
		return err
	})
	return found, err
}

// keyOf returns the key of a user in a keytab.
func keyOf(t *testing.T, file, user string) planted {
	t.Helper()
	kt, err := keytab.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range kt.Entries {
		if e.Principal.Components[0] == user {
			return planted{"key of " + user, string(e.Key.KeyValue)}
		}
	}
	t.Fatalf("%s has no key of %s", file, user)
	return planted{}
}

// hunt calls weft with secrets, and looks for them.
type hunt struct {
	*rig.Rig
	env       []string // of each call
	home      string   // working folder of each call, which may hold them
	table     *rig.Table
	passwords []planted
	key       planted
	called    map[string]bool
}

// hidden fails the test if a text holds any secret.
func (h *hunt) hidden(t *testing.T, where string, text []byte) {
	t.Helper()
	for _, line := range find(where, text, append(h.passwords, h.key)...) {
		t.Error(line)
	}
}

// start starts weft as alice, who logs in by her keytab.
func (h *hunt) start(t *testing.T, args ...string) *rig.Running {
	t.Helper()
	h.called[args[0]] = true
	args = append(args, "--principal", "alice", "--keytab", hadoop(t).Keytab, "-v")
	return h.Start(t, rig.Call{Args: args, Env: h.env, Dir: h.home})
}

// call runs weft to its end and looks at what it prints.
func (h *hunt) call(t *testing.T, code int, args ...string) {
	t.Helper()
	got := h.start(t, args...).Wait(t)
	h.hidden(t, "output of weft "+args[0], []byte(got.Stdout+got.Stderr))
	got.Want(t, code)
}

// newHunt makes an account for each way to give a password.
func newHunt(t *testing.T) *hunt {
	t.Helper()
	home(t, "/user/alice")
	keystore, err := filepath.Abs("../../../internal/support/credstore/testdata/default.jceks")
	if err != nil {
		t.Fatal(err)
	}
	h := &hunt{Rig: rig.New(t, hadoop(t).Hadoop, databases.MariaDB(t), &program), home: t.TempDir(), called: map[string]bool{},
		passwords: []planted{{"env", "canary-env-5f0c71"}, {"keystore", "tiger-7"}, {"file", "canary-file-83aa2e"}, {"url", "canary-url-c94d10"}},
		key:       keyOf(t, hadoop(t).Keytab, "alice")}
	h.env = append(as(t, nil).Env, "ORDERS_PASSWORD="+h.passwords[0].text,
		"HADOOP_CONF_DIR="+h.ConfWith(t, "hadoop.security.credential.provider.path", "localjceks://file"+keystore))
	if err := os.WriteFile(filepath.Join(h.home, "password"), []byte(h.passwords[2].text), 0o600); err != nil {
		t.Fatal(err)
	}
	h.table = h.Table(t, dataset.Bench(), 200)
	for _, p := range h.passwords {
		h.table.Exec(t, fmt.Sprintf("CREATE USER by%s IDENTIFIED BY '%s'", p.name, p.text), fmt.Sprintf("GRANT ALL ON %s.* TO by%s", h.table.Schema, p.name))
	}
	h.table.Exec(t, "CREATE TABLE copied LIKE orders", "ALTER TABLE copied MODIFY name VARCHAR(20)") // longer names are dirty
	return h
}

// jobs are two that together use all passwords.
func (h *hunt) jobs(t *testing.T, into string) []string {
	t.Helper()
	job := func(reader, writer rig.Params, url string) string {
		writer["connection"] = []any{rig.Params{"jdbcUrl": url, "table": []string{into}}}
		writer["writeMode"] = "update"
		return rig.Job{Name: "planted", Reader: h.table.Reader(reader), Writer: rig.Side{Name: "mysqlwriter", Parameter: writer},
			Setting: rig.Params{"speed": rig.Params{"channel": 1}, "errorLimit": rig.Params{"record": 1000}}}.File(t)
	}
	return []string{
		job(rig.Params{"username": "byenv", "password": "${env:ORDERS_PASSWORD}"},
			rig.Params{"username": "bykeystore", "password": "${secret:shop.password}"}, h.table.JDBC()),
		job(rig.Params{"username": "byfile", "password": "file:" + filepath.Join(h.home, "password")},
			rig.Params{}, h.table.JDBC()+"&user=byurl&password="+h.passwords[3].text),
	}
}

// Whatever weft is asked for and however it ends, passwords and keys are in no output, log, page, file or process of it.
func TestSecretsAreNowhere(t *testing.T) {
	h := newHunt(t)
	h.monitored(t)
	for i, job := range h.jobs(t, "copied") {
		run := fmt.Sprintf("planted-%d", i)
		h.call(t, 0, "check", job, "--connect")
		h.call(t, 0, "run", job, "--run-id", "local-"+run, "--state-dir", "state")
		if i == 0 {
			h.broken(t)
			h.living(t, job, run)
		}
		h.call(t, 0, "submit", job, "--run-id", run, "-o", "json")
		h.call(t, 0, "loads", job)
	}
	h.call(t, 0, "plan", h.jobs(t, "copied")[1], "-o", "json")
	h.call(t, 2, "verify", "planted-0", "--staging", staging) // rows that are written by their key are not compared
	for _, args := range []string{"resume planted-0 --staging " + staging, "dirty planted-0 --replay --staging " + staging, "list --all", "clean",
		"retire " + h.jobs(t, "copied")[1], "doctor --container",
		"plugins list", "schema", "role", "completion bash", "version", "help"} {
		h.call(t, 0, strings.Fields(args)...)
	}
	h.positions(t)
	h.copies(t)
	h.sqoop(t)
	h.launchers(t)
	h.unattended(t)
	h.masked(t)
	h.pages(t)
	h.everyVerb(t)
	h.files(t)
}

// unattended schedules a job, and tests a receiver that refuses its secret URL and repeats it.
func (h *hunt) unattended(t *testing.T) {
	t.Helper()
	token := planted{"webhook", "canary-hook-2b77e1"}
	h.passwords = append(h.passwords, token)
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.URL.String(), http.StatusForbidden) }))
	defer receiver.Close()
	job := rig.Job{Name: "unattended", Reader: h.table.Reader(rig.Params{"username": "byfile", "password": "file:" + filepath.Join(h.home, "password")}),
		Writer:  rig.Side{Name: "null", Parameter: rig.Params{}},
		Setting: rig.Params{"notices": rig.Params{"team": rig.Params{"format": "slack", "url": "file:" + rig.File(t, "url", receiver.URL+"/"+token.text)}}}}.File(t)
	h.call(t, 1, "notices", "test", job)
	before := h.env
	defer func() { h.env = before }()
	h.env = slices.DeleteFunc(slices.Clone(before), func(entry string) bool { return strings.HasPrefix(entry, "WEFT_") }) // cron lacks their secrets
	h.call(t, 0, "schedule", job, "--at", "0 2 * * *")
	h.call(t, 0, "users")
}

// positions sets and shows the position of a job that gets its password from a variable.
func (h *hunt) positions(t *testing.T) {
	t.Helper()
	job := rig.Job{Name: "positions", Reader: h.table.Reader(rig.Params{"username": "byurl", "password": "${login}", "increColumn": "id"}),
		Writer: rig.Side{Name: "null", Parameter: rig.Params{}}}.File(t)
	for _, verb := range []string{"position set --at 5", "run", "position show"} {
		h.call(t, 0, append(strings.Fields(verb), job, "-p", "login="+h.passwords[3].text, "--state-dir", "state")...)
	}
}

// copies uses named connections, the variables of weft copy, and a password in a URL, which is refused.
func (h *hunt) copies(t *testing.T) {
	t.Helper()
	url := func(user string) string { return "mysql://" + user + "@" + h.DB.Addr() + "/" + h.table.Schema }
	site := rig.File(t, "weft-site.json", fmt.Sprintf(`{"connections": {"a": {"url": %q, "password": "${secret:shop.password}"},
		"b": {"url": %q, "password": "file:password"}, "wrong": {"url": %[2]q, "password": "${env:ORDERS_PASSWORD}"}}}`, url("bykeystore"), url("byfile")))
	before := h.env
	defer func() { h.env = before }()
	h.env = slices.Concat(before, []string{"WEFT_CONF_DIR=" + filepath.Dir(site), "WEFT_SOURCE_PASSWORD=" + h.passwords[3].text})
	for _, args := range []string{"connections", "connections list -o json", "connections test a b", "connections tables a -o json",
		"ls a", "describe a/orders -o json", "head " + url("byurl") + "/orders",
		"sync a/orders b/synced --state-dir state", "diff a/orders b/synced -o json", "diff " + url("byurl") + "/orders b/synced --all",
		"copy a/orders b/first --dry-run -o json", "copy a/orders b/first --state-dir state", "copy " + url("byurl") + "/orders b/second --save state/job.json --submit"} {
		h.call(t, 0, strings.Fields(args)...)
	}
	h.table.Exec(t, "CREATE TABLE seeded LIKE orders", "INSERT INTO seeded SELECT * FROM orders LIMIT 1")
	h.call(t, 1, "sync", "a/orders", "b/seeded", "--run-id", "asks", "--state-dir", "state")
	h.call(t, 0, "accept", "asks", "take-over", "--state-dir", "state", "-o", "json") // it logs in to the target
	h.call(t, 6, "cutover", "a/orders", "b/synced", "--state-dir", "state")           // it logs in to both sides, and lacks the privilege PROCESS
	h.call(t, errcode.ExitOf(errcode.Auth), "connections", "test", "wrong")
	h.call(t, 2, "copy", url("byurl:"+h.passwords[3].text), "b")
	h.call(t, 2, "slots", "a")
	h.call(t, 2, "import", "datax-web", url("byurl:"+h.passwords[3].text), "imported", "--zone", "Asia/Shanghai")
	h.call(t, 2, "diff", "a", "b", "--target-reader", "password="+h.passwords[3].text)
	h.call(t, 2, "copy", "a", "b", "--writer", "password="+h.passwords[3].text)
}

// launchers gives a password as a variable. FlinkX's own options have the login to Kerberos.
func (h *hunt) launchers(t *testing.T) {
	t.Helper()
	password := h.passwords[3].text
	text := fmt.Sprintf(`{"job": {"content": [{"writer": {"name": "streamwriter", "parameter": {"print": false}}, "reader": {"name": "mysqlreader",
		"parameter": {"username": "byurl", "password": "${word}", "column": ["id"], "connection": [{"jdbcUrl": [%q], "table": ["orders"]}]}}}]}}`, h.table.JDBC())
	if err := os.WriteFile(filepath.Join(h.home, "old.json"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	h.call(t, 0, "flinkx", "-mode", "yarnPer", "-job", "old.json", "-p", "word="+password)
	h.call(t, 0, "datax", "-p", "-Dword="+password, "old.json", "--state-dir", "state")
	h.call(t, 2, "datax", "-p", "-Dword='"+password, "old.json")
}

// sqoop gives a password on the command line. The saved job and the imported files are in alice's home folder on HDFS.
func (h *hunt) sqoop(t *testing.T) {
	t.Helper()
	password := h.passwords[3].text
	call := func(code int, line string) { h.call(t, code, strings.Fields("sqoop "+line)...) }
	load := "import --connect jdbc:mysql://" + h.DB.Addr() + "/" + h.table.Schema + " --username byurl --table orders --columns id -m 1 --password " + password
	call(0, "job --create orders -- "+load+" --incremental append --check-column id")
	call(0, "job --exec orders -- --password "+password)
	call(0, "job --show orders")
	call(0, load+" --save state/sqoop.json")
	call(2, load+" "+password)
}

// masked moves a table whose key is hashed and whose phone is dropped. Reader, transform and writer each refuse a row. The
// values and the key of HMAC are looked for like passwords.
func (h *hunt) masked(t *testing.T) {
	t.Helper()
	key := planted{"key of HMAC", "canary-hmac-77b1e0"}
	h.passwords = append(h.passwords, key, planted{"masked value", "canary-mail-"}, planted{"dropped value", "canary-phone-"})
	h.env = append(h.env, "PII_KEY="+key.text)
	h.table.Exec(t, "CREATE TABLE people (mail VARCHAR(40) PRIMARY KEY, phone TEXT, n INT)",
		"INSERT INTO people SELECT CONCAT('canary-mail-', seq), REPEAT('canary-phone-', IF(seq = 7, 1000, 1)), seq FROM seq_0_to_40000",
		"ANALYZE TABLE people", "CREATE TABLE masked (mail CHAR(64), n INT, rest INT, CHECK (n <> 9))")
	side := func(table string) string {
		return fmt.Sprintf(`{"name": "mysql", "parameter": {"url": %q, "username": "byenv", "password": "${env:ORDERS_PASSWORD}", "table": %q}}`, h.table.JDBC(), table)
	}
	job := rig.File(t, "masked.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": %s, "writer": %s,
		"transform": {"keys": {"pii": "${env:PII_KEY}"}, "columns": {"mail": "hmac(mail, 'pii')", "rest": "5 %% n"}, "drop": ["phone"]}}],
		"setting": {"speed": {"channel": 2}, "unitBytes": 262144, "maxRowBytes": 4096, "errorLimit": {"record": 3}, "verify": "checksum",
			"dirty": {"path": "/user/alice/masked-dirty"}}}}`, side("people"), side("masked")))
	h.call(t, 0, "plan", job)
	h.call(t, 0, "submit", job, "--run-id", "masked")
	for _, args := range []string{"status masked", "logs masked --all", "dirty masked -o json --staging " + staging, "verify masked --staging " + staging} {
		h.call(t, 0, strings.Fields(args)...)
	}
	var rows int
	if err := h.table.Pool.QueryRowContext(t.Context(), "SELECT COUNT(DISTINCT mail) FROM masked").Scan(&rows); err != nil || rows != 39998 {
		t.Errorf("%d masked rows, %v", rows, err)
	}
}

// staging is where alice's runs on the cluster have their folders.
const staging = "/user/alice/.weft"

// broken is a run that fails in its ApplicationMaster.
func (h *hunt) broken(t *testing.T) {
	t.Helper()
	h.call(t, 2, "submit", h.jobs(t, "missing")[0], "--run-id", "broken", "--no-check")
	h.call(t, 2, "status", "broken")
	h.call(t, 0, "logs", "broken", "--all")
	apps, err := h.Apps(t.Context(), "broken")
	if err != nil || len(apps) != 1 || apps[0].Diagnostics == "" {
		t.Fatalf("%+v, %v", apps, err)
	}
	h.hidden(t, "diagnostics of "+apps[0].ID, []byte(apps[0].Diagnostics))
}

// living looks at a run while it waits for locked rows of its target, and kills it.
func (h *hunt) living(t *testing.T, job, run string) {
	t.Helper()
	h.table.Exec(t, "SET GLOBAL innodb_lock_wait_timeout = 600")
	locks, err := h.table.Pool.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer locks.Rollback()
	if _, err := locks.ExecContext(t.Context(), "SELECT * FROM copied FOR UPDATE"); err != nil {
		t.Fatal(err)
	}
	w := h.start(t, "submit", job, "--run-id", run)
	app := w.Application(t, h.Rig, run)
	w.Containers(t, h.Rig, app, 1)
	w.Until(t, rig.Timeout, "page of "+app, func(ctx context.Context) error {
		text, err := page(ctx, h.Hadoop.ActiveRMWeb()+"/proxy/"+app+"/", run)
		h.hidden(t, "page of "+app, text)
		return err
	})
	living, masters, err := h.Containers(app)
	if err != nil || len(living) == 0 || len(masters) == 0 {
		t.Fatalf("containers %v, ApplicationMasters %v, %v", living, masters, err)
	}
	for _, c := range append(living, masters...) {
		for _, name := range []string{"environ", "cmdline"} {
			text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", c.PID, name))
			if err != nil && strings.HasSuffix(c.Args[0], "weft") { // commands of YARN's launch script may have ended
				t.Fatal(err)
			}
			h.hidden(t, name+" of "+c.ID, text)
		}
	}
	h.call(t, 0, "status", run)
	h.call(t, 0, "logs", run, "--all")
	h.call(t, 7, "kill", run)
	got := w.Wait(t)
	h.hidden(t, "output of weft submit", []byte(got.Stdout+got.Stderr))
}

// everyVerb fails the test if there is a verb that it has not called.
func (h *hunt) everyVerb(t *testing.T) {
	t.Helper()
	for _, verb := range regexp.MustCompile(`(?m)^  ([a-z]+)  +\S`).FindAllStringSubmatch(h.Weft(t, "help").Stdout, -1) {
		if !h.called[verb[1]] {
			t.Errorf("this test does not call weft %s", verb[1])
		}
	}
}

// files looks into everything that weft, YARN and HDFS have written. The blocks of HDFS lie there as they are.
func (h *hunt) files(t *testing.T) {
	t.Helper()
	weft, err := os.Stat(program.Path(t))
	if err != nil {
		t.Fatal(err)
	}
	encrypted := planted{"that is encrypted", "${sealed:"} // in both folders, or nothing was searched
	for _, dir := range []string{filepath.Join(h.home, "state"), h.Hadoop.WorkDir()} {
		if found, err := findBelow(dir, weft.Size(), encrypted); err != nil || len(found) == 0 {
			t.Errorf("no encrypted secret is below %s: %v", dir, err)
		}
		found, err := findBelow(dir, weft.Size(), h.passwords...)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range found {
			t.Error(line)
		}
	}
	// A run that logs in by itself has the key until its end; then the nodes remove it.
	err = cluster.Await(t.Context(), rig.Timeout, "removal of all keys", func(context.Context) error {
		found, err := findBelow(h.Hadoop.WorkDir(), weft.Size(), h.key)
		if err == nil && len(found) > 0 {
			err = errors.New(strings.Join(found, "\n"))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
