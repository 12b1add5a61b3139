//go:build long

package browser

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The wizard starts the follower, with a keyed mask. A constraint of the target stops it for a while.
func TestTourOfAFollower(t *testing.T) {
	u, source, ctx := newUser(t, nil), shared.LoggedPostgres(t), t.Context()
	shop, err := source.NewDatabase(ctx)
	u.must(err)
	u.must(source.Exec(ctx, shop, "CREATE TABLE customers (id int PRIMARY KEY, email text, points int)", "CREATE PUBLICATION weft FOR TABLE customers",
		"INSERT INTO customers VALUES (1, 'ann@example.com', 1), (2, 'bo@example.com', 2), (3, 'ann@example.com', 3)"))
	address, name, wantValue := u.postgres()
	page := &clicker{Page: u.openUI()}
	pictures := &tour{u, page.Page, "en"}
	page.click(`.side a[href="/editor"]`)
	page.connect("postgresql", source.Addr(), shop, cluster.DatabasePassword)
	page.connect("postgresql", address, name, cluster.DatabasePassword)
	page.click("#go-columns")
	page.choose(`[data-column="email"] select`, "hmac(email, 'mask')")
	page.WaitText(`[data-column="email"]`, "Keep the key")
	pictures.stop("keyed")
	page.click("#go-review")
	page.click("#when-continuous")
	page.click("#when-log")
	page.WaitText("#f-setting-every", "1s")
	page.WaitText("#editor-checked", "ready to run", "Reads the log (CDC)")
	pictures.stop("continuous")
	page.Type("#editor-file", "shop-mirror")
	page.click("#editor-run")
	page.Wait(`location.pathname.startsWith("/runs/")`)
	run := Eval[string](page.Page, `location.pathname.slice("/runs/".length)`)
	t.Cleanup(func() { u.weft("kill", run) })

	page.WaitText("#total", "Rows inserted\n3")
	page.WaitText("#stream", "Streaming")
	u.must(source.Exec(ctx, shop, "UPDATE customers SET points = points + 10"))
	page.WaitText("#total", "Rows updated\n3")
	wantValue("SELECT concat_ws(' ', sum(points), count(DISTINCT email), min(length(email))) FROM customers", "36 2 64")
	page.WaitText("#follower", "change data capture (CDC)", "Replication lag", "Rows per second")
	page.Wait(query("#last-audit time"))
	page.Wait(`["100.0 %", "Succeeded", "Timeline"].every(text => !` + query("main") + ".innerText.includes(text))")
	page.Wait(`document.querySelectorAll("#graphs .course-line").length === 2`)
	page.WaitText("#stream", "Rows updated")
	pictures.stop("follower")
	page.click("#cutover")
	page.Wait(query("#cutover-result") + "?.getBoundingClientRect().top < innerHeight - 100")
	page.Go("/runs/" + run)

	target := shared.Postgres(t)
	u.must(target.Exec(ctx, name, "ALTER TABLE customers ADD CONSTRAINT few_points CHECK (points < 100)"))
	u.must(source.Exec(ctx, shop, "UPDATE customers SET points = 500 WHERE id = 1"))
	page.WaitText("#failed-round", "few_points")
	pictures.stop("follower-failed")
	u.must(target.Exec(ctx, name, "ALTER TABLE customers DROP CONSTRAINT few_points"))
	page.WaitText("#total", "Rows updated\n4")

	page.click("#kill")
	page.WaitText("#run-state", "Stopped")
	page.WaitText("#total", "Rows inserted\n3", "Rows updated\n4")
	pictures.stop("follower-stopped")
	if said := u.weft("status", run).Stdout; !strings.Contains(said, "3 inserted, 4 updated, 0 deleted since the last start") {
		t.Errorf("the status is:\n%s", said)
	}

	page.click("#job-link")
	page.click("#retire")
	page.WaitText("#retirement", "slot weft_shop_mirror")
	pictures.stop("retire")
	page.click("#start-retire")
	page.WaitText("#retirement", "The job is retired")
	slots, err := source.Query(ctx, shop, "SELECT 1 FROM pg_replication_slots WHERE database = current_database()")
	if err != nil || len(slots) > 0 {
		t.Errorf("the retired job has %d slots: %v", len(slots), err)
	}
}

func TestWizardInstallsAScheduleWhoseRunNamesAConstraint(t *testing.T) {
	u := newUser(t, nil)
	u.write("bin/crontab", "#!/bin/sh\ntouch \"$HOME/table\"\nif [ \"$1\" = - ]; then cat >\"$HOME/table\"; else cat \"$HOME/table\"; fi\n")
	u.must(os.Chmod(filepath.Join(u.home, "bin/crontab"), 0o700))
	u.env = append(u.env, "PATH="+u.home+"/bin:/usr/bin:/bin")
	u.execute(u.database("shop"), "CREATE TABLE orders (id INT PRIMARY KEY, total INT)", "INSERT INTO orders VALUES (1, 5), (2, 500)")
	address, name, wantValue := u.postgres("CREATE TABLE orders (id int PRIMARY KEY, total int CONSTRAINT small_total CHECK (total < 100))")
	page := &clicker{Page: u.openUI()}
	pictures := &tour{u, page.Page, "en"}
	page.click(`.side a[href="/editor"]`)
	page.connect("mysql", u.rig.DB.Addr(), "shop", cluster.DatabasePassword)
	page.connect("postgresql", address, name, cluster.DatabasePassword)
	page.click("#go-review")
	page.click("#when-schedule")
	page.Type("#when-at", "30 4 * * *")
	pictures.stop("scheduled")
	page.click("#editor-schedule")
	page.WaitText("#schedule", "30 4 * * *", "Next start")

	table, err := os.ReadFile(filepath.Join(u.home, "table"))
	u.must(err)
	_, command, _ := strings.Cut(string(table), "30 4 * * * ")
	if out, err := exec.CommandContext(t.Context(), "/bin/sh", "-c", command).CombinedOutput(); err == nil {
		t.Fatalf("the constraint has not failed the scheduled run: %s", out)
	}
	page.click("#last-run")
	page.WaitText("#failure", "small_total")
	pictures.stop("constraint")
	u.must(shared.Postgres(t).Exec(t.Context(), name, "ALTER TABLE orders DROP CONSTRAINT small_total"))
	failed := page.Path()
	page.click("#action button")
	awaitRun(page.Page, failed)
	wantValue("SELECT sum(total) FROM orders", "505")

	page.Go("/editor?step=review&file=shop-to-" + name + ".json")
	page.WaitText("#when-at", "30 4 * * *")
}
