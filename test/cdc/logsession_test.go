package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// sessionCase is a statement about a table, from a session with a setting. why is as in logCase.
type sessionCase struct{ setting, table, statement, why string }

func TestLoggedStatementsAreReadAsTheirSessionsMeantThem(t *testing.T) {
	checkLoggedSessions(t, dbrig.Shared.LoggedMariaDB(t),
		sessionCase{"sql_mode = MSSQL", "t", "TRUNCATE [t]", "truncated"},
		sessionCase{"NAMES gbk", "目录", "CREATE OR REPLACE TABLE " + gbkName + " (id int PRIMARY KEY) SELECT 7 AS id", "TABLE, which"})
}

// gbkName is 目录 in GBK. These bytes are also valid UTF-8.
const gbkName = "\xc4\xbf\xc2\xbc"

func checkLoggedSessions(t *testing.T, server *cluster.Database, more ...sessionCase) {
	for _, c := range append(more,
		sessionCase{"NAMES gbk, auto_increment_increment = 2", "目录", "TRUNCATE " + gbkName, "truncated"},
		sessionCase{"NAMES gbk", "目录", "DROP TABLE " + gbkName + "; CREATE TABLE " + gbkName + " (id int PRIMARY KEY)", "DROP TABLE"},
		sessionCase{"NAMES sjis", "表", "TRUNCATE \x95\x5c", "truncated"},
		sessionCase{"NAMES sjis", "t", "ALTER TABLE t COMMENT '\x95\x5c'", ""},
		sessionCase{"NAMES latin1", "é", "CREATE TABLE `\xc3\xa9` (n int); TRUNCATE `\xc3\xa9`; CREATE TABLE \xe4 (n int); TRUNCATE \xe4", ""},
		sessionCase{"sql_mode = ANSI_QUOTES", `a\`, `TRUNCATE "a\"`, "truncated"},
		sessionCase{"sql_mode = NO_BACKSLASH_ESCAPES", "t", `ALTER TABLE t COMMENT '\'`, ""},
	) {
		t.Run(c.setting, func(t *testing.T) {
			source, target, table := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t), "`"+c.table+"`"
			source.Exec("CREATE TABLE "+table+" (id int PRIMARY KEY)", "INSERT INTO "+table+" VALUES (1)")
			source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
			source.Exec("SET "+c.setting, c.statement, "SET NAMES utf8mb4, sql_mode = DEFAULT", "INSERT INTO "+table+" VALUES (2)")
			if c.why == "" {
				source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
			} else {
				source.SyncSays(target, 0, c.why, "--by", "log")
			}
			rows := "SELECT id FROM " + table + " ORDER BY id"
			dbrig.Same(t, c.statement, source.Rows(rows), target.Rows(rows))
		})
	}
}
