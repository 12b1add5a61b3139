//go:build long

package targets

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// patient is a schema, a database or a folder in which weft doctor plays.
type patient struct {
	t    *testing.T
	site *site
	*place
}

func newPatient(t *testing.T, name string) patient {
	s := onOneMachine(t)
	return patient{t, s, targetNamed(name).open(t, s)(newName())}
}

func (p patient) start(flags ...string) *rig.Running {
	env := append([]string{"WEFT_TARGET_PASSWORD=test"}, p.env...)
	return p.site.Start(p.t, rig.Call{Args: slices.Concat([]string{"doctor", "--target=" + p.parentURL()}, p.flags, flags), Env: env, Concurrent: true})
}

// objects returns the names of all that is beside the place. Other tests may share the server.
func (p patient) objects() []string {
	names := dbrig.Must(p.list())(p.t)
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(strings.ToLower(name), "weft") })
	slices.Sort(names)
	return names
}

func (p patient) wantObjects(want []string) {
	p.t.Helper()
	if diff := cmp.Diff(strings.Join(want, "\n"), strings.Join(p.objects(), "\n")); diff != "" {
		p.t.Errorf("the doctor has left other objects (-before +after):\n%s", diff)
	}
}

// checkDoctor demands that each step passes, unless the target lacks its mode, or the ledger for a second machine.
func checkDoctor(t *testing.T, name string) {
	p, target := newPatient(t, name), targetNamed(name)
	before := p.objects()
	got := p.start("--output=json").Wait(t)
	got.Want(t, 0)
	var result struct {
		Report string
		Steps  []struct{ Name, Outcome string }
	}
	must(t, json.Unmarshal([]byte(got.Stdout), &result))
	needs := map[string]*mode{"upsert": upsert, "replace": replace, "linked tables": replace, "sync": syncing, "schema change": replace}
	hasLedger := name != "ftp" && name != "sftp"
	for _, step := range result.Steps {
		want := "ok"
		needsLedger := slices.Contains([]string{"repeated run id", "retry", "overlap"}, step.Name)
		if m := needs[step.Name]; m != nil && !target.takes(m) || needsLedger && !hasLedger {
			want = "skipped"
		}
		if step.Outcome != want {
			t.Errorf("step %s is %s, want %s:\n%s", step.Name, step.Outcome, want, got.Stdout)
		}
	}
	if len(result.Steps) < 13 || strings.Contains(result.Report, "127.0.0.1") || strings.Contains(result.Report, "weft_doctor") {
		t.Errorf("%d steps, with this report:\n%s", len(result.Steps), result.Report)
	}
	t.Log(result.Report)
	p.wantObjects(before)
}

// TestDoctor plays each format and each plugin. simulated_test.go does that for the simulated databases.
func TestDoctor(t *testing.T) {
	for _, name := range []string{"sqlite", "mariadb", "postgresql", "csv", "jsonl", "parquet", "orc", "avro", "s3", "ftp", "sftp",
		"hdfs", "hive", "iceberg", "paimon", "hbase", "clickhouse", "mongodb-keys", "elasticsearch-keys", "kafka"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkDoctor(t, name)
		})
	}
}

func TestDoctorRemovesItsTablesAfterCtrlC(t *testing.T) {
	for _, name := range []string{"postgresql", "csv"} {
		t.Run(name, func(t *testing.T) {
			p := newPatient(t, name)
			weft := p.start()
			weft.Until(t, rig.Timeout, "a slow copy", func(context.Context) error {
				if !slices.ContainsFunc(p.objects(), func(name string) bool { return strings.Contains(name, "_overlap") }) {
					return errors.New("it has not begun")
				}
				return nil
			})
			weft.Signal(t, syscall.SIGINT)
			weft.Wait(t).Want(t, 130, "OK    copy", "OK    removal")
			p.wantObjects(nil)
		})
	}
}

func TestDoctorSparesWhatItHasNotMade(t *testing.T) {
	d, user := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint)", "INSERT INTO t VALUES (1)"), dbrig.NewUser(t, nil)
	user.Says(2, "it names one table", "doctor", "--target="+d.URL()+"/t")
	file := rig.File(t, "t.csv", "id\n1\n")
	user.Says(2, "it names one table or file", "doctor", "--target="+file)
	dbrig.Same(t, "the table and the file", []string{"1", "id\n1\n"}, append(d.Rows("TABLE t"), string(dbrig.Must(os.ReadFile(file))(t))))
}

// A trigger damages what weft writes, as a setting of a server might.
func TestDoctorFindsAChangedValue(t *testing.T) {
	d := dbrig.NewPostgres(t).Exec(
		"CREATE FUNCTION trim_note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.note = trim(NEW.note); RETURN NEW; END'",
		`CREATE FUNCTION add_trigger() RETURNS event_trigger LANGUAGE plpgsql AS $$ DECLARE name text; BEGIN
			FOR name IN SELECT object_identity FROM pg_event_trigger_ddl_commands() WHERE object_type = 'table' AND object_identity LIKE '%main' LOOP
				EXECUTE 'CREATE TRIGGER trims BEFORE INSERT ON ' || name || ' FOR EACH ROW EXECUTE FUNCTION trim_note()';
			END LOOP; END $$`,
		"CREATE EVENT TRIGGER adds ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION add_trigger()")
	out := dbrig.NewUser(t, nil).Says(1, "FAIL  copy", "doctor", "--target="+d.URL())
	_, report, _ := strings.Cut(out, "bug report:")
	if !strings.Contains(report, "failed: copy (") || !strings.Contains(report, "note") || strings.Contains(report, d.Name) || strings.Contains(report, "weft_doctor") {
		t.Errorf("the report must name the step and the column, and nothing of the user:\n%s", out)
	}
	dbrig.Same(t, "the tables", []string{"0"}, d.Rows("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
}
