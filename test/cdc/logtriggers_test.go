package cdc

import (
	"bytes"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// withNotes creates a schema in which a trigger stamps each note and audits it. A rule or an event also writes to the audit.
func withNotes(d *dbrig.Database) *dbrig.Database {
	if d.Plugin == "mysql" {
		return d.Exec("CREATE TABLE note (id int PRIMARY KEY, stamp char(36))", "CREATE TABLE audit (id int AUTO_INCREMENT PRIMARY KEY, note int)",
			"CREATE TRIGGER stamp BEFORE INSERT ON note FOR EACH ROW BEGIN SET NEW.stamp = UUID(); INSERT INTO audit (note) VALUES (NEW.id); END",
			"CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM audit")
	}
	return d.Exec("CREATE TABLE note (id int PRIMARY KEY, stamp text)", "CREATE TABLE audit (id serial PRIMARY KEY, note int)",
		"CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.stamp = random(); INSERT INTO audit (note) VALUES (NEW.id); RETURN NEW; END'",
		"CREATE TRIGGER stamp BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION stamp()",
		"CREATE RULE tidy AS ON INSERT TO note DO ALSO INSERT INTO audit (note) VALUES (-NEW.id)")
}

var noteRows = []string{"SELECT * FROM note ORDER BY id", "SELECT * FROM audit ORDER BY id"}

// activeTriggers names the triggers, rules and events that act.
func activeTriggers(d *dbrig.Database) string {
	if d.Plugin == "mysql" {
		return "SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = DATABASE() UNION ALL " +
			"SELECT event_name FROM information_schema.events WHERE event_schema = DATABASE() AND status = 'ENABLED' ORDER BY 1"
	}
	return "SELECT tgname FROM pg_trigger WHERE NOT tgisinternal AND tgenabled <> 'D' UNION ALL " +
		"SELECT rulename FROM pg_rewrite WHERE ev_class = 'note'::regclass AND ev_enabled <> 'D' ORDER BY 1"
}

// resumeByHand runs what the manual's query for the system prints.
func resumeByHand(d *dbrig.Database) {
	d.T.Helper()
	page := string(dbrig.Must(os.ReadFile("../../docs/guide/11-migrate-a-database.md"))(d.T))
	_, query, _ := strings.Cut(page, map[string]string{"mysql": "-- MySQL, MariaDB: resume.sql\n", "postgresql": "-- PostgreSQL: resume.sql\n"}[d.Plugin])
	query, _, _ = strings.Cut(query, ";\n```")
	script := strings.Join(d.Rows(query), "")
	dbrig.Must(d.Connections().Exec(strings.ReplaceAll(script, "\n;;\n", ";") + "DELETE FROM _weft_suspended"))(d.T)
}

func eachRestoredSchema(t *testing.T, test func(t *testing.T, source, target *dbrig.Database)) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			target := withNotes(dbrig.Systems[name](t).AsOwner())
			if target.Plugin == "postgresql" {
				target.Exec("ALTER TABLE note OWNER TO "+target.User, "ALTER TABLE audit OWNER TO "+target.User)
			}
			test(t, withNotes(newSource(t)).Exec("INSERT INTO note (id) VALUES (1)"), target)
		})
	}
}

func TestRestoredTriggersDoNotFireTwice(t *testing.T) {
	eachRestoredSchema(t, func(t *testing.T, source, target *dbrig.Database) {
		source.SyncSays(target, 0, "suspends what the source has too", dbrig.ByLog("--dry-run")...)
		target.Expect(activeTriggers(target), "stamp", "tidy")
		source.SyncSays(target, 0, "weft cutover", dbrig.ByLog()...)
		source.Exec("INSERT INTO note (id) VALUES (2), (3)").Streams(target, "trigger note.stamp")
		source.Equals(target, noteRows...)
		target.Expect(activeTriggers(target))

		f := follow(source, target, "--on-gap", "fail")
		f.awaitStates("audit=streaming note=streaming")
		f.AwaitMessage(t, "suspended in the target") // the stream starts before the master looks for triggers
		if ran := f.stop(); !strings.Contains(ran.Stdout+ran.Stderr, "weft cutover") {
			t.Errorf("the follower does not name the suspended triggers:\n%s%s", ran.Stdout, ran.Stderr)
		}

		resumeByHand(target)
		target.Expect(activeTriggers(target), "stamp", "tidy")
		source.Exec("INSERT INTO note (id) VALUES (4)").SyncSays(target, 0, "suspending in the target", dbrig.ByLog()...)
		source.Equals(target, noteRows...)
	})
}

func TestTriggerThatOnlyTheTargetHasFires(t *testing.T) {
	dbrig.EachServer(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE note (id int PRIMARY KEY)", "INSERT INTO note VALUES (1)")
		if withNotes(target).Plugin == "postgresql" {
			target.Exec("DROP RULE tidy ON note")
		}
		source.SyncSays(target, 0, "trigger stamp may change the values")
		target.Expect("SELECT note FROM audit", "1")
		if target.Plugin == "mysql" {
			target.Expect(activeTriggers(target), "stamp", "tidy")
		}
	})
}

func TestRefusedSyncLeavesTriggersOn(t *testing.T) {
	eachRestoredSchema(t, func(t *testing.T, source, target *dbrig.Database) {
		source.SyncSays(target.Exec("INSERT INTO note (id) VALUES (7)"), 1, "--take-over")
		target.Expect(activeTriggers(target), "stamp", "tidy")
	})
}

func TestCopyLeavesRestoredTriggersOn(t *testing.T) {
	eachRestoredSchema(t, func(t *testing.T, source, target *dbrig.Database) {
		source.CopySays(target, 0, "until the copy ends")
		source.Equals(target, noteRows...)
		target.Expect(activeTriggers(target), "stamp", "tidy")

		source.CopySays(target, 3, "until the copy ends", "--append") // each row is a duplicate
		target.Expect(activeTriggers(target), "stamp", "tidy")
		target.Expect("SELECT count(*) FROM _weft_suspended", "0")
	})
}

func TestCopyResumesTheTriggersOfAKilledCopy(t *testing.T) {
	source, target := withNotes(dbrig.NewPostgres(t)).Exec("INSERT INTO note VALUES (1)"), withNotes(dbrig.NewPostgres(t))
	target.Exec("CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(57); RETURN NEW; END'",
		"CREATE TRIGGER hold BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION hold()")
	holder := dbrig.Must(target.Connections().Begin())(t)
	dbrig.Must(holder.Exec("SELECT pg_advisory_xact_lock(57)"))(t)
	killed := dbrig.NewUser(t, nil).Start("copy", source.URL(), target.URL(), "-t", "note")
	target.AwaitTrue("EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND objid = 57 AND NOT granted)")
	killed.Signal(t, syscall.SIGKILL)
	killed.Wait(t)
	if err := holder.Rollback(); err != nil {
		t.Fatal(err)
	}
	target.Expect(activeTriggers(target), "hold")
	source.CopyTo(target, 0)
	source.Equals(target, noteRows...)
	target.Expect(activeTriggers(target), "hold", "stamp", "tidy")
}

func TestKilledSyncLosesNoTrigger(t *testing.T) {
	for _, step := range []string{"DROP TRIGGER", " DISABLE", "INSERT INTO `_weft_checkpoint`"} {
		source, target := withNotes(dbrig.NewMariaDB(t)).Exec("INSERT INTO note (id) VALUES (1)"), withNotes(dbrig.NewMariaDB(t))
		resume := source.KillSync(target, func(request []byte) bool { return bytes.Contains(request, []byte(step)) })
		if resume == nil {
			t.Fatalf("the sync has not sent %s", step)
		}
		if out, err := resume(); err != nil {
			t.Fatalf("after a kill at %s: %v\n%s", step, err, out)
		}
		source.Equals(target, noteRows...)
		target.Expect(activeTriggers(target))
		resumeByHand(target)
		target.Expect(activeTriggers(target), "stamp", "tidy")
	}
}

func TestTriggerOfAnotherOwnerIsRefused(t *testing.T) {
	source, target := withNotes(dbrig.NewPostgres(t)).Exec("INSERT INTO note VALUES (1)"), withNotes(dbrig.NewPostgres(t).AsOwner())
	target.Exec("GRANT ALL ON note, audit, audit_id_seq TO "+target.User, "DROP RULE tidy ON note")
	const advice = `ALTER TABLE "public"."note" DISABLE TRIGGER "stamp"`
	source.SyncSays(target, 6, `ALTER TABLE "public"."note" OWNER TO`, "-t", "note")
	source.CopySays(target, 6, "DISABLE TRIGGER", "-t", "note")
	target.Expect("SELECT count(*) FROM note", "0")
	source.CopyTo(target.Exec(advice), 0)
	source.Equals(target, noteRows...)
}

func TestTriggerThatMySQLHidesIsFound(t *testing.T) {
	source, target := withNotes(dbrig.NewMariaDB(t)).Exec("INSERT INTO note (id) VALUES (1)"), withNotes(dbrig.NewMariaDB(t))
	for d, privileges := range map[*dbrig.Database]string{source: "SELECT", target: "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, CREATE TEMPORARY TABLES"} {
		d.User = "user_" + d.Name
		d.Exec("CREATE USER "+d.User+" IDENTIFIED BY 'test'", "GRANT "+privileges+" ON "+d.Name+".* TO "+d.User)
	}
	source.SyncSays(target, 6, "TRIGGER privilege")
	target.Exec("GRANT TRIGGER ON " + target.Name + ".* TO " + target.User)
	source.SyncSays(target, 6, "SET USER privilege") // it could drop the trigger, but not create it for its definer
	target.Expect(activeTriggers(target), "stamp", "tidy")
	source.SyncSays(target.Exec("GRANT SET USER ON *.* TO "+target.User), 0, "trigger note.stamp")
	source.Equals(target, noteRows...)
}
