package cli

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestMistakesShowNoPassword(t *testing.T) {
	const head = "weft: 1\njob:\n content:\n - reader:\n    name: mysql\n    parameter:\n     "
	for _, line := range []string{"password: 7654321", "password: 07654321", "password:\n      7654321", "pasword: a 7654321", "pass: 7654321"} {
		weft(t, nil, "check", jobFile(t, head+line+"\n")).want(t, 2).times(t, 0, "7654321")
	}
	for _, line := range []string{"copy sqlite:a.db/t b.csv --save - --reader pasword=S3cret", "copy a b -pS3cret", "list -pS3cret"} {
		weft(t, nil, strings.Fields(line)...).want(t, 2).times(t, 0, "S3cret")
	}
}

func TestMistakesHavePlainMessages(t *testing.T) {
	p := newPipeUser(t)
	p.weft("weft: 1\njob: a: b\n", "check", "-").want(t, 2, ":2:").times(t, 0, "2 |")
	p.weft("", "copy", p.db, "-", "-table", "a").want(t, 2, `did you mean "--table"?`)
	refused := weftAt(t, p.home, []string{"WEFT_SOURCE_PASSWORD=unused"}, "copy", "mysql://etl@127.0.0.1:1/db/t", "-").want(t, 5)
	refused.times(t, 1, "repeat the command").times(t, 0, "?;").times(t, 0, "weft resume")
	p.weft("", "copy", p.db, "-", "--table", "a", "--where", "missing = 1").want(t, 2, "no such column").times(t, 0, "repeat the command")
	p.weft("", "copy", p.db+"/a", "-", "--column", "n=cast(name as int)").times(t, 1, "the pipe got no rows").times(t, 0, "weft resume")
	p.weft(pipedRows, "sync", "-", p.db+"/s", "--key", "id").want(t, 0)
	p.weft("id,name\n", "sync", "-", p.db+"/s", "--key", "id", "--reader", "header=true").want(t, 2, "would delete 2 of the 2 rows")
}

func TestRepeatedHeaderIsNoRow(t *testing.T) {
	p := newPipeUser(t)
	for _, rows := range []string{pipedRows, "\ufeff" + pipedRows} {
		p.weft(rows+rows+rows, "copy", "-", "-").want(t, 3, "repeats the header", "--merge")
		p.weft(rows+rows+rows, "copy", "-", p.db+"/a", "--replace").want(t, 3, "repeats the header")
		p.weft(rows+rows+rows, "copy", "-", "-", "--where", "name <> 'name'").want(t, 0, "6 written")
	}
	p.weft(strings.Repeat("name,city\nAnn,Rome\n", 2), "copy", "-", "-", "--reader", "header=true").want(t, 3, "repeats the header")
	folder := t.TempDir()
	write(t, folder+"/a.csv", pipedRows)
	write(t, folder+"/b.csv", pipedRows)
	p.weft("", "copy", folder+"/", p.db+"/b", "--merge").want(t, 0, "4 written").times(t, 0, "repeats the header")
}

func TestConditionOnOrderedQueryWarns(t *testing.T) {
	p := newPipeUser(t)
	for query, warnings := range map[string]int{"select id from a order by id desc": 1, "select id, 'order by' as x from (select id from a order by id)": 0} {
		p.weft("", "copy", p.db, "-", "--query", query, "--where", "id > 0").want(t, 0).times(t, warnings, "may lose the order")
	}
	newShop(t).weft("copy", "shop", "-", "--query", "select id from orders where id < 4 order by id desc").want(t, 0, "3\n2\n1\n")
}

func TestCopyWithinOneSQLiteFile(t *testing.T) {
	p := newPipeUser(t)
	for _, command := range [][]string{{"copy"}, {"copy", "--replace"}, {"sync"}} {
		p.weft("", append(command, p.db+"/a", p.db+"/b")...).want(t, 0)
		p.has("b", pipedRows)
	}
}

func TestResumeRereadsPasswordFile(t *testing.T) {
	s := newShop(t)
	file := write(t, s.home+"/password", "mistyped")
	s.weft("copy", "shop", s.postgresURL(s.dwh), "--writer", "password=file:"+file, "--run-id", "typo").want(t, 6)
	s.weft("resume", "typo", "--new-password").want(t, 2, "no new password", file)
	write(t, file, cluster.DatabasePassword)
	s.weft("resume", "typo", "--new-password").want(t, 0)
	s.has("SELECT count(*) FROM orders", "100")
}
