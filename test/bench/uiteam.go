package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

var _ = register("uiteam", uiTeamCases)

const teamJobs, teamNights = 500, 14

// uiTeamCases measure the first page of a team. Each job has a schedule, and the scheduler's record of its nights.
func uiTeamCases(ctx context.Context, p *place) ([]testCase, error) {
	home, count := p.out("team"), p.scaled(teamJobs)
	if err := writeTeam(home, count); err != nil {
		return nil, err
	}
	get, err := p.serveTeam(ctx, home)
	load := func(ctx context.Context) error {
		return cluster.Await(ctx, time.Minute, "the first page", func(ctx context.Context) error {
			page, err := get(ctx)
			if err == nil && (!strings.Contains(page, ">job0<") || !strings.Contains(page, "job-cell succeeded")) {
				err = errors.New("it lacks the jobs")
			}
			return err
		})
	}
	return []testCase{{name: "home", title: fmt.Sprintf("the first page with %d jobs", count), before: load, request: load}}, err
}

func writeTeam(home string, jobs int64) error {
	type object = map[string]any
	folder, now := filepath.Join(home, ".weft-team"), time.Now().UTC()
	store := func(name string, content any) error {
		text, err := json.Marshal(object{"format": 1, "content": content})
		return errors.Join(err, os.WriteFile(filepath.Join(folder, name), text, 0o600))
	}
	err := os.MkdirAll(filepath.Join(folder, "runs"), 0o700)
	schedules := object{}
	for i := range jobs {
		file := fmt.Sprintf("job%d.json", i)
		schedules[file] = object{"at": "0 2 * * *", "zone": "UTC", "since": now}
		var runs []object
		for night := range teamNights {
			runs = append(runs, object{"run_id": fmt.Sprint(file, night), "kind": "scheduled", "state": "succeeded", "begun": true, "planned": now.AddDate(0, 0, -night)})
		}
		text := `{"weft":1,"job":{"content":[{"writer":` + nullWriter + `,"reader":{"name":"csv","parameter":{"path":["/in/${today}.csv"]}}}]}}`
		err = errors.Join(err, os.WriteFile(filepath.Join(home, file), []byte(text), 0o600),
			store("runs/"+file, object{"file": file, "schedule": schedules[file], "next": now.AddDate(0, 0, 1), "runs": runs}))
	}
	return errors.Join(err, store("schedules.json", schedules))
}

// serveTeam starts the server as if it stood behind a proxy, and logs in. get loads the first page.
func (p *place) serveTeam(ctx context.Context, home string) (get func(context.Context) (string, error), _ error) {
	const password = "the password of the suite"
	add := exec.CommandContext(ctx, p.weft, "users", "add", "viewer", "--role", "viewer", "--folder", home)
	add.Stdin = strings.NewReader(password)
	server := exec.Command(p.weft, "ui", home, "--listen", "127.0.0.1:0", "--url", "https://127.0.0.1", "--behind-proxy", "-o", "json")
	server.Env = []string{"HOME=" + home}
	out, err := server.StdoutPipe()
	if err := errors.Join(err, add.Run(), server.Start()); err != nil {
		return nil, err
	}
	p.closeAfterSuite(closerFunc(func() error { return errors.Join(server.Process.Signal(os.Interrupt), server.Wait()) }))
	var started struct{ Port int }
	if err := json.NewDecoder(out).Decode(&started); err != nil {
		return nil, err
	}
	address := fmt.Sprint("http://127.0.0.1:", started.Port)
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	login, err := client.PostForm(address+"/login", url.Values{"name": {"viewer"}, "password": {password}})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (string, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return "", err
		}
		for _, cookie := range login.Cookies() {
			request.AddCookie(cookie)
		}
		answer, err := client.Do(request)
		if err != nil {
			return "", err
		}
		page, err := io.ReadAll(answer.Body)
		return string(page), errors.Join(err, answer.Body.Close())
	}, login.Body.Close()
}
