//go:build long

package manual

import (
	"crypto/rand"
	"flag"
	"path"
	"strings"
	"testing"
)

var running = flag.String("running", "", "the state `folder` of servers that KEEP=1 make demo has left; the test uses them")

// onDemo are the pages that need the servers of the demo.
var onDemo = []string{"docs/clusters/nightly-loads.md", "docs/systems/hive.md", "docs/systems/hdfs.md", "docs/systems/ftp.md",
	"docs/old-jobs/sqoop.md", "docs/old-jobs/datax-and-flinkx.md"}

// The tutorial with Hive starts the servers and stops them. The other pages use them in between.
func TestFollowPages(t *testing.T) {
	steps := readPage(t, "docs/clusters/mysql-to-hive.md").steps(t)
	start, lessons, stop := steps[0], steps[1:len(steps)-1], steps[len(steps)-1]
	if !strings.Contains(start.command, "make demo") || stop.command != "devcluster down\n" {
		t.Fatalf("the tutorial begins with %q and ends with %q", start.command, stop.command)
	}
	env := []string{"WEFT_DEVCLUSTER=" + t.TempDir()}
	if *running != "" {
		env = []string{"WEFT_DEVCLUSTER=" + *running, "WEFT_YARN_STAGING=.weft-" + rand.Text()} // without earlier runs
	}
	reader, term := openTerminal(t, env...), openTerminal(t, env...)
	if *running == "" {
		t.Cleanup(func() { term.follow(t, stop) })
		term.must(t, `PATH=$PWD/scripts:$PATH`)
		reader.follow(t, start)
	}
	useDemo(t, term)

	t.Run("tutorial", func(t *testing.T) {
		if *running != "" {
			term.must(t, `devcluster mysql "DROP DATABASE IF EXISTS shop" && devcluster hive "DROP DATABASE IF EXISTS ods CASCADE"`)
		}
		reader.must(t, "export TMPDIR='"+t.TempDir()+"'")
		for _, s := range lessons {
			reader.follow(t, s)
		}
		sameRows(t, term, `devcluster mysql "SELECT *, DATE(created_at) FROM shop.orders"`, `devcluster hive "SELECT * FROM ods.orders"`)
	})
	term.hosts = mapHosts(t, term)
	for _, page := range onDemo {
		t.Run(path.Base(page), func(t *testing.T) { term.playOnDemo(t, page) })
	}
}

func TestFollowPageWithKerberos(t *testing.T) {
	term := openTerminal(t, "WEFT_DEVCLUSTER="+t.TempDir())
	term.must(t, `PATH=$PWD/scripts:$PATH`)
	t.Cleanup(func() { term.must(t, "devcluster down") })
	term.must(t, "KEEP=1 ROWS=1000 make demo")
	useDemo(t, term)
	term.must(t, `export KRB5CCNAME=FILE:$HOME/no-ticket && printf %s "$SHOP_PASSWORD" >~/shop.pw`)
	value := func(text string) string { return strings.TrimSpace(term.must(t, "echo "+text)) }
	user, _, _ := strings.Cut(value("$WEFT_DEV_PRINCIPAL"), "@")
	term.hosts = strings.NewReplacer(
		"db1:3306", value("$WEFT_DEV_MYSQL_HOST:$WEFT_DEV_MYSQL_PORT"),
		"user etl", "user "+user,
		"etl@EXAMPLE.COM", value("$WEFT_DEV_PRINCIPAL"),
		"/etc/security/keytabs/etl.keytab", value("$WEFT_DEV_KEYTAB"),
		"/etc/weft/shop.pw", value("~/shop.pw"),
		"/etc/hadoop/conf", value("$HADOOP_CONF_DIR"),
		"/etc/hive/conf", value("$HIVE_CONF_DIR"),
	)
	term.playOnDemo(t, "docs/clusters/yarn-and-kerberos.md")
}

// useDemo points a terminal to the programs and servers of the demo. It gets an empty home folder for weft's state.
func useDemo(t *testing.T, term *terminal) {
	term.must(t, `export PATH=$PWD/bin:$WEFT_DEVCLUSTER:$PATH HOME='`+t.TempDir()+`' SHOP_PASSWORD=`+password+` PG_PASSWORD=`+password)
	term.must(t, `umask 022 && eval "$(devcluster env)"`)
}
