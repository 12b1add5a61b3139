package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

// Each way to run a job takes the flag that the hint of a guard names, and the job itself keeps the guard.
func TestHintsOfGuardsWorkInEachCommand(t *testing.T) {
	ways := map[string]func(job, flag string) []string{
		"run":    func(job, flag string) []string { return []string{"run", job, flag} },
		"run id": func(job, flag string) []string { return []string{"run", job, "--run-id", flag[2:], flag} },
		"resume": func(_, flag string) []string { return []string{"resume", flag[2:], flag} },
	}
	for name, command := range ways {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			job := filepath.Join(s.home, "job.json")
			s.weft("sync", "shop", "dwh", "--table", "orders", "--save", job).want(t, 0)
			follow := func(flag string, exitCode int, code string) {
				t.Helper()
				refused := s.weft("run", job, "--run-id", flag[2:], "--no-check").want(t, exitCode, code)
				s.weft(command(job, refused.hinted(t, flag))...).want(t, 0)
			}
			s.exec("INSERT INTO orders SELECT seq, 'a', 1 FROM seq_101_to_3000")
			s.execInTarget("CREATE TABLE orders (id int PRIMARY KEY, note text, total numeric(8,2))", "INSERT INTO orders VALUES (-1)")
			follow("--take-over", 1, "E3031")
			s.exec("DELETE FROM orders WHERE id > 1200")
			follow("--allow-mass-delete", 2, "E3030")
			s.has("SELECT count(*) FROM orders", "1200")
			s.exec("DELETE FROM orders")
			s.weft("run", job).want(t, 2, "E3030")
		})
	}
}

func TestDecisionWithoutEffectIsRefused(t *testing.T) {
	appending := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+side("sqlite", `"url": "sqlite:in.db", "table": "a"`)+
		`, "writer": `+side("sqlite", `"url": "sqlite:out.db", "table": "a"`)+`}]}}`)
	for _, flag := range []string{"--allow-mass-delete", "--take-over", "--on-gap=restart"} {
		name, _, _ := strings.Cut(flag, "=")
		weft(t, nil, "run", appending, flag).want(t, 2, name)
	}
}
