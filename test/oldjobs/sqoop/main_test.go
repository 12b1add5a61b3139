//go:build long

package sqoop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const serverZone = "+02:00"

var (
	mariaDB *cluster.Database
	// startMariaDB starts a server that is neither in UTC nor in the zone of the machine.
	startMariaDB = sync.OnceValue(func() (err error) {
		mariaDB, err = cluster.StartMariaDB(context.Background(), cluster.DatabaseOptions{Server: map[string]string{"default-time-zone": serverZone}})
		return err
	})
)

func TestMain(m *testing.M) {
	code := dbrig.Shared.Run(m)
	err := errors.Join(stopJudge(), dbrig.Program.Close())
	if mariaDB != nil {
		err = errors.Join(err, mariaDB.Close())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// trial is a database, and a folder for the output of both tools.
type trial struct {
	*dbrig.Database
	dir  string
	hive *cluster.Hive
	// parameters are added to the URL of MySQL.
	parameters string
}

func newTrial(t *testing.T, statements ...string) *trial {
	t.Helper()
	if err := startMariaDB(); err != nil {
		t.Fatal(err)
	}
	return &trial{Database: dbrig.NewMySQL(t, mariaDB).Exec(statements...), dir: t.TempDir()}
}

// withHive gives each tool a database in Hive, whose name is that of the source with _sqoop or _weft.
func (r *trial) withHive() *trial {
	r.hive = dbrig.Shared.Hive(r.T, cluster.Hive4)
	r.inHive("CREATE DATABASE "+r.Name+"_sqoop", "CREATE DATABASE "+r.Name+"_weft")
	return r
}

func (r *trial) inHive(statements ...string) (lines []string) {
	r.T.Helper()
	for _, row := range dbrig.Must(r.hive.Values(r.T.Context(), statements...))(r.T) {
		var values []string
		for _, value := range row {
			if value == nil {
				value = new("NULL")
			}
			values = append(values, *value)
		}
		lines = append(lines, strings.Join(values, "|"))
	}
	slices.Sort(lines)
	return lines
}

// command splits a command at its spaces, and adds more arguments and the login. DIR stands for the folder of the trial,
// DB for the name of the database, and TOOL for that of the tool.
func (r *trial) command(tool, line string, more ...string) []string {
	args := append(strings.Fields(line), more...)
	for i := range args {
		args[i] = strings.NewReplacer("DIR", r.dir, "DB", r.Name, "TOOL", tool).Replace(args[i])
	}
	if args[0] == "job" && args[1] != "--create" {
		return args
	}
	url := "jdbc:" + r.Plugin + "://" + r.Address + "/" + r.Name
	if r.Plugin == "mysql" {
		url += "?useSSL=false&characterEncoding=UTF-8" + r.parameters
	}
	return beforeExtra(args, "--connect", url, "--username", "test", "--password", "test")
}

// beforeExtra adds options to a command, before the -- that begins those of a connector.
func beforeExtra(args []string, options ...string) []string {
	place := slices.Index(args, "--schema") - 1
	if place < 0 {
		place = len(args)
	}
	return slices.Insert(slices.Clone(args), place, options...)
}

// weft runs weft sqoop, checks its exit code and a text, and returns all that it prints.
func (r *trial) weft(code int, text, line string, more ...string) string {
	r.T.Helper()
	return r.program(code, text, append([]string{"sqoop"}, r.command("weft", line, more...)...)...)
}

func (r *trial) program(code int, text string, args ...string) string {
	r.T.Helper()
	cmd, out := r.process(args...)
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code || !strings.Contains(out.String(), text) {
		r.T.Fatalf("weft %q ended with %v, want %d and %q:\n%s", args, err, code, text, out)
	}
	return out.String()
}

func (r *trial) process(args ...string) (*exec.Cmd, *bytes.Buffer) {
	cmd, out := dbrig.Job{T: r.T, Home: r.dir}.Command(args...)
	cmd.Dir, cmd.Env = r.dir, append(cmd.Env, "TZ="+machineZone)
	if r.hive != nil {
		cmd.Env = append(cmd.Env, "HIVE_CONF_DIR="+r.hive.ConfDir)
	}
	return cmd, out
}

// sqoop runs the real Sqoop and its statements for Hive, and returns its log.
func (r *trial) sqoop(line string, more ...string) string {
	r.T.Helper()
	log, statements := sqoop(r.T, r.command("sqoop", line, more...)...)
	if len(statements) > 0 {
		r.inHive(statements...)
	}
	return log
}

func (r *trial) both(line string, more ...string) {
	r.T.Helper()
	r.sqoop(line, more...)
	r.weft(0, "SUCCEEDED", line, more...)
}

// lines returns those of the visible files in a folder of the trial, sorted.
func (r *trial) lines(folder string) (lines []string) {
	r.T.Helper()
	for _, file := range dbrig.Must(filepath.Glob(filepath.Join(r.dir, folder, "part-*")))(r.T) {
		for line := range strings.Lines(string(dbrig.Must(os.ReadFile(file))(r.T))) {
			lines = append(lines, strings.TrimSuffix(line, "\n"))
		}
	}
	slices.Sort(lines)
	return lines
}

// sameFiles compares the folders sqoop/NAME and weft/NAME.
func (r *trial) sameFiles(name string) {
	r.T.Helper()
	dbrig.Same(r.T, "the lines of "+name, r.lines("sqoop/"+name), r.lines("weft/"+name))
}

// sameInHive compares a table of the two databases in Hive.
func (r *trial) sameInHive(table string) {
	r.T.Helper()
	dbrig.Same(r.T, "the rows of "+table, r.inHive("SELECT * FROM "+r.Name+"_sqoop."+table), r.inHive("SELECT * FROM "+r.Name+"_weft."+table))
}

func (r *trial) write(file, text string) {
	r.T.Helper()
	file = filepath.Join(r.dir, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
		r.T.Fatal(err)
	}
}

// typesTable has a column of each common type of MySQL, and typesRows has values that Sqoop keeps.
const (
	typesTable = `CREATE TABLE t (id int PRIMARY KEY, name varchar(20), flag tinyint(1), one bit(1), tiny tinyint, big bigint unsigned, price decimal(12,2),
		ratio double, part float, created datetime, changed datetime(3), seen timestamp NULL, day date, hour time, state enum('new', 'paid'))`
	typesRows = `INSERT INTO t VALUES
		(1, 'ann', 1, 1, -7, 5, 19.90, 100, 19.99, '2024-01-02 03:04:05', '2024-01-02 03:04:05.120', '2024-07-02 03:04:05', '2024-01-02', '03:04:05', 'new'),
		(2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
		(3, '', 0, 0, 0, 0, 0, -0.25, 0, '1960-01-02 00:00:00', '1960-01-02 03:04:05.500', '2024-01-02 23:59:59', '1960-01-02', '00:00:00', 'paid'),
		(4, '张 \\ ${x}', 0, 1, 127, 9007199254740993, -0.01, 1234.5, 2, '2024-12-31 23:59:59', '2024-01-02 03:04:05', '2024-01-02 00:00:00', '2024-02-29', '23:59:59', 'new')`
)
