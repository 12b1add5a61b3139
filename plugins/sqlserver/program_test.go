//go:build long

package sqlserver

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster/tds"
)

// copying is a job of the built program that copies ~.src into ~.t. The target has no key, so a
// doubled row would stay.
type copying struct {
	*schema
	home string
}

func newCopying(t *testing.T, rows int) *copying {
	return &copying{home: t.TempDir(), schema: newSchema(t, "CREATE TABLE ~.src (id int PRIMARY KEY, v nvarchar(20)); CREATE TABLE ~.t (id int, v nvarchar(20))",
		"INSERT INTO ~.src SELECT i, CONCAT(N'中', i)"+numbers(rows))}
}

// job writes a job file and returns its path.
func (c *copying) job(text string) string {
	path := filepath.Join(c.home, "job.json")
	c.must(os.WriteFile(path, []byte(c.expand(text)), 0o600))
	return path
}

func (c *copying) nativeJob(writerKeys string) string {
	return c.job(fmt.Sprintf(`{"weft": 1, "job": {"setting": {"speed": {"channel": 2}, "unitBytes": 65536}, "content": [{
		"reader": {"name": "sqlserver", "parameter": %s}, "writer": {"name": "sqlserver", "parameter": %s}}]}}`, c.settings(`"table": "~.src"`), c.settings(writerKeys)))
}

func (c *copying) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(c.t.Context(), program.Path(c.t), args...)
	cmd.Env = []string{"HOME=" + c.home}
	return cmd
}

func (c *copying) weft(args ...string) {
	c.t.Helper()
	if out, err := c.command(args...).CombinedOutput(); err != nil {
		c.t.Fatalf("weft %s: %v\n%s", args[0], err, out)
	}
}

// copied checks that both tables are equal, and that nothing is left of the run.
func (c *copying) copied() {
	c.t.Helper()
	c.equal(c.stored("(TABLE ~.src EXCEPT ALL TABLE ~.t) UNION ALL (TABLE ~.t EXCEPT ALL TABLE ~.src) LIMIT 5"))
	c.equal(c.stored("SELECT tablename FROM pg_tables WHERE schemaname = '~' ORDER BY 1"), "_weft_checkpoint", "src", "t")
	c.equal(c.stored("SELECT * FROM ~._weft_checkpoint WHERE split >= -1"))
}

// interrupt starts a run, and holds back the nth request that contains a text while fault runs.
// The function that it returns waits for the end of the process.
func (c *copying) interrupt(job, text string, nth int64, fault func(*os.Process)) (wait func()) {
	c.t.Helper()
	var seen atomic.Int64
	reached, released, ended := make(chan struct{}), make(chan struct{}), make(chan struct{})
	defer close(released)
	c.behave(tds.Behaviour{Before: func(request string) {
		if strings.Contains(request, c.expand(text)) && seen.Add(1) == nth {
			close(reached)
			<-released
		}
	}})
	var out bytes.Buffer
	cmd := c.command("run", job, "--run-id", "one")
	cmd.Stderr = &out
	c.must(cmd.Start())
	go func() {
		cmd.Wait()
		close(ended)
	}()
	select {
	case <-reached:
		fault(cmd.Process)
	case <-ended:
		c.t.Fatalf("the run ended before the fault:\n%s", &out)
	}
	return func() { <-ended }
}

func TestServerIsKilledAndRestarted(t *testing.T) {
	c := newCopying(t, 30_000)
	job := c.nativeJob(``)
	wait := c.interrupt(job, "INSERT BULK", 5, func(*os.Process) { c.must(server.Postgres.Kill(t.Context())) })
	c.must(server.Kill(t.Context()))
	c.must(server.Start(t.Context()))
	wait()
	c.weft("run", job, "--run-id", "one") // resumes the run if the restart took longer than its retries
	c.copied()
	c.weft("verify", "one")
}

// The process of weft run is the ApplicationMaster, too.
func TestMasterIsKilledDuringTheCommit(t *testing.T) {
	for moment, request := range map[string]string{"within the swap": "WITH (TABLOCK) (", "after the swap": "_old_t]", "after postSql": "DELETE FROM [~].[_weft_checkpoint]"} {
		t.Run(moment, func(t *testing.T) {
			c := newCopying(t, 100)
			c.exec("INSERT INTO ~.t VALUES (0, N'old')")
			job := c.nativeJob(`"mode": "staging", "postSql": ["INSERT INTO @table VALUES (-1, NULL)", "INSERT INTO ~.src VALUES (-1, NULL)"]`)
			c.interrupt(job, request, 1, func(p *os.Process) { c.must(p.Kill()) })()
			if moment == "within the swap" {
				c.equal(c.stored("TABLE ~.t"), "0|old")
			}
			c.weft("run", job, "--run-id", "one")
			c.copied()
		})
	}
}

// The server does not answer postSql until the process has ended.
func TestSignalDuringPostSQL(t *testing.T) {
	c := newCopying(t, 100)
	job := c.nativeJob(`"postSql": ["INSERT INTO @table VALUES (-1, NULL)", "INSERT INTO ~.src VALUES (-1, NULL)"]`)
	func() {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		process := make(chan *os.Process, 1)
		c.behave(tds.Behaviour{Before: func(request string) {
			if strings.Contains(request, c.expand("~.src VALUES (-1")) && ctx.Err() == nil {
				(<-process).Signal(syscall.SIGTERM)
				<-ctx.Done()
			}
		}})
		var out bytes.Buffer
		cmd := c.command("run", job, "--run-id", "one")
		cmd.Stderr = &out
		c.must(cmd.Start())
		process <- cmd.Process
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 143 {
			t.Fatalf("%v, want exit code 143\n%s", err, &out)
		}
	}()
	c.weft("resume", "one")
	c.copied()
}

func TestJobsOfFlinkXAndDataX(t *testing.T) {
	login := fmt.Sprintf(`"username": %q, "password": %q, "connectTimeout": 300`, tds.User, tds.Password)
	for dialect, job := range map[string]string{
		"datax": `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
			"reader": {"name": "sqlserverreader", "parameter": {LOGIN, "column": ["[id]", "ISNULL(v, '')"], "splitPk": "id", "fetchSize": 1024,
				"connection": [{"jdbcUrl": ["jdbc:sqlserver://SERVER"], "table": ["[~].[src]"]}]}},
			"writer": {"name": "sqlserverwriter", "parameter": {LOGIN, "column": ["*"], "preSql": ["truncate table @table;"],
				"connection": [{"jdbcUrl": "jdbc:sqlserver://SERVER", "table": ["~.t"]}]}}}]}}`,
		"flinkx": `{"job": {"setting": {"speed": {"channel": 1, "bytes": 0}, "restore": {"isRestore": false}}, "content": [{
			"reader": {"name": "sqlserverreader", "parameter": {LOGIN, "column": [{"name": "id", "type": "int"}, {"name": "v", "type": "varchar"}],
				"withNoLock": true, "connection": [{"jdbcUrl": ["jdbc:jtds:sqlserver://SERVER"], "table": ["~.src"]}]}},
			"writer": {"name": "sqlserverwriter", "parameter": {LOGIN, "column": ["id", "v"], "writeMode": "update", "updateKey": {"key": ["id"]},
				"connection": [{"jdbcUrl": "jdbc:jtds:sqlserver://SERVER", "table": ["~.t"]}]}}}]}}`,
	} {
		t.Run(dialect, func(t *testing.T) {
			c := newCopying(t, 100)
			c.exec("CREATE UNIQUE INDEX k ON ~.t (id); INSERT INTO ~.t VALUES (1, N'old')")
			path := c.job(strings.NewReplacer("LOGIN", login, "SERVER", server.Addr()+";DatabaseName="+tds.Database).Replace(job))
			c.weft("check", path, "--connect")
			c.weft("plan", path)
			c.weft("run", path)
			c.copied()
		})
	}
}
