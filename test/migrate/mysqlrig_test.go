//go:build long

package migrate

import (
	"bytes"
	"cmp"
	"net"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// mysqlDatabase is a database of MySQL or MariaDB.
type mysqlDatabase struct {
	*dbrig.Database
	server    *cluster.Database
	isMariaDB bool
}

// mysqlServers return a server each. The first two have a binlog.
var mysqlServers = map[string]func(*testing.T) *cluster.Database{
	"mariadb":  func(t *testing.T) *cluster.Database { return dbrig.Shared.LoggedMariaDB(t) },
	"mysql8.4": func(t *testing.T) *cluster.Database { return dbrig.Shared.LoggedMySQL(t) },
	"mysql8.0": func(t *testing.T) *cluster.Database { return dbrig.Shared.MySQL(t, cluster.MySQL80) },
	"mysql5.7": func(t *testing.T) *cluster.Database { return dbrig.Shared.MySQL(t, cluster.MySQL57) },
}

func newMySQL(t *testing.T, product string) *mysqlDatabase {
	server := mysqlServers[product](t)
	d := dbrig.NewMySQL(t, server)
	d.Query = dbrig.QueryOf(t, "mysql", server.DSN(d.Name)+"&multiStatements=true&sql_mode='STRICT_ALL_TABLES'")
	return &mysqlDatabase{Database: d, server: server, isMariaDB: product == "mariadb"}
}

// eachMySQL runs a test within MariaDB and within MySQL 8.4. The two databases have different names.
func eachMySQL(t *testing.T, test func(t *testing.T, source, target *mysqlDatabase)) {
	for _, product := range []string{"mariadb", "mysql8.4"} {
		t.Run(product, func(t *testing.T) { test(t, newMySQL(t, product), newMySQL(t, product)) })
	}
}

// either returns the text for the product.
func (d *mysqlDatabase) either(mariaDB, mySQL string) string {
	if d.isMariaDB {
		return mariaDB
	}
	return mySQL
}

// syncTo runs a sync with the schema, and returns what it prints.
func (d *mysqlDatabase) syncTo(target *mysqlDatabase, flags ...string) string {
	d.T.Helper()
	cmd, out := d.SyncCommand(target.Database, append([]string{"--with", "schema"}, flags...)...)
	if err := cmd.Run(); err != nil {
		d.T.Fatalf("weft sync %q ended with %v:\n%s", flags, err, out)
	}
	d.T.Log(out)
	return out.String()
}

// tables returns the lines of SHOW CREATE TABLE for all tables but weft's.
func (d *mysqlDatabase) tables() (lines []string) {
	for _, table := range d.Rows(`SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE' AND table_name NOT LIKE '\_weft%' ORDER BY 1`) {
		lines = append(lines, strings.Split(strings.ReplaceAll(d.Rows("SHOW CREATE TABLE `" + table + "`")[0], d.Name, "db"), "\n")...)
	}
	return lines
}

// client runs a program of the server's makers on the database.
func (d *mysqlDatabase) client(program string, input []byte, args ...string) string {
	d.T.Helper()
	host, port, _ := net.SplitHostPort(d.Address)
	cmd := exec.CommandContext(d.T.Context(), program, slices.Concat([]string{"--no-defaults", "-h", host, "-P", port, "-u", cluster.DatabaseUser}, args, []string{d.Name})...)
	var complaints bytes.Buffer
	cmd.Env, cmd.Stdin, cmd.Stderr = []string{"MYSQL_PWD=" + cluster.DatabasePassword}, bytes.NewReader(input), &complaints
	out, err := cmd.Output()
	if err != nil {
		d.T.Fatalf("%s: %v\n%s", program, err, &complaints)
	}
	return string(out)
}

// dump returns the lines of the server's own dump of the schema, without the name of the database.
func (d *mysqlDatabase) dump() []string {
	program, args := "mariadb-dump", []string{"-d", "-R", "-E", "--skip-comments", "--force"}
	if !d.isMariaDB {
		program, args = dbrig.Must(cluster.MySQLDump(d.T.Context()))(d.T), append(args, "--set-gtid-purged=OFF")
	}
	for _, table := range d.Rows(`SHOW TABLES LIKE '\_weft%'`) {
		args = append(args, "--ignore-table="+d.Name+"."+table)
	}
	return strings.Split(strings.ReplaceAll(d.client(program, nil, args...), d.Name, "db"), "\n")
}

func (d *mysqlDatabase) jobTo(target *mysqlDatabase, with []string) (schemacopy.Options, []job.Table) {
	o, list := schemaJob(d.Database, target.Database, nil, dbrig.Settings{"createWith": append(with, "schema"), "username": cmp.Or(target.User, cluster.DatabaseUser)})
	o.Spec.Reader.Config = bytes.Replace(o.Spec.Reader.Config, []byte(`"username":"test"`), []byte(`"username":"`+cmp.Or(d.User, cluster.DatabaseUser)+`"`), 1)
	return o, list
}

// missing returns what the target lacks, as the dry run of a cut-over sees it.
func (d *mysqlDatabase) missing(target *mysqlDatabase, with ...string) []string {
	o, list := d.jobTo(target, with)
	return missingLines(dbrig.Must(schemacopy.NewListings(o, list).Missing(d.T.Context()))(d.T))
}

// finish adds what waits for the cut-over.
func (d *mysqlDatabase) finish(target *mysqlDatabase, with ...string) {
	d.T.Helper()
	o, list := d.jobTo(target, with)
	for _, difference := range dbrig.Must(schemacopy.NewListings(o, list).Differences(d.T.Context(), nil))(d.T) {
		if difference.Table != "" && difference.Way != schemacopy.Translated {
			d.T.Errorf("the cut-over would refuse %+v", difference)
		}
	}
	if failed := dbrig.Must(schemacopy.Finish(d.T.Context(), o, list))(d.T); failed != nil {
		d.T.Errorf("the target still lacks:\n%s", strings.Join(missingLines(failed), "\n"))
	}
}

func (d *mysqlDatabase) wantSameDump(target *mysqlDatabase) {
	d.T.Helper()
	dbrig.Same(d.T, "the dump", d.dump(), target.dump())
}

var changesSchema = regexp.MustCompile("(?i)^(use `\\w+`; )?(ALTER|CREATE|DROP|RENAME|GRANT) ")

// wantNoStatements checks that one more sync changes neither a row nor an object.
func (d *mysqlDatabase) wantNoStatements(target *mysqlDatabase, flags ...string) {
	d.T.Helper()
	end := strings.Split(target.Rows(target.either("SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"))[0], "|")
	if out := d.syncTo(target, flags...); !strings.Contains(out, dbrig.NoChanges) {
		d.T.Errorf("one more sync changes rows:\n%s", out)
	}
	for _, event := range target.Rows("SHOW BINLOG EVENTS IN '" + end[0] + "' FROM " + end[1]) {
		if statement := strings.SplitN(event, "|", 6)[5]; changesSchema.MatchString(statement) && !strings.Contains(statement, "_weft") {
			d.T.Errorf("one more sync runs %s", statement)
		}
	}
}
