// The program promised uses each name of the Go API that weft has promised, and prints what the calls return. It works in
// the current folder. If a change of weft needs a change here, it breaks the programs of users.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/client/web"
	"github.com/weft-hadoop/weft/plugins"

	"example.com/etl/squares"
)

var ctx = context.Background()

func main() {
	own := []plugins.Plugin{squares.Squares}
	if len(os.Args) == 2 && os.Args[1] == client.DetachedCommand {
		check(client.RunDetached(ctx, os.Stdin, own))
		return
	}
	o := client.Options{Plugins: own, Program: must(os.Executable()), Notify: func(e client.Event) { log.Println(e.Kind, e.Message) }}
	c := must(client.New(o)).WithClientTLS()
	loadFiles(c)
	movePositions(c)
	detachAndKill(c)
	editText(c)
	lookAtSite(c)
	servePages(o)
}

// loadFiles copies the files in the folder "in" to shop.db. The table orders has a dirty row.
func loadFiles(c *client.Client) {
	job := build(c, client.CopyOptions{Name: "files", Source: "./in/", Target: database("shop"), Key: []string{"id"},
		Types: []string{"n=integer"}, Setting: []string{"errorLimit.record=1"}})
	fmt.Println("check:", must(c.Check(ctx, job, client.CheckOptions{Connect: true})).OK)
	fmt.Println("plan:", len(must(c.Plan(ctx, job)).Tables), "tables")
	fmt.Println("copy:", finish(c.Start(ctx, job, client.StartOptions{RunID: "files"})).RowsWritten, "rows")

	run := must(c.Find(ctx, "files", client.FindOptions{}))
	fmt.Println("status:", must(run.Status(ctx)).State)
	fmt.Println("verify:", must(run.Verify(ctx)).State)
	var logs strings.Builder
	check(run.Logs(ctx, &logs, client.LogOptions{}))
	fmt.Println("logs:", logs.Len() > 0)

	orders := run.WithTable("orders")
	for _, table := range must(orders.Tables(ctx)) {
		fmt.Println("table:", table.Table, table.RowsWritten)
	}
	for _, row := range must(orders.Dirty(ctx, client.DirtyOptions{})).Rows {
		fmt.Println("dirty: column", row.Column)
	}
	fmt.Println("export:", must(orders.ExportDirty(ctx, "dirty.jsonl", client.DirtyOptions{})).Rows)
	fmt.Println("replay:", must(orders.ReplayDirty(ctx, "replay.csv", client.DirtyOptions{})).Rows)
}

// movePositions runs incremental copies of one table and of many, compares a target, and sets their positions back.
func movePositions(c *client.Client) {
	one := build(c, client.CopyOptions{Name: "one", Source: database("shop") + "/people", Target: database("one"), Incremental: "id"})
	finish(c.Start(ctx, one, client.StartOptions{}))
	fmt.Println("diff of job:", must(c.DiffJob(ctx, one, client.DiffJobOptions{})).State)
	fmt.Println("diff:", must(c.Diff(ctx, client.DiffOptions{Source: database("shop") + "/people", Target: database("one") + "/people"})).State)
	fmt.Println("position was:", must(c.SetPosition(ctx, client.Local, one, "1")).Previous)
	fmt.Println("position is:", must(c.PositionOf(ctx, client.Local, one)).Location)

	many := build(c, client.CopyOptions{Name: "many", Source: database("shop"), Target: database("many"), Incremental: "id"})
	finish(c.Start(ctx, many, client.StartOptions{}))
	must(c.SetPositionsOfTables(ctx, client.Local, many.WithTable("orders"), "1"))
	for _, p := range must(c.PositionsOfTables(ctx, client.Local, many)) {
		fmt.Println("position of", p.Table+":", p.Location)
	}
	fmt.Println("positions:", len(must(c.Positions(ctx, client.Local))))
}

// detachAndKill starts a run that would take days in a process of its own. It kills it, resumes it here, and cancels the wait.
func detachAndKill(c *client.Client) {
	job := must(c.Load("endless.json", client.LoadOptions{Text: []byte(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "squares", "parameter": {"count": 3000000000}}, "writer": {"name": "null", "parameter": {}}}],
		"setting": {"speed": {"record": 1000}}}}`)}))
	run := must(c.Start(ctx, job, client.StartOptions{RunID: "endless", Detach: true}))
	for _, active := range must(c.List(ctx, client.ListOptions{})) {
		fmt.Println("active:", active.RunID)
	}
	fmt.Println("kill:", must(run.Kill(ctx, "it is too slow")).State)

	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	resumed := must(run.Resume(ctx, client.ResumeOptions{}))
	fmt.Println("cancel:", must(resumed.Wait(waiting, client.WaitOptions{KillOnCancel: true, Progress: func(client.Progress) { cancel() }})).State)
}

// editText changes a job whose password the editor does not see, and then puts a mistake into it.
func editText(c *client.Client) {
	const content = `{"weft": 1, "job": {"content": [{"writer": {"name": "null", "parameter": {}},
		"reader": {"name": "mysql", "parameter": {"url": "mysql://etl@localhost/shop", "password": "s3cret", "table": "orders"}}}]}}`
	var draft *client.Draft
	var text *client.JobText
	draft, text, err := c.OpenDraft("edited.json", []byte(content))
	check(err)
	check(text.Set(client.ContentPath("reader", "parameter", "table"), "people"))
	fmt.Println("shown with password:", strings.Contains(text.String(), "s3cret"))
	fmt.Println("revealed:", string(must(draft.Reveal(text))) == strings.Replace(content, "orders", "people", 1))

	check(text.Set(client.ContentPath("reader", "parameter", "tabel"), "people"))
	_, err = draft.Load("edited.json", text)
	if e, ok := errors.AsType[*client.Error](err); ok {
		fmt.Println("mistake: exit code", e.ExitCode, slices.ContainsFunc(e.Diagnostics, func(d client.Diagnostic) bool { return d.Code == e.Code }))
	}
}

// lookAtSite makes the calls that need no job.
func lookAtSite(c *client.Client) {
	fmt.Println("doctor:", must(c.Doctor(ctx, client.DoctorOptions{})).OK)
	fmt.Println("clean: dry run", must(c.Clean(ctx, client.CleanOptions{})).DryRun)
	fmt.Println("own plugin:", slices.ContainsFunc(c.Plugins(), func(p plugins.Description) bool { return p.Name == "squares" }))
	fmt.Println("back ends:", client.Local, client.YARN, client.Kubernetes)
}

// servePages embeds the web interface, and opens its list of runs.
func servePages(o client.Options) {
	server := must(web.New(web.Options{Client: o}))
	defer server.Close()
	listener := must(web.Listen(0))
	serving, stop := context.WithCancel(ctx)
	defer stop()
	go func() { check(listener.Serve(serving, server)) }()

	browser := &http.Client{Jar: must(cookiejar.New(nil)), Transport: onLoopback(listener.Port)}
	page := must(browser.Get(server.Link(listener.Port)))
	defer page.Body.Close()
	fmt.Println("page:", page.StatusCode, strings.Contains(string(must(io.ReadAll(page.Body))), "<html"))
}

// onLoopback connects to a port of this machine, as a browser does for each name that ends in .localhost.
func onLoopback(port int) http.RoundTripper {
	return &http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, fmt.Sprint("127.0.0.1:", port))
	}}
}

// database returns the URL of an SQLite file in the current folder.
func database(name string) string { return "sqlite://" + must(os.Getwd()) + "/" + name + ".db" }

// build returns the job of a copy.
func build(c *client.Client, o client.CopyOptions) *client.Job {
	built := must(c.BuildCopy(ctx, o))
	return must(c.Load(o.Name+".json", client.LoadOptions{Text: built.Text, Secrets: map[string]string{}}))
}

// finish waits until a run has succeeded.
func finish(run *client.Run, err error) *client.Result {
	check(err)
	result := must(run.Wait(ctx, client.WaitOptions{}))
	if result.State != client.Succeeded {
		log.Fatalf("%s: %s; %s", result.State, result.Cause, result.Hint)
	}
	return result
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if e, ok := errors.AsType[*client.Error](err); ok {
		log.Panicf("%s: %s; %s %v", e.Code, e.Message, e.Hint, e.Diagnostics)
	} else if err != nil {
		log.Panic(err)
	}
}
