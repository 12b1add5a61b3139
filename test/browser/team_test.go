//go:build long

package browser

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

const teamPassword = "the password of the team"

// team is a user who serves the job folder with TLS. Each role has an account of its name.
type team struct {
	*user
	cluster.TLSAddress
	schema string
	// deaths counts the notices of runs that have lost their process.
	deaths atomic.Int64
}

// newTeam has a table with 300 orders for each of the last 20 days.
func newTeam(t *testing.T, h *cluster.Hadoop, schema string) *team {
	m := &team{user: newUser(t, h), TLSAddress: cluster.NewTLSAddress(t), schema: schema}
	_, err := m.database(schema).ExecContext(t.Context(),
		"CREATE TABLE orders (id int PRIMARY KEY, day date) SELECT seq AS id, UTC_DATE() - INTERVAL seq % 20 DAY AS day FROM seq_1_to_6000")
	m.must(err)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if text, _ := io.ReadAll(r.Body); strings.Contains(string(text), "E7014") {
			m.deaths.Add(1)
		}
	}))
	t.Cleanup(receiver.Close)
	m.write(".weft/site.json", fmt.Sprintf(`{"connections": {"shop": %s}, "notices": {"on-call": {"format": "webhook", "url": %q}}}`, m.connection(schema), receiver.URL))
	for _, role := range []string{"viewer", "operator", "editor"} {
		add := exec.CommandContext(t.Context(), program.Path(t), "users", "add", role, "--role", role, "--folder", m.jobs)
		add.Stdin = strings.NewReader(teamPassword + "\n")
		add.Env = m.env
		m.must(add.Run())
	}
	return m
}

// addJob writes a job that appends the orders of yesterday to a table without a key, which would take a row twice.
func (m *team) addJob(name, source, setting string) {
	_, err := m.rig.DB.Admin().ExecContext(m.t.Context(), fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s.%s (id int, day date)", m.schema, name))
	m.must(err)
	m.write("jobs/"+name+".json", fmt.Sprintf(`{"weft": 1, "job": {"setting": {%s}, "content": [{
  "reader": {"connection": "shop", "parameter": {"table": %q, "where": "day = '${yesterday}'"}},
  "writer": {"connection": "shop", "parameter": {"table": %q}}
}]}}
`, setting, source, name))
}

// scheduleSince gives jobs a daily schedule that was installed some days ago. The next start is 12 hours away.
func (m *team) scheduleSince(days int, names []string, flags ...string) (firstDay string) {
	now := time.Now().UTC()
	for _, name := range names {
		m.weft(append([]string{"schedule", name + ".json", "--for", "server", "--at", now.Add(12 * time.Hour).Format("0 15 * * *"), "--zone", "UTC", "--install"}, flags...)...).Want(m.t, 0)
	}
	const file = "jobs/.weft-team/schedules.json"
	text, err := os.ReadFile(filepath.Join(m.home, file))
	m.must(err)
	m.write(file, regexp.MustCompile(`"since": "[^"]*"`).ReplaceAllString(string(text), `"since": "`+now.AddDate(0, 0, -days).Format(time.RFC3339)+`"`))
	return now.Add(12*time.Hour).AddDate(0, 0, -days).Format(time.DateOnly)
}

func (m *team) serve() *rig.Running {
	out, err := os.Create(filepath.Join(m.t.TempDir(), "output"))
	m.must(err)
	defer out.Close()
	call := m.call("ui", "--listen", m.Addr, "--url", "https://"+m.Addr, "--tls-cert", m.CertFile, "--tls-key", m.KeyFile, "--max-runs", "2")
	call.Out = out
	server := m.rig.Start(m.t, call)
	server.Until(m.t, rig.Timeout, "the server", func(context.Context) error {
		if text, _ := os.ReadFile(out.Name()); !strings.Contains(string(text), "serves its team") {
			return fmt.Errorf("it says: %s", text)
		}
		return nil
	})
	return server
}

func (m *team) logIn(role string) *tour {
	r := &tour{m.user, chromium.Open(m.t, "https://"+m.Addr+"/login"), "en"}
	r.stop("team-login")
	r.Type("#login-name", role)
	r.Type("#login-password", teamPassword)
	r.Click("#log-in")
	r.WaitText("#user", role)
	return r
}

func (m *team) await(what string, isDone func() bool) {
	m.t.Helper()
	m.must(cluster.Await(m.t.Context(), 5*time.Minute, what, func(context.Context) error {
		if !isDone() {
			return fmt.Errorf("the scheduler has %s", m.stored("runs"))
		}
		return nil
	}))
}

// stored returns the content of all files in a folder of the team.
func (m *team) stored(folder string) (all string) {
	names, _ := filepath.Glob(filepath.Join(m.jobs, ".weft-team", folder, "[0-9a-f]*"))
	for _, name := range names {
		text, _ := os.ReadFile(name)
		all += string(text)
	}
	return all
}

func (m *team) succeeded() int { return strings.Count(m.stored("runs"), `"state": "succeeded"`) }

// hasRows reports whether a table has so many rows, and each once.
func (m *team) hasRows(table string, want int) bool {
	var rows, distinct int
	err := m.rig.DB.Admin().QueryRowContext(m.t.Context(), "SELECT count(*), count(DISTINCT id) FROM "+m.schema+"."+table).Scan(&rows, &distinct)
	return err == nil && rows == want && distinct == want
}

// killRuns kills the runs that the servers of this test have started. Only they work in its job folder.
func (m *team) killRuns() {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, process := range processes {
		dir, _ := os.Readlink(process + "/cwd")
		arguments, _ := os.ReadFile(process + "/cmdline")
		if dir == m.jobs && string(arguments) == program.Path(m.t)+"\x00detached\x00" {
			pid, _ := strconv.Atoi(filepath.Base(process))
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
		}
	}
}

func TestWeekOfNightsThroughKills(t *testing.T) {
	const nights = 7
	m, jobs := newTeam(t, nil, "killed_nights"), []string{"sales", "returns", "stock"}
	t.Cleanup(m.killRuns)
	for _, name := range jobs {
		m.addJob(name, "orders", `"speed": {"record": 400}`)
	}
	m.scheduleSince(nights, jobs)
	random := rand.New(rand.NewPCG(92, 0))
	isDone := func() bool { return m.succeeded() == nights*len(jobs) }
	for kills := 0; !isDone(); kills++ {
		starts := strings.Count(m.stored("audit"), `"start"`) + 1 + random.IntN(3)
		needsRunning := random.IntN(2) == 0
		server := m.serve()
		m.await("further starts", func() bool {
			hasStarted := strings.Count(m.stored("audit"), `"start"`) >= starts
			return isDone() || kills < 16 && hasStarted && (!needsRunning || strings.Contains(m.stored("runs"), `"state": "running"`))
		})
		server.Kill(t)
		if kills%3 == 1 { // the whole machine is lost
			m.killRuns()
		}
	}
	for _, name := range jobs {
		if !m.hasRows(name, nights*300) {
			t.Errorf("%s does not have each row of %d nights once", name, nights)
		}
	}
}

func TestScheduleOfATeamOnYARN(t *testing.T) {
	m := newTeam(t, shared.Hadoop(t), "submitted_nights")
	name := fmt.Sprint("sales", os.Getpid()) // the cluster may know the run ids of an earlier test
	m.addJob(name, "orders", "")
	m.scheduleSince(2, []string{name}, "--submit")
	server := m.serve()
	m.await("a run", func() bool { return strings.Contains(m.stored("runs"), `"begun"`) })
	server.Kill(t)
	m.serve()
	m.await("both nights", func() bool { return m.succeeded() == 2 })
	if !m.hasRows(name, 600) {
		t.Error("the target does not have each row of 2 nights once")
	}
}

func TestJobWaitsForItsParentOnItsPage(t *testing.T) {
	m := newTeam(t, nil, "team_parents")
	t.Cleanup(m.killRuns)
	m.addJob("sales", "ordres", "")
	m.addJob("report", "sales", "")
	m.scheduleSince(0, []string{"sales"})
	m.editJob("report.json", `"job"`, `"schedule": {"after": ["sales.json"]}, "job"`)
	m.serve()
	editor := m.logIn("editor")
	editor.Go("/job?file=sales.json")
	editor.Click("#run-now")
	m.await("the failure", func() bool { return strings.Contains(m.stored("runs"), `"state": "failed"`) })
	editor.Go("/job?file=report.json")
	editor.Click("#run-now")
	editor.WaitText("#planned", "Waits for", "sales.json", "has failed")
	editor.WaitText("#runs-after", "sales.json")
	editor.Language("zh-CN")
	editor.Go("/job?file=report.json")
	editor.WaitText("#planned", "等待上游作业")
	editor.Audit()
	editor.Language("en")

	m.editJob("sales.json", "ordres", "orders")
	editor.Go("/job?file=sales.json")
	editor.Click("#run-now")
	m.await("both jobs", func() bool { return m.succeeded() == 2 && m.hasRows("report", 300) })
	editor.Go("/job?file=sales.json")
	editor.Wait(query("#remove-schedule"))
	m.editJob("report.json", "sales.json", "gone.json")
	m.await("the refusal", func() bool {
		editor.Go("/job?file=report.json")
		return editor.Count("#schedule-fault") == 1
	})
	editor.Audit()
}

func TestTourOfATeam(t *testing.T) {
	m := newTeam(t, nil, "team_shop")
	t.Cleanup(m.killRuns)
	m.addJob("sales", "orders", "")
	m.addJob("stock", "orders", "")
	m.addJob("returns", "ordres", "")
	m.weft("sync", "shop/orders", "shop/mirror", "--every", "1s", "--save", "mirror.json").Want(t, 0)
	firstDay := m.scheduleSince(4, []string{"sales", "stock", "returns"})
	server := m.serve()
	m.await("the nights", func() bool { return m.succeeded() == 8 && strings.Count(m.stored("runs"), `"state": "failed"`) == 4 })

	operator := m.logIn("operator")
	operator.Go("/job?file=mirror.json")
	operator.Click("#run-now")
	operator.WaitText("#started-by", "operator")
	operator.Wait(query("#follower"))
	follower := operator.Path()
	operator.Go("about:blank")
	server.Kill(t)
	m.killRuns()
	_, err := m.rig.DB.Admin().ExecContext(t.Context(), "INSERT INTO team_shop.orders VALUES (0, NULL)")
	m.must(err)
	m.serve()
	m.await("the follower and its notice", func() bool { return m.hasRows("mirror", 6001) && m.deaths.Load() == 1 })

	viewer := m.logIn("viewer")
	viewer.WaitText("#nights tbody tr", "returns", "Failed")
	viewer.stop("team-viewer")
	viewer.Language("zh-CN")
	viewer.language = "zh-CN"
	viewer.stop("team-viewer")
	viewer.Go(follower)
	viewer.stop("team-run")
	if n := viewer.Count("main button:not(#alerts button)"); n > 0 {
		t.Errorf("a viewer has %d buttons", n)
	}

	editor := m.logIn("editor")
	editor.Go("/editor?file=returns.json")
	editor.Click("#editor-fold")
	editor.Type("#editor-text", strings.Replace(editor.Text("#editor-text"), "ordres", "orders", 1))
	editor.Click("#editor-save")
	m.await("the new version", func() bool { return strings.Contains(m.stored("versions/*"), `"author": "editor"`) })
	editor.Go("/job/versions?file=returns.json")
	editor.WaitText("#version-2", "editor", "ordres", "orders")
	editor.stop("team-versions")

	operator = m.logIn("operator")
	operator.Go("/job?file=returns.json")
	operator.Click("#back-fill summary")
	operator.Choose("#first-day", firstDay)
	operator.Choose("#last-day", time.Now().UTC().Format(time.DateOnly))
	operator.stop("team-job")
	operator.Click("#start-back-fill")
	m.await("the back-fill", func() bool { return m.succeeded() == 12 && m.hasRows("returns", 1200) })
	operator.Click("#pause-schedule")
	operator.WaitText("#paused", "operator")
	operator.Go(follower)
	operator.Click("#kill")
	m.await("the end of the follower", func() bool { return strings.Contains(m.stored("runs"), `"state": "killed"`) })

	editor.Go("/job?file=sales.json")
	editor.Click("#set-schedule summary")
	editor.Type("#schedule-zone", "Etc/UTC")
	editor.Click("#install-schedule")
	editor.WaitText("#schedule .facts", "Etc/UTC")
	editor.stop("team-schedule")
	editor.Go("/audit")
	editor.WaitText("#list", "POST /job/back-fill", "save", "login")
	editor.stop("team-audit")
}

func TestOwnPasswordInBothLanguages(t *testing.T) {
	m := newTeam(t, nil, "team_passwords")
	m.serve()
	for role, want := range map[string]struct{ language, wrong, changed string }{
		"viewer":   {"en", "The current password is wrong", "Your password is changed"},
		"operator": {"zh-CN", "当前密码错误", "密码已修改"},
	} {
		r := m.logIn(role)
		r.Language(want.language)
		r.language = want.language
		r.Click("#own-password")
		r.AllowError("400")
		for _, step := range [][3]string{{"a wrong guess", want.wrong, "wrong"}, {teamPassword, want.changed, "changed"}} {
			r.Type("#old-password", step[0])
			r.Type("#new-password", "a password of my own")
			r.Type("#repeated-password", "a password of my own")
			r.Click("#change-password")
			r.WaitText("#password .notice", step[1])
			r.stop("team-password-" + step[2])
		}
		r.Language("en")
		r.Click("#log-out")
		r.Type("#login-name", role)
		r.Type("#login-password", "a password of my own")
		r.Click("#log-in")
		r.WaitText("#user", role)
	}
}

func TestFollowerOfATeamOnYARNTakesANewPassword(t *testing.T) {
	m := newTeam(t, shared.Hadoop(t), "rotated_shop")
	execute := func(statement string) {
		_, err := m.rig.DB.Admin().ExecContext(t.Context(), statement)
		m.must(err)
	}
	execute("CREATE OR REPLACE USER rotated@'127.0.0.1' IDENTIFIED BY 'the-first-password'")
	execute("GRANT ALL ON rotated_shop.* TO rotated@'127.0.0.1'")
	m.write("password", "the-first-password")
	m.write(".weft/site.json", fmt.Sprintf(`{"connections": {"shop": {"url": "mysql://rotated@%s/rotated_shop", "password": "file:%s/password"}}}`,
		m.rig.DB.Addr(), m.home))
	m.weft("sync", "shop/orders", "shop/mirror", "--every", "1s", "--save", "mirror.json").Want(t, 0)
	m.serve()
	operator := m.logIn("operator")
	operator.Go("/job?file=mirror.json")
	operator.Click("#submit-now")
	m.await("the first round", func() bool { return m.hasRows("mirror", 6000) })
	execute("INSERT INTO rotated_shop.orders VALUES (-1, NULL)")
	m.await("a later round", func() bool { return m.hasRows("mirror", 6001) }) // a follower that has never worked ends at a refusal
	execute("ALTER USER rotated@'127.0.0.1' IDENTIFIED BY 'the-second-password'")
	execute("KILL USER rotated")
	execute("INSERT INTO rotated_shop.orders VALUES (0, NULL)")
	m.write("password", "the-second-password")
	m.await("a round with the new password", func() bool { return m.hasRows("mirror", 6002) })
	operator.Click("#kill")
	m.await("the end of the follower", func() bool { return strings.Contains(m.stored("runs"), `"state": "killed"`) })
}

func TestTourOfARepairedNight(t *testing.T) {
	m := newTeam(t, nil, "team_night")
	t.Cleanup(m.killRuns)
	execute := func(statements ...string) {
		for _, statement := range statements {
			_, err := m.rig.DB.Admin().ExecContext(t.Context(), strings.ReplaceAll(statement, "DB.", m.schema+"."))
			m.must(err)
		}
	}
	execute("CREATE TABLE DB.refunds (id int)", "CREATE TABLE DB.visits_today SELECT * FROM DB.orders WHERE day < UTC_DATE() - INTERVAL 2 DAY OR id < 200")
	files := []string{"shop/sales", "shop/refunds", "shop/returns", "web/visits"}
	for _, file := range files {
		name := filepath.Base(file)
		m.addJob(name, cmp.Or(map[string]string{"returns": "sent_back", "visits": "visits_today"}[name], "orders"), "")
		m.must(os.MkdirAll(filepath.Join(m.jobs, filepath.Dir(file)), 0o700))
		m.must(os.Rename(filepath.Join(m.jobs, name+".json"), filepath.Join(m.jobs, file+".json")))
	}
	m.weft("sync", "shop/orders", "shop/mirror", "--every", "1s", "--save", "mirror.json").Want(t, 0)
	m.scheduleSince(5, []string{"shop/sales", "web/visits"})
	m.serve()
	m.await("the good nights", func() bool { return m.succeeded() == 10 })
	for _, file := range files[1:3] {
		m.weft("schedule", file+".json", "--for", "server", "--at", time.Now().UTC().Add(12*time.Hour).Format("0 15 * * *"), "--zone", "UTC", "--install").Want(t, 0)
	}

	operator := m.logIn("operator")
	for _, file := range []string{"shop/refunds", "shop/returns", "mirror"} {
		operator.Go("/job?file=" + file + ".json")
		operator.Click("#run-now")
		operator.Wait(query("#planned, #started-by"))
	}
	for _, language := range []string{"zh-CN", "en"} {
		operator.Language(language)
		operator.language = language
		operator.Go("/?group=folder")
		operator.Wait(query(".night-lag"))
		operator.WaitText("#nights", map[string][]string{
			"en":    {"refunds: The target has no column day", "The source has no table sent_back", "usually 300"},
			"zh-CN": {"refunds：目标端没有字段 day", "源端没有表 sent_back", "通常 300"}}[language]...)
		operator.stop("team")
	}
	execute("ALTER TABLE DB.refunds ADD day date", "CREATE TABLE DB.sent_back SELECT * FROM DB.orders")
	operator.Type("#search", "sent_back")
	operator.Wait(`document.querySelectorAll("[name=job]").length === 1`)
	operator.Go("/?state=failed")
	operator.Click("#choose-all")
	operator.WaitText("#many-count", "2")
	operator.Click("#run-again")
	operator.WaitText("#many-answer", "Done for 2 of 2")
	m.await("the repair", func() bool { return m.hasRows("refunds", 300) && m.hasRows("returns", 300) })

	operator.Go("/")
	operator.Click(`[value="shop/sales.json"]`)
	operator.Click(`[value="mirror.json"]`)
	Eval[bool](operator.Page, query("#nights")+`.dataset.old = "1"; true`)
	operator.Wait(`!` + query("#nights") + `.dataset.old`) // the choice outlasts a poll
	operator.Click("#pause-jobs")
	operator.WaitText("#many-answer", "Done for 1 of 2", "It has no schedule")
	operator.WaitText("#nights", "paused by operator")
	operator.stop("team-many")
	operator.Click("#many-close")
	operator.Wait(query("#many-bar") + ".hidden")

	editor := m.logIn("editor")
	editor.Go("/job?file=shop/sales.json")
	editor.Click("#rename summary")
	editor.Type("#rename-to", "finance/turnover")
	editor.stop("team-rename")
	editor.Click("#rename-job")
	editor.WaitText(".page-head", "finance/turnover.json")
	editor.WaitText("#paused", "operator")
	editor.Click("#rename summary")
	editor.Click("#delete-job")
	editor.Wait(`document.querySelectorAll("[name=job]").length === 4`)
}
