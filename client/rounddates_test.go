package client

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// The job is loaded for an old day, so that its rounds meet another one.
func TestFollowerWritesThePartitionOfEachRound(t *testing.T) {
	dir := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := New(Options{Environ: []string{"HOME=" + dir}})
	must(err)
	text := []byte(`{"weft": 1, "job": {"setting": {"every": "50ms", "newFiles": true}, "content": [{
		"reader": {"name": "csv", "parameter": {"path": ["` + dir + `/pay-*.csv"], "infer": true}},
		"writer": {"name": "txtfile", "parameter": {"path": "` + dir + `/out/dt=${dt}", "fileFormat": "csv"}}}]}}`)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	start := func(day int) *Run {
		j, err := c.Load("job.json", LoadOptions{Text: text, Params: map[string]string{"dt": "${now:yyyyMMddHHmmssSSS}"},
			PlannedTime: time.Date(2020, 1, day, 12, 0, 0, 0, time.UTC)})
		must(err)
		run, err := c.Start(ctx, j, StartOptions{RunID: "follower"})
		must(err)
		return run
	}
	send := func(name string) {
		must(os.WriteFile(dir+"/upload", []byte("id,note\n1,"+name+"\n"), 0o600))
		must(os.Rename(dir+"/upload", dir+"/pay-"+name+".csv"))
	}
	await := func(count int) (files []string) {
		for len(files) < count {
			must(retry.Sleep(ctx, 10*time.Millisecond))
			files, _ = filepath.Glob(dir + "/out/dt=*/[^._]*")
		}
		return files
	}
	stop := func(run *Run) {
		_, err := run.Kill(ctx, "")
		must(err)
	}
	send("a")
	run := start(1)
	await(1)
	send("b")
	await(2)
	stop(run)
	send("c")
	run = start(2) // the same command on the next day
	await(3)
	stop(run)

	files, folders := await(3), map[string]bool{}
	for _, file := range files {
		folders[filepath.Dir(file)] = true
	}
	if old, _ := filepath.Glob(dir + "/out/dt=2020*"); len(files) != 3 || len(folders) != 3 || len(old) > 0 {
		t.Errorf("the files are %q, want each of three in the partition of its round", files)
	}
}
