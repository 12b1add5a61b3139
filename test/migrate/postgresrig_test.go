//go:build long

package migrate

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// postgresDatabase is a database with its server, which has the roles app and reader.
type postgresDatabase struct {
	*dbrig.Database
	server *cluster.Postgres
}

func newPostgres(t *testing.T, release string) *postgresDatabase {
	server := dbrig.Shared.LoggedPostgres
	if release == "18" {
		server = dbrig.Shared.NewestPostgres
	}
	d := &postgresDatabase{server: server(t)}
	d.Database = dbrig.PostgresOn(t, d.server)
	if len(d.Rows("SELECT 1 FROM pg_roles WHERE rolname = 'app'")) == 0 {
		d.Exec("CREATE ROLE app; CREATE ROLE reader")
	}
	return d
}

// eachPostgres runs a test within PostgreSQL 15, within 18, and from 15 to 18.
func eachPostgres(t *testing.T, test func(t *testing.T, source, target *postgresDatabase)) {
	for _, pair := range [][2]string{{"15", "15"}, {"18", "18"}, {"15", "18"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) { test(t, newPostgres(t, pair[0]), newPostgres(t, pair[1])) })
	}
}

// wholeDatabase are the flags that copy all schemas with their objects, owners and privileges.
var wholeDatabase = []string{"--schema", "*", "--with", "schema,grants"}

// syncTo syncs the whole database, and returns what weft has printed.
func (d *postgresDatabase) syncTo(target *postgresDatabase, flags ...string) string {
	d.T.Helper()
	cmd, out := d.SyncCommand(target.Database, slices.Concat(wholeDatabase, flags)...)
	if err := cmd.Run(); err != nil {
		d.T.Fatalf("weft sync %q ended with %v:\n%s", flags, err, out)
	}
	return out.String()
}

func (d *postgresDatabase) jobTo(target *postgresDatabase) (schemacopy.Options, []job.Table) {
	return schemaJob(d.Database, target.Database, dbrig.Settings{"schema": "*"}, dbrig.Settings{"schema": "{schema}", "createWith": []string{"schema", "grants"}})
}

// obstacles returns what the target lacks, beside that which must wait for the cut-over.
func (d *postgresDatabase) obstacles(target *postgresDatabase) []string {
	d.T.Helper()
	o, list := d.jobTo(target)
	missing := dbrig.Must(schemacopy.NewListings(o, list).Missing(d.T.Context()))(d.T)
	return missingLines(slices.DeleteFunc(missing, func(m schemacopy.Missing) bool { return m.Reason == "it waits for the cut-over" }))
}

// finish does the part of a cut-over that concerns the schema, and checks that both dumps are then equal.
func (d *postgresDatabase) finish(target *postgresDatabase) {
	t := d.T
	t.Helper()
	if lines := d.obstacles(target); lines != nil {
		t.Errorf("before the cut-over the target lacks:\n%s", strings.Join(lines, "\n"))
	}
	o, list := d.jobTo(target)
	if differences := dbrig.Must(schemacopy.NewListings(o, list).Differences(t.Context(), nil))(t); differences != nil {
		t.Errorf("the cut-over would refuse %+v", differences)
	}
	if failed := dbrig.Must(schemacopy.Finish(t.Context(), o, list))(t); failed != nil {
		t.Errorf("after the cut-over the target lacks:\n%s", strings.Join(missingLines(failed), "\n"))
	}
	d.wantSameDump(target)
}

// client runs psql or pg_dump of a server's release on the database.
func (d *postgresDatabase) client(of *cluster.Postgres, program, input string, args ...string) string {
	d.T.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(d.T.Context(), of.Program(program), append(args, "-d", "postgresql://test@"+d.Address+"/"+d.Name)...)
	cmd.Env, cmd.Stdin, cmd.Stderr = append(os.Environ(), "PGPASSWORD=test"), strings.NewReader(input), &stderr
	out, err := cmd.Output()
	if err != nil {
		d.T.Fatalf("%s: %v\n%s", program, err, &stderr)
	}
	return string(out)
}

// script runs each statement in a transaction of its own.
func (d *postgresDatabase) script(text string) {
	d.T.Helper()
	d.client(d.server, "psql", text, "-X", "-q", "-v", "ON_ERROR_STOP=1")
}

func (d *postgresDatabase) load(file string) {
	d.T.Helper()
	d.script(string(dbrig.Must(os.ReadFile(file))(d.T)))
}

func (d *postgresDatabase) dump(of *cluster.Postgres) []string {
	d.T.Helper()
	dump := d.client(of, "pg_dump", "", "-s", "--no-publications", "-T", "*._weft_*")
	if of != d.server {
		dump = dbrig.WithoutVersionOption(dump)
	}
	return slices.DeleteFunc(strings.Split(dump, "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "--") || strings.HasPrefix(line, `\restrict`) || strings.HasPrefix(line, `\unrestrict`)
	})
}

var (
	notNullName = regexp.MustCompile(`CONSTRAINT ("[^"]+"|\w+) NOT NULL`)
	listCasts   = strings.NewReplacer("::text[]", "", "::text", "", "(", "", ")", "")
)

// wantSameDump compares a newer release with what a restore makes of the source's dump, because it prints views in
// another way. The list of an IN may then have its casts in other places.
func (d *postgresDatabase) wantSameDump(target *postgresDatabase) {
	d.T.Helper()
	want, got := d.dump(target.server), target.dump(target.server)
	if d.server != target.server {
		restored := &postgresDatabase{dbrig.PostgresOn(d.T, target.server), target.server}
		restored.script(strings.Join(want, "\n"))
		want = restored.dump(target.server)
		for _, lines := range [][]string{want, got} {
			for i, line := range lines {
				if strings.Contains(line, "::character varying") && strings.Contains(line, "ARRAY[") {
					line = listCasts.Replace(line)
				}
				lines[i] = notNullName.ReplaceAllString(line, "NOT NULL") // only the newer release has these names
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		d.T.Errorf("pg_dump -s (-source +target):\n%s", diff)
	}
}

// wantSameRows compares the rows of all tables as texts.
func (d *postgresDatabase) wantSameRows(target *postgresDatabase) {
	d.T.Helper()
	queries := d.Rows(`SELECT format('SELECT %L, to_jsonb(t)::text FROM %1$s t', oid::regclass) FROM pg_class WHERE relkind = 'r' AND oid >= 16384`)
	d.Equals(target.Database, strings.Join(queries, " UNION ALL ")+" ORDER BY 1, 2")
}

// watchLog returns a function that fails the test if the server has logged an error since this call.
func (d *postgresDatabase) watchLog() (wantNoErrors func()) {
	before := len(dbrig.Must(d.server.Log())(d.T))
	return func() {
		d.T.Helper()
		if text := dbrig.Must(d.server.Log())(d.T)[before:]; strings.Contains(text, "ERROR:") {
			d.T.Errorf("the server has logged errors:\n%s", text)
		}
	}
}

func wantTexts(t *testing.T, out string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("%q is not in:\n%s", text, out)
		}
	}
}
