//go:build long

package oracle

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig"
)

// copying is a job of the built program that copies table T to table COPY. COPY has no key, so
// that a row which is written twice shows.
type copying struct {
	*schema
	rig        *rig.Rig
	job, state string
}

func newCopying(t *testing.T, writer rig.Params) *copying {
	s := newSchema(t, append(numbers("PRIMARY KEY", 3000), "CREATE TABLE copy (id NUMBER, v VARCHAR2(20))")...)
	login := rig.Params{"url": server.URL(), "username": s.user, "password": tns.Password, "connectTimeout": 120}
	job := rig.Job{Name: "copy", Reader: rig.Side{Name: "oracle", Parameter: login.And(rig.Params{"table": "t"})},
		Writer:  rig.Side{Name: "oracle", Parameter: login.And(rig.Params{"table": "copy", "batchSize": 500}).And(writer)},
		Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 5000}, "unitBytes": 5000, "verify": "checksum"}}
	return &copying{s, rig.New(t, nil, nil, &program), job.File(t), t.TempDir()}
}

func (c *copying) start() *rig.Running {
	return c.rig.Start(c.t, rig.Call{Args: []string{"run", c.job, "--run-id", "r1", "--state-dir", c.state}})
}

// startUntil starts the job and holds back its nth statement with a prefix while f runs. The
// statement then fails with an ORA code, or runs if that is 0.
func (c *copying) startUntil(prefix string, nth int64, code int, f func(*rig.Running)) *rig.Running {
	reached, done := make(chan struct{}), make(chan struct{})
	defer close(done)
	at(c.t, prefix, nth, func() int { close(reached); <-done; return code })
	w := c.start()
	w.Until(c.t, rig.Timeout, prefix, func(context.Context) error {
		select {
		case <-reached:
			return nil
		default:
			return errors.New("not sent yet")
		}
	})
	f(w)
	return w
}

func (c *copying) wantCopy(ran rig.Ran) {
	c.t.Helper()
	ran.Want(c.t, 0)
	wantRows(c.t, c.stored("*", "COPY"), c.stored("*", "T")...)
	wantRows(c.t, c.stored("split", "_weft_checkpoint"), "-2") // only the ledger stays
	wantRows(c.t, c.read(`{"customSql": "SELECT table_name FROM all_tables WHERE owner = '`+c.user+`'"}`), "T", "COPY", "_weft_checkpoint")
}

const (
	insertRows = `INSERT INTO "COPY" ("ID", "V") VALUES`
	sealUnit   = `UPDATE "_weft_checkpoint" SET "sequence" = :b1, "manifest"`
)

func TestServerIsKilledAndRestarted(t *testing.T) {
	c := newCopying(t, nil)
	w := c.startUntil(sealUnit, 2, 0, func(*rig.Running) { must(t, server.Postgres.Restart(t.Context())) })
	c.wantCopy(w.Wait(t))
}

func TestTablespaceIsFullForAWhile(t *testing.T) {
	c := newCopying(t, nil)
	at(t, insertRows, 5, func() int { return 1653 })
	c.wantCopy(c.start().Wait(t))
}

func TestReadOnlyThenRevokedThenResumed(t *testing.T) {
	c := newCopying(t, nil)
	at(t, sealUnit, 2, func() int { return 16000 })
	c.start().Wait(t).Want(t, 6, "read-only")
	c.startUntil(insertRows, 1, 0, func(*rig.Running) { c.exec("REVOKE INSERT ON copy FROM " + c.user) }).Wait(t).Want(t, 6, "ORA-01031")
	c.exec("GRANT INSERT ON copy TO " + c.user)
	c.wantCopy(c.rig.Weft(t, "resume", "r1", "--state-dir", c.state))
	c.exec("UPDATE copy SET v = 'changed' WHERE id = 7")
	c.rig.Weft(t, "verify", "r1", "--state-dir", c.state).Want(t, 4, "MISMATCH")
}

// DROP TABLE commits the swap. The process dies before it, and after it without knowing.
func TestKilledDuringCommit(t *testing.T) {
	c := newCopying(t, rig.Params{"mode": "staging"})
	c.exec("INSERT INTO copy VALUES (0, 'old')")
	kill := func(w *rig.Running) { w.Kill(t) }
	c.startUntil("DROP TABLE", 1, 3113, kill)
	wantRows(t, c.stored("*", "COPY"), "0|old")
	c.startUntil("DROP TABLE", 1, 0, kill)
	must(t, cluster.Await(t.Context(), rig.Timeout, "the drop", func(ctx context.Context) error {
		if rows, err := server.Postgres.Query(ctx, "", "SELECT 1 FROM pg_tables WHERE tablename LIKE '%new_COPY' AND schemaname = '"+c.user+"'"); len(rows) == 0 {
			return err
		}
		return errors.New("the staging table is there")
	}))
	c.wantCopy(c.start().Wait(t))
}

func TestJobsOfFlinkXAndDataX(t *testing.T) {
	for name, parts := range map[string][2]string{
		"flinkx": {`"column": [{"name": "ID", "type": "NUMBER"}, {"name": "V", "type": "VARCHAR2"}], "splitPk": "ROW_NUMBER()", "customSql": "", "fetchSize": 1024,
			"queryTimeOut": 1000, "requestAccumulatorInterval": 2, "connection": [{"jdbcUrl": ["$URL"], "schema": "$USER", "table": ["T"]}]`,
			`"column": [{"name": "ID", "type": "NUMBER"}, {"name": "V", "type": "VARCHAR2"}], "writeMode": "update", "updateKey": {"key": ["ID"]},
			"connection": [{"jdbcUrl": "$URL", "table": ["COPY"]}]`},
		"datax": {`"hint": "parallel(t,2)", "samplePercentage": 1, "session": ["alter session set NLS_DATE_FORMAT='yyyy-mm-dd hh24:mi:ss'"],
			"connection": [{"jdbcUrl": ["$URL"], "querySql": ["select id, v from t where rownum < 99;"]}]`,
			`"column": ["id", "v"], "preSql": ["truncate table @table"], "connection": [{"jdbcUrl": "$URL", "table": ["copy"]}]`},
		"only-names-tell": {`"column": ["id", "v"], "splitPk": "rowid", "connection": [{"jdbcUrl": ["$URL"], "table": ["t"]}]`,
			`"column": ["*"], "preSql": ["delete from copy"], "connection": [{"jdbcUrl": "$URL", "table": ["copy"]}]`},
	} {
		s := newSchema(t, append(numbers("", 20), "CREATE TABLE copy (id NUMBER(9) PRIMARY KEY, v VARCHAR2(20))", "INSERT INTO copy VALUES (1, 'old')")...)
		text := fmt.Sprintf(`{"job": {"setting": {"speed": {"channel": 2}}, "content": [{"reader": {"name": "oraclereader", "parameter": {%s, %s}},
			"writer": {"name": "oraclewriter", "parameter": {%[1]s, %[3]s}}}]}}`, `"connectTimeout": 120, "username": "$USER", "password": "`+tns.Password+`"`, parts[0], parts[1])
		job := rig.File(t, name+".json", strings.NewReplacer("$USER", s.user, "$URL", "jdbc:oracle:thin:@"+server.Addr()+":"+tns.SID).Replace(text))
		r := rig.New(t, nil, nil, &program)
		r.Weft(t, "check", "--connect", job).Want(t, 0, "can be written")
		r.Weft(t, "plan", job).Want(t, 0, "becomes NULL")
		wantRows(t, s.stored("*", "COPY"), "1|old")
		r.Weft(t, "run", job).Want(t, 0)
		wantRows(t, s.stored("*", "COPY"), s.stored("*", "T")...)
	}
}
