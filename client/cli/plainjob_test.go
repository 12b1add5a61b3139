package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Each command runs twice. The rows of its target show whether the first summary has told the truth.
func TestSummaryKnowsWhatARerunDoes(t *testing.T) {
	for _, tt := range []struct {
		command, target, says string
		rows                  int
	}{
		{"copy DIR/in.csv TARGET", "", "is safe: weft refuses it", 2},
		{"copy DIR/in.csv TARGET", "DIR/out.csv", "is safe: weft refuses it", 2},
		{"copy DIR/in.csv TARGET --append", "", "is not safe", 2}, // the file is unchanged, so weft asks
		{"copy DIR/in.csv TARGET --append", "DIR/out", "is not safe", 2},
		{"copy DIR/in.csv TARGET --append --partition dt=2026-03-01", "", "is not safe", 2},
		{"copy DIR/in.csv TARGET --append --run-id a", "", "is safe with the same --run-id", 2},
		{"copy DIR/in.csv TARGET --replace", "DIR/out.csv", "is safe: it replaces", 2},
		{"copy DIR/in.csv TARGET --replace --partition dt=2026-03-01", "", "is safe: it replaces", 2},
		{"copy DIR/in.csv TARGET --upsert --key id --mask total", "", "is safe: the target keeps one row for each key", 2},
		{"copy DIR/in.csv TARGET --new-files", "", "is safe: it leaves out the files", 2},
		{"sync DIR/in.csv TARGET --key id", "", "is safe: it brings the target up to date", 2},
		{"copy sqlite:DIR/in.db/t TARGET --skip-existing", "", "is safe: the target keeps one row for each key", 2},
		{"copy sqlite:DIR/in.db/t TARGET --incremental id", "", "is safe: it continues", 2},
		{"copy sqlite:DIR/in.db/t TARGET --incremental id --replace --partition dt=2026-03-01", "", "may not be safe: weft cannot tell", 2},
		{`copy sqlite:DIR/in.db/t TARGET --replace --writer postSql=["ANALYZE"]`, "", "may not be safe: that depends on", 2},
		{"copy sqlite:DIR/in.db sqlite:DIR/out.db --replace", "", "is safe: it replaces", 2},
		{"copy sqlite:DIR/in.db DIR/out/ --append", "DIR/out/t", "is not safe", 4},
		{"copy sqlite:DIR/in.db DIR/out.xlsx", "DIR/out.xlsx", "is safe: with --replace it writes the workbook again", 2},
		{"copy sqlite:DIR/in.db/t -", "sqlite:DIR/in.db/t", "changes no table", 2},
		{"copy sqlite:DIR/in.db/missing TARGET --append", "sqlite:DIR/in.db/t", "is safe: this run has written no rows", 2},
	} {
		t.Run(tt.command, func(t *testing.T) {
			dir := t.TempDir()
			target := tt.target
			if target == "" {
				target = "sqlite:DIR/out.db/t"
			}
			target = strings.ReplaceAll(target, "DIR", dir)
			source := write(t, filepath.Join(dir, "in.csv"), "id,total\n1,30\n2,45\n")
			weftAt(t, dir, nil, "sync", source, "sqlite:"+dir+"/in.db/t", "--key", "id").want(t, 0)
			args := strings.Fields(strings.NewReplacer("DIR", dir, "TARGET", target).Replace(tt.command) + " --progress none")
			ran{stdout: onTerminal(t, dir, args...)}.want(t, 0, " from "+dir+"/in.", "\nA rerun "+tt.says)
			onTerminal(t, dir, args...)
			if rows := weftAt(t, dir, nil, "copy", target, "-").stdout; strings.Count(rows, "\n") != tt.rows+1 {
				t.Errorf("the target has\n%swant %d rows", rows, tt.rows)
			}
		})
	}
}

func TestRerunAfterAFailure(t *testing.T) {
	for _, tt := range []struct {
		facts     jobledger.RerunFacts
		isNamed   bool
		guarantee plugins.Guarantee
		want      string
	}{
		{jobledger.RerunFacts{Rerun: jobledger.RerunSyncs}, false, plugins.ExactlyOnce, "is safe: it brings"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunReplaces}, false, plugins.AtLeastOnce, "is safe: it replaces"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunReplaces}, true, plugins.AtLeastOnce, "can get a row twice"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunContinues, MayLeaveRows: true}, false, plugins.ExactlyOnce, "resume it instead"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunDoubles, MayLeaveRows: true}, false, plugins.ExactlyOnce, "resume it instead"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunDoubles, MayLeaveRows: true}, true, plugins.ExactlyOnce, "is safe with the same --run-id"},
		{jobledger.RerunFacts{Rerun: jobledger.RerunDoubles, MayLeaveRows: true}, true, plugins.AtLeastOnce, "can get a row twice"},
	} {
		r := &job.Result{State: job.StateFailed, Cause: "c", Attempts: 1, Guarantee: string(tt.guarantee)}
		if got := rerunSentence(&job.Spec{Start: job.Start{IsNamed: tt.isNamed}}, tt.facts, r); !strings.Contains(got, tt.want) {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestSourceOfSummaryHasNoLogin(t *testing.T) {
	for config, want := range map[string]string{
		`{"url": "mysql://etl:sesame@db1:3306/shop", "table": "orders"}`:        "db1:3306/shop/orders",
		`{"url": "postgresql://db1/shop?password=sesame", "table": "{table}"}`:  "db1/shop",
		`{"jdbcUrl": "jdbc:sqlserver://db1;password=sesame;databaseName=shop"}`: "db1/shop",
		`{"jdbcUrl": "jdbc:oracle:thin:etl/sesame@//db1/shop"}`:                 "db1/shop",
		`{"path": "https://etl:sesame@example.com/a.csv?token=sesame"}`:         "example.com/a.csv",
		`{"path": ["/in/a.csv", "/in/b.csv"]}`:                                  "/in/a.csv and others",
		`{"path": "/tmp/` + job.InputFolderPrefix + `1/stdin.csv"}`:             "a pipe",
		`{}`: "the reader any",
	} {
		if got := sourceText(&job.Spec{Reader: job.Side{Plugin: "any", Config: []byte(config)}}); got != want {
			t.Errorf("%s: got %q, want %q", config, got, want)
		}
	}
}
