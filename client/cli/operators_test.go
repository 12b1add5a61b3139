package cli

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// dailyJob is an incremental job on the table src, which gets rows for one day after the other.
type dailyJob struct {
	localJobs
	name, reader, writer string
	// remote returns the ids in a target on a server; it may be nil.
	remote func() []string
}

func newDailyJob(t *testing.T, reader, writer string) *dailyJob {
	j := &dailyJob{localJobs: localJobs{t, t.TempDir()}, name: "orders", reader: reader, writer: writer}
	j.exec(`PRAGMA journal_mode = WAL; CREATE TABLE src (id INTEGER PRIMARY KEY, dt TEXT);
		CREATE TABLE dst (id INT, dt TEXT); CREATE TABLE keyed (id INT PRIMARY KEY, dt TEXT)`)
	return j
}

func dayOf(n int) string { return fmt.Sprintf("2026-03-%02d", n) }

func (j *dailyJob) insert(day, rows int) {
	j.exec(strings.Repeat("INSERT INTO src (dt) VALUES ('"+dayOf(day)+"');", rows))
}

// command writes the job file, and returns the arguments of a command for a day.
func (j *dailyJob) command(verb string, day int, more ...string) []string {
	file := filepath.Join(j.dir, j.name+".json")
	write(j.t, file, `{"weft": 1, "job": {"setting": {"speed": {"record": ${rate:-0}}, "unitBytes": 1},
		"content": [{"reader": `+sqliteSide(`"table": "src", "increColumn": "id"`+j.reader)+`, "writer": `+j.writer+`}]}}`)
	return slices.Concat(strings.Fields(verb), []string{file, "--state-dir", j.dir + "/.weft", "-p", "dir=" + j.dir, "-p", "d=" + dayOf(day)}, more)
}

func (j *dailyJob) runDay(day int, more ...string) ran {
	j.t.Helper()
	return weft(j.t, nil, j.command("run", day, more...)...)
}

func (j *dailyJob) ids(query string) []string {
	db, err := sql.Open("sqlite", filepath.Join(j.dir, "db"))
	if err != nil {
		j.t.Fatal(err)
	}
	defer db.Close()
	var list sql.NullString
	if err := db.QueryRow("SELECT group_concat(id, ' ') FROM (" + query + ")").Scan(&list); err != nil {
		j.t.Fatal(err)
	}
	return strings.Fields(list.String)
}

// loaded returns the ids in all targets, sorted.
func (j *dailyJob) loaded() []string {
	ids := j.ids("SELECT id FROM dst UNION ALL SELECT id FROM keyed")
	if j.remote != nil {
		ids = append(ids, j.remote()...)
	}
	for _, pattern := range []string{"/out/part-*", "/out/dt=*/part-*", "/out/t/dt=*/part-*"} {
		files, err := filepath.Glob(j.dir + pattern)
		if err != nil {
			j.t.Fatal(err)
		}
		for _, file := range files {
			for line := range strings.FieldsSeq(readText(j.t, file)) {
				ids = append(ids, strings.Split(line, ",")[0])
			}
		}
	}
	slices.Sort(ids)
	return ids
}

func (j *dailyJob) wantLoaded(ids string) {
	j.t.Helper()
	if got := strings.Join(j.loaded(), " "); got != ids {
		j.t.Fatalf("the target has %q, want %q", got, ids)
	}
}

// follow runs the command of a hint that begins with verb.
func (j *dailyJob) follow(r ran, verb string) {
	j.t.Helper()
	command := regexp.MustCompile(`weft (` + verb + ` .*? --state-dir \S+)`).FindStringSubmatch(r.stderr)
	if command == nil {
		j.t.Fatalf("no hint says weft %s:\n%s", verb, r.stderr)
	}
	weft(j.t, nil, strings.Fields(command[1])...).want(j.t, 0)
}

func toFolder(path, mode string) string {
	return side("hdfs", `"path": "file://${dir}/`+path+`", "fieldDelimiter": ",", "writeMode": "`+mode+`"`)
}

func toTable(settings string) string { return sqliteSide(`"table": "dst"` + settings) }

const (
	byDay     = `, "where": "dt = '${d}'"`
	deleteDay = `, "preSql": "DELETE FROM dst WHERE dt = '${d}'"`
)

// operator does to one job what operators do, at random. After each command that succeeds, the target has
// each selected row once. A refused command changes nothing.
type operator struct {
	*dailyJob
	r              *rand.Rand
	today, runs    int
	lastRun        map[int]string // by day
	owed           map[string]bool
	log            []string
	all, succeeded int
}

// jobKind is a writer, in several spellings. needsWindow says that its reader must select one day.
type jobKind struct {
	writers     []string
	needsWindow bool
}

var localKinds = []jobKind{
	{writers: []string{toFolder("out/dt=${d}", "overwrite")}},
	{writers: []string{toTable(deleteDay)}, needsWindow: true},
	{writers: []string{toFolder("out/dt=${d}", "append"), toFolder("out/dt=${d}", "nonConflict")}},
	{writers: []string{toTable("")}},
	{writers: []string{toFolder("out", "append")}},
	{writers: []string{sqliteSide(`"table": "keyed", "writeMode": "update"`), sqliteSide(`"table": "keyed", "writeMode": "replace"`)}},
}

func newOperator(t *testing.T, seed uint64, kinds []jobKind) *operator {
	r := rand.New(rand.NewPCG(seed, 1))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	kind := kinds[seed%uint64(len(kinds))]
	window := pick(byDay, `, "where": "dt LIKE '${d}%'"`, `, "where": "dt >= '${d}' AND dt <= '${d} 23:59:59'"`)
	if !kind.needsWindow {
		window = pick("", window)
	}
	j := newDailyJob(t, window+pick("", "", `, "useMaxFunc": true`), pick(kind.writers...))
	return &operator{dailyJob: j, r: r, lastRun: map[int]string{}, owed: map[string]bool{}, log: []string{j.reader, j.writer}}
}

func (o *operator) step() {
	day := 1 + o.r.IntN(max(o.today, 1))
	switch action := o.r.IntN(10); {
	case action < 3 || o.today == 0:
		o.today++
		o.insert(o.today, o.r.IntN(4))
		if o.r.IntN(4) > 0 { // or the day is missed
			o.load(o.today)
		}
	case action == 3:
		o.insert(day, 1) // a late row
		o.load(day)
	case action == 4 && o.lastRun[day] != "":
		o.runs++
		o.check(day, o.loaded(), true, o.try(day, "--run-id", o.lastRun[day], "--again", fmt.Sprint(o.runs)))
	case action == 5:
		from := o.r.IntN(6)
		until := from + 1 + o.r.IntN(4)
		before := o.loaded()
		if r := o.try(day, "--from", fmt.Sprint(from), "--until", fmt.Sprint(until)); r.code == 0 {
			owed := fmt.Sprintf("id > %d AND id <= %d", from, until)
			if o.holdsBack() { // unless the range ends at the newest row
				owed += fmt.Sprintf(" AND (id < (SELECT max(id) FROM src) OR id = %d)", until)
			}
			o.owe(day, owed)
			o.verify()
		} else {
			o.check(day, before, false, r)
		}
	case action == 6:
		o.name = "orders" + fmt.Sprint(o.r.IntN(2)) // renamed, or copied
		o.load(o.today)
		o.name = "orders"
	case action == 7:
		o.loadInParallel(day, 1+o.r.IntN(o.today))
	case action == 8:
		o.killAndGoOn(day)
	default:
		o.load(day)
	}
}

func (o *operator) try(day int, more ...string) ran {
	r := o.runDay(day, more...)
	o.log = append(o.log, fmt.Sprintf("%s day %d %v with the rows %v: exit code %d %s", o.name, day, more, o.ids("SELECT id || ':' || substr(dt, 9) AS id FROM src"), r.code,
		regexp.MustCompile(`(?m)^(range|error).*`).FindString(r.stdout+r.stderr)))
	return r
}

func (o *operator) newID() string {
	o.runs++
	return fmt.Sprint("r", o.runs)
}

func (o *operator) load(day int) {
	id, before := o.newID(), o.loaded()
	r := o.try(day, "--run-id", id)
	if r.code == 0 && o.name == "orders" {
		o.lastRun[day] = id
	}
	o.check(day, before, true, r)
}

// check judges a command for a day. A run that is no back-fill owes all rows of its day.
func (o *operator) check(day int, before []string, owesDay bool, r ran) {
	o.all++
	switch {
	case r.code == 0 && owesDay:
		o.succeeded++
		o.oweDay(day, strings.Contains(r.stdout, " stays"))
		o.verify()
	case !regexp.MustCompile(strings.Join([]string{errcode.Position, errcode.Exists, errcode.Unfinished, errcode.Checkpoint}, "|")).MatchString(r.stderr):
		o.fail("exit code %d: %s", r.code, r.stderr)
	case !slices.Equal(o.loaded(), before):
		o.fail("a refused run has changed the target from %v to %v", before, o.loaded())
	}
}

// oweDay notes the rows that a run for a day must have moved. Without a condition, a repeated day leaves the
// new rows to the next run. useMaxFunc then also leaves the newest row.
func (o *operator) oweDay(day int, positionStays bool) {
	switch hasWindow := strings.Contains(o.reader, "where"); {
	case !hasWindow && positionStays:
	case o.holdsBack():
		o.owe(day, "id < (SELECT max(id) FROM src)")
	default:
		o.owe(day, "1")
	}
}

func (o *operator) holdsBack() bool {
	return strings.Contains(o.reader, "useMaxFunc") && !strings.Contains(o.reader, "where")
}

func (o *operator) owe(day int, condition string) {
	if strings.Contains(o.reader, "where") {
		condition += " AND dt = '" + dayOf(day) + "'"
	}
	for _, id := range o.ids("SELECT id FROM src WHERE " + condition) {
		o.owed[id] = true
	}
}

func (o *operator) verify() {
	got := o.loaded()
	if len(slices.Compact(slices.Clone(got))) != len(got) {
		o.fail("rows are doubled: %v", got)
	}
	for id := range o.owed {
		if !slices.Contains(got, id) {
			o.fail("row %s is missing: %v", id, got)
		}
	}
}

func (o *operator) fail(format string, args ...any) {
	o.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(o.log, "\n"))
}

// loadInParallel starts a process for each day. Any of them may be refused.
func (o *operator) loadInParallel(days ...int) {
	var waits []func() error
	var commands [][]string
	for _, day := range days {
		commands = append(commands, o.command("run", day))
	}
	for _, command := range commands {
		process := spawn(o.t, o.dir, command...)
		if err := process.Start(); err != nil {
			o.t.Fatal(err)
		}
		waits = append(waits, process.Wait)
	}
	var done []int
	for i, wait := range waits {
		err := wait()
		if o.log = append(o.log, fmt.Sprintf("day %d in parallel: %v", days[i], err)); err == nil {
			done = append(done, days[i])
		}
	}
	for _, day := range done {
		o.oweDay(day, true)
	}
	o.verify()
}

// killAndGoOn kills a run after its first unit. Then it resumes the run, perhaps after another try of the day.
func (o *operator) killAndGoOn(day int) {
	o.insert(day, 4)
	id := o.newID()
	process := spawn(o.t, o.dir, o.command("run", day, "--run-id", id, "-p", "rate=8")...)
	if err := process.Start(); err != nil {
		o.t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = process.Wait() // killed, refused or done
		close(ended)
	}()
	afterUnitsOrEnd(o.t, o.dir, id, ended)
	_ = process.Process.Kill() // it may have ended
	<-ended
	o.log = append(o.log, fmt.Sprintf("day %d: run %s was killed", day, id))
	retried := o.r.IntN(2) == 0 && o.try(day).code == 0
	if resumed := o.try(day, "--run-id", id); retried || resumed.code == 0 {
		o.oweDay(day, true)
	}
	o.verify()
}

// One job runs day after day, with re-runs, back-fills, renamed files, parallel runs and kills.
func TestRandomOperators(t *testing.T) {
	operate(t, func(t *testing.T, seed uint64) *operator { return newOperator(t, seed, localKinds) })
}

// operate lets the operator of each seed work for a while.
func operate(t *testing.T, operatorOf func(t *testing.T, seed uint64) *operator) {
	all, succeeded := 0, 0
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			o := operatorOf(t, seed)
			for range 14 {
				o.step()
			}
			all, succeeded = all+o.all, succeeded+o.succeeded
		})
	}
	t.Logf("%d of %d runs were accepted", succeeded, all)
	if all >= 50 && succeeded < all/2 {
		t.Error("want at least half")
	}
}

func TestYesterdayAgain(t *testing.T) {
	for name, c := range map[string]struct{ reader, writer, want string }{
		"a folder for each day":       {"", toFolder("out/dt=${d}", "overwrite"), "1 2 3"},
		"a folder and a condition":    {byDay, toFolder("out/dt=${d}", "overwrite"), "1 2 3 4"},
		"preSql with the condition":   {byDay, toTable(deleteDay), "1 2 3 4"},
		"preSql that counts the same": {"", toTable(deleteDay), "1 2 3"},
		"preSql on another table":     {byDay, toTable(`, "preSql": "DELETE FROM keyed WHERE dt = '${d}'"`), "1 2 3 4"},
		"preSql for old rows":         {"", toTable(`, "preSql": "DELETE FROM dst WHERE dt < date('${d}', '-9 days')"`), "1 2 3 4"},
		"one fixed folder":            {`, "reread": "nothing"`, toFolder("out", "overwrite"), "4"},
		"one fixed table, by day":     {byDay, toTable(`, "preSql": "DELETE FROM dst"`), "1 2 4"},
	} {
		t.Run(name, func(t *testing.T) {
			j := newDailyJob(t, c.reader, c.writer)
			j.insert(1, 2)
			j.runDay(1).want(t, 0, "range      id up to 2;")
			j.insert(2, 1)
			j.runDay(2).want(t, 0)
			j.insert(1, 1)
			j.runDay(1).want(t, 0)
			j.wantLoaded(c.want)
		})
	}
}

func TestHintsOfPositionsWork(t *testing.T) {
	const refused = errcode.ExitUsage
	begin := func(t *testing.T, reader, writer string) *dailyJob {
		j := newDailyJob(t, reader, writer)
		j.insert(1, 2)
		j.runDay(1, "--run-id", "first").want(t, 0)
		j.insert(2, 1)
		return j
	}
	t.Run("a renamed file continues, and can run an old day again", func(t *testing.T) {
		j := begin(t, "", toFolder("out/dt=${d}", "overwrite"))
		j.name = "orders_v2"
		j.follow(j.runDay(2).want(t, refused, "job orders has a position"), "position set")
		j.runDay(2).want(t, 0, " 1 read")
		j.runDay(1).want(t, 0, " 2 read", "again")
		j.wantLoaded("1 2 3")
	})
	t.Run("a copy continues, and the original runs once more", func(t *testing.T) {
		j := begin(t, "", toTable(""))
		j.name = "copy"
		j.follow(j.runDay(2).want(t, refused), "position set")
		j.runDay(2).want(t, 0, " 1 read")
		j.name = "orders"
		j.follow(j.runDay(2).want(t, refused, "job copy has a position"), "position set")
		j.runDay(2).want(t, 0, " 0 read")
		j.wantLoaded("1 2 3")
	})
	t.Run("an increment again, after its rows were deleted", func(t *testing.T) {
		j := begin(t, "", toTable(""))
		j.runDay(2).want(t, 0)
		j.exec("DELETE FROM dst WHERE id <= 2")
		j.runDay(1, "--run-id", "first", "--again", "1", "--accept-deleted").want(t, 0, " 2 read")
		j.wantLoaded("1 2 3")
	})
	t.Run("a renamed file begins again", func(t *testing.T) {
		j := begin(t, "", toTable(""))
		j.name = "orders_v2"
		j.exec("DELETE FROM dst")
		j.follow(j.runDay(2).want(t, refused), "position reset")
		j.runDay(2).want(t, 0)
		j.wantLoaded("1 2 3")
	})
	t.Run("a wider condition", func(t *testing.T) {
		j := begin(t, `, "where": "id = 2"`, toTable(""))
		j.reader = ""
		j.follow(j.runDay(2).want(t, refused), "position set")
		j.runDay(2).want(t, 0, " 1 read")
		j.runDay(2, "--until", "1").want(t, 0, " 1 read", "stays")
		j.runDay(2).want(t, 0, " 0 read")
		j.wantLoaded("1 2 3")
	})
	t.Run("the target of a named position has moved", func(t *testing.T) {
		j := begin(t, `, "positionName": "p"`, toTable(""))
		j.writer = toFolder("out", "append")
		j.follow(j.runDay(2).want(t, refused, "another \"positionName\""), "position set")
		j.runDay(2).want(t, 0)
		j.wantLoaded("1 2 3")
	})
	t.Run("a back-fill of rows that were moved", func(t *testing.T) {
		j := begin(t, "", toTable(""))
		j.runDay(1, "--from", "1").want(t, refused, "--accept-deleted")
		j.exec("DELETE FROM dst WHERE id = 2")
		j.runDay(1, "--from", "1", "--accept-deleted").want(t, 0, "id after 1 up to 2, as a back-fill")
		j.wantLoaded("1 2")
	})
	t.Run("a back-fill above a gap", func(t *testing.T) {
		j := begin(t, "", toTable(""))
		j.insert(2, 2)
		j.runDay(2, "--from", "3", "--until", "4").want(t, 0)
		j.runDay(2).want(t, refused, "--from 2 --until 3")
		j.runDay(2, "--from", "2", "--until", "3").want(t, 0)
		j.runDay(2).want(t, 0, " 1 read")
		j.wantLoaded("1 2 3 4 5")
	})
	t.Run("an unclear preSql", func(t *testing.T) {
		j := begin(t, "", toTable(deleteDay))
		j.exec("DELETE FROM dst WHERE id = 1")
		j.runDay(1).want(t, refused, `"reread": "window"`)
		j.reader = `, "reread": "window"`
		j.runDay(1).want(t, 0)
		j.wantLoaded("1 2 3")
	})
	t.Run("again after the rows were deleted", func(t *testing.T) {
		j := newDailyJob(t, byDay, toTable(""))
		j.insert(1, 1)
		j.insert(2, 1)
		whole := func(day int, more ...string) ran {
			command := j.command("run", day, append(more, "--run-id", dayOf(day))...)
			write(t, command[1], strings.Replace(readText(t, command[1]), `, "increColumn": "id"`, "", 1))
			return weft(t, nil, command...)
		}
		whole(1).want(t, 0)
		whole(2).want(t, 0)
		whole(2, "--again", "1").want(t, errcode.ExitFailed, "--accept-deleted")
		j.exec("DELETE FROM dst WHERE id = 2")
		whole(2, "--again", "1", "--accept-deleted").want(t, 0)
		j.wantLoaded("1 2")
	})
}

func TestPositionCommands(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/dt=${d}", "overwrite"))
	j.insert(1, 3)
	j.runDay(1, "--run-id", "monday").want(t, 0)
	weft(t, nil, "position", "list", "--state-dir", j.dir+"/.weft").want(t, 0, "orders", "monday", "dt=2026-03-01")
	weft(t, nil, j.command("position show", 2)...).want(t, 0, "continues after 3", "monday", "d=2026-03-01")
	weft(t, nil, j.command("position set", 2, "--at", "soon")...).want(t, errcode.ExitUsage, "--at")
	weft(t, nil, j.command("position set", 2, "--at", "2", "-o", "json")...).want(t, 0, `"location":"2"`, `"previous_location":"3"`)
	j.runDay(2, "-o", "json").want(t, 0, `"range":{"column":"id","from":"2","until":"3"`)
	weft(t, nil, j.command("position reset", 3)...).want(t, 0)
	j.runDay(3).want(t, 0, " 3 read")
}

// The position of weft 0.2.0 has no history. Its last run is known from the run folder, older ones are not.
func TestWindowsOfAnEarlierVersion(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/dt=${d}", "overwrite"))
	j.insert(1, 1)
	j.insert(2, 1)
	// That release has run the days 1 and 2 in the folder /DIR.
	stored := func(name string) string {
		return strings.ReplaceAll(readText(t, "testdata/ff744a1/"+name), "/DIR", j.dir)
	}
	var p checkpoint.Position
	if err := json.Unmarshal([]byte(stored("position.json")), &p); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"out/dt=2026-03-01/part-0": "1\n", "out/dt=2026-03-02/part-0": "2\n",
		".weft/jobs/orders/" + job.ID(p.Stream.SourceKey) + "/streams/" + p.Stream.ID + "/position.json": stored("position.json")}
	for _, name := range []string{"plan.json", "commit.json", "spec.json"} {
		files[".weft/runs/day2/"+name] = stored(name)
	}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(j.dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(j.dir, name), text)
	}
	j.runDay(1).want(t, errcode.ExitUsage, "--from VALUE --until VALUE --accept-deleted")
	j.runDay(2).want(t, 0, " 1 read")
	j.runDay(1, "--from", "0", "--until", "1", "--accept-deleted").want(t, 0)
	j.runDay(1).want(t, 0, " 1 read")
	j.wantLoaded("1 2")
}

func TestUseMaxFuncHoldsBackOnlyForALaterRun(t *testing.T) {
	for where, want := range map[string]string{"dt = '${d}'": "1 2", "dt LIKE '${d}%'": "1 2", "dt >= '${d}'": "1"} {
		j := newDailyJob(t, `, "useMaxFunc": true, "where": "`+where+`"`, toTable(""))
		j.insert(1, 2)
		j.runDay(1).want(t, 0)
		j.wantLoaded(want)
	}
}

// SQLite compares times as texts, so startLocation must be spelled like the column.
func TestStartLocationInTimesOfSQLite(t *testing.T) {
	for _, form := range []string{"2026-03-01T%s:00:00Z", "2026-03-01T%s:00:00", "2026-03-01 %s:00:00"} {
		l := newLocalJobs(t)
		l.exec(fmt.Sprintf("CREATE TABLE z (at DATETIME); INSERT INTO z VALUES ('"+form+"'), ('"+form+"'), ('"+form+"')", "09", "10", "11"))
		reader := sqliteSide(`"table": "z", "increColumn": "at", "startLocation": "2026-03-01 10:00:00"`)
		l.run(reader, side("null", "")).want(t, 0, " 1 read")
		l.run(reader, side("null", "")).want(t, 0, " 0 read")
	}
}

func TestBackFillHoldsBackTheNewestValue(t *testing.T) {
	j := newDailyJob(t, `, "useMaxFunc": true`, toTable(""))
	j.insert(1, 3)
	j.runDay(1, "--until", "9").want(t, 0)
	j.wantLoaded("1 2")
}

func TestWindowOfABackFillAboveAGap(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/dt=${d}", "overwrite"))
	j.insert(1, 4)
	j.runDay(1, "--from", "2", "--until", "3").want(t, 0)
	j.runDay(1).want(t, 0)
	j.wantLoaded("1 2 3 4")
}

// A number below a date may be an hour or a shard.
func TestFoldersOfHoursNeedAPositionName(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/${d}/${h}", "append"))
	j.insert(1, 2)
	j.runDay(1, "-p", "h=22").want(t, 0, " 2 read")
	j.runDay(1, "-p", "h=23").want(t, errcode.ExitUsage, `the same "positionName"`)
	j.reader = `, "positionName": "hours"`
	j.runDay(1, "-p", "h=22").want(t, 0, " 0 read")
	j.insert(1, 1)
	j.runDay(1, "-p", "h=23").want(t, 0, " 1 read")
}

// SQLite stores a time in another form than the sample of an unfinished run has.
func TestUnfinishedRunWhoseSampleIsNotFound(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE s (id INTEGER PRIMARY KEY, at DATETIME); INSERT INTO s VALUES (1, '2026-03-01 10:00:00'), (2, 'soon'); CREATE TABLE d (id INT, at DATETIME)")
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+sqliteSide(`"table": "s"`)+`, "writer": `+sqliteSide(`"table": "d"`)+`}]}}`)
	run := func() ran { return weft(t, nil, "run", file, "--state-dir", l.dir+"/state", "-p", "dir="+l.dir) }
	run().want(t, errcode.ExitErrorLimit)
	l.exec("UPDATE s SET at = '2026-03-01 11:00:00' WHERE id = 2")
	run().want(t, errcode.ExitFailed, errcode.Unfinished)
	l.exec("UPDATE d SET id = 9")
	run().want(t, errcode.ExitFailed, errcode.Unfinished)
	l.exec("DELETE FROM d")
	run().want(t, 0, " 2 written")
}
