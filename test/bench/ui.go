package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/test/rig/visitor"
)

var (
	_ = register("uiruns", uiRunCases)
	_ = register("uiwatch", uiWatchCases)
	_ = register("launch", launchCases)
)

const uiRuns = 10_000

// closerFunc makes a function a server of a suite.
type closerFunc func() error

// Close implements io.Closer.
func (f closerFunc) Close() error { return f() }

// startUI starts weft ui with a home folder, which is also its job folder.
func (p *place) startUI(ctx context.Context, home string, env ...string) (*visitor.Visitor, error) {
	out, err := os.Create(p.out("ui.log"))
	if err != nil {
		return nil, err
	}
	defer out.Close()
	cmd := exec.Command(p.weft, "ui", home)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(env, "HOME="+home), out, out
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p.closeAfterSuite(closerFunc(func() error { return errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()) }))
	link, err := visitor.AwaitLink(ctx, out.Name())
	if err != nil {
		return nil, err
	}
	return visitor.Open(ctx, link)
}

// pageCase measures a page after its first load. The page must have a text.
func pageCase(v *visitor.Visitor, name, title, path, text string) testCase {
	load := func(ctx context.Context) error {
		_, err := v.Await(ctx, path, text)
		return err
	}
	return testCase{name: name, title: title, before: load, request: load}
}

// uiRunCases list many runs. Their folders are copies of that of one real run.
func uiRunCases(ctx context.Context, p *place) ([]testCase, error) {
	home, count := p.out("home"), p.scaled(uiRuns)
	runs, job := filepath.Join(home, ".weft", "runs"), filepath.Join(home, "rows.json")
	err := errors.Join(os.Mkdir(home, 0o700), os.WriteFile(job, []byte(`{"weft":1,"job":{"content":[{"writer":`+nullWriter+`,
		"reader":{"name":"stream","parameter":{"sliceRecordCount":[10],"column":[{"name":"id","type":"bigint"}]}}}]}}`), 0o600))
	if err == nil {
		_, err = command{Args: []string{p.weft, "run", job, "--run-id", "run-0"}, Env: []string{"HOME=" + home}}.run(ctx)
	}
	for i := int64(1); i < count && err == nil; i++ {
		err = os.CopyFS(filepath.Join(runs, fmt.Sprint("run-", i)), os.DirFS(filepath.Join(runs, "run-0")))
	}
	if err != nil {
		return nil, err
	}
	v, err := p.startUI(ctx, home)
	with, last := fmt.Sprintf(" with %d runs", count), fmt.Sprint("run-", count-1)
	return []testCase{
		pageCase(v, "runs", "the list of runs"+with, "/runs", "/runs/run-"),
		pageCase(v, "search", "a search"+with, "/runs?q="+last, "/runs/"+last),
		pageCase(v, "jobs", "the list of jobs"+with, "/jobs", "/runs/run-"),
		pageCase(v, "start", "the start page"+with, "/", "/runs/run-"),
	}, err
}

// uiWatchCases compare a run with one whose page is open.
func uiWatchCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	home := p.out("home")
	if err := os.Mkdir(home, 0o700); err != nil {
		return nil, err
	}
	v, err := p.startUI(ctx, home)
	alone, watched := p.toText("alone", "MySQL to text", p.rows, p.mysql("bench")), p.toText("watched", "the same, with its page open", p.rows, p.mysql("bench"), "alone")
	watched.env, watched.flags = []string{"HOME=" + home}, []string{"--run-id", "watched"}
	var stop func()
	ended := make(chan error, 1)
	watched.before = func(ctx context.Context) error {
		ctx, stop = context.WithCancel(ctx)
		go func() { ended <- watch(ctx, v, "/runs/watched?backend=local") }()
		return nil
	}
	watched.after = func(context.Context) error {
		stop()
		return errors.Join(<-ended, os.RemoveAll(filepath.Join(home, ".weft")), os.RemoveAll(p.out(".weft-ledger-watched")))
	}
	return []testCase{alone, watched}, err
}

// watch loads a page four times as often as a browser does, until ctx ends. It fails if it has never got the page.
func watch(ctx context.Context, v *visitor.Visitor, path string) error {
	_, err := v.Await(ctx, path, "")
	for ticks := time.Tick(500 * time.Millisecond); err == nil; {
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
			_, err = v.Get(context.WithoutCancel(ctx), path)
		}
	}
	return err
}

// launchCases show what every command pays for the size of the program.
func launchCases(_ context.Context, p *place) ([]testCase, error) {
	return []testCase{{name: "version", title: "`weft version`, 100 times", byTime: true,
		args: []string{"sh", "-ec", `for i in $(seq 100); do "$0" version; done`, p.weft}}}, nil
}
