package monitor

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	pages "github.com/weft-hadoop/weft/test/repo/reference"
)

func TestReferenceOfMetrics(t *testing.T) {
	f := figuresWithAllMetrics()
	ofRun := string(f.ofRun()) + string(f.ofSuccesses())
	ofServer := string(Server{Jobs: []ServerJob{{Name: "orders", File: "orders.json"}}}.Metrics())
	for _, file := range []string{"metrics.go", "server.go"} {
		for _, m := range declaredMetric.FindAllStringSubmatch(pages.Read(t, "client/internal/backend/monitor/"+file), -1) {
			if !strings.Contains(ofRun+ofServer, "# HELP "+m[1]+" ") {
				t.Errorf("the page would lack %s, because the figures of this test give it no sample", m[1])
			}
		}
	}
	page := pages.NewPage("metrics.md", "Metrics for Prometheus", "the help texts of the metrics in `client/internal/backend/monitor`")
	page.Add("[Schedule and monitor](../guide/12-schedule-and-monitor.md) shows how to turn the metrics on.")
	page.Add("## Metrics of a run",
		"Each metric has the label `weft_job`, which is the name of the job. The values are those of the job's newest run, so counters begin at 0 with each run.",
		"Only `metrics.maxTables` tables get series of their own: first the failed ones, then those with dirty rows, then the others by name. "+
			"The figures of the job always count all tables.", tableOfMetrics(ofRun))
	page.Add("## Metrics of the team's server",
		"`weft ui --listen` serves these at `/metrics`, for the token of a viewer. Each metric of a job also has the label `weft_job`.", tableOfMetrics(ofServer))
	page.WantCurrent(t)
}

var (
	declaredMetric = regexp.MustCompile(`\("(weft_\w+)",`)
	metricFamily   = regexp.MustCompile(`# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n((?:weft_.*\n)+)`)
	metricLabel    = regexp.MustCompile(`(\w+)="([^"]*)"`)
)

// figuresWithAllMetrics returns figures that give each metric a sample.
func figuresWithAllMetrics() *figures {
	const table = "orders"
	at, changes := time.Unix(1000, 0), &plugins.Changes{}
	return &figures{
		job: "shop", maxTables: 1, changes: changes,
		tables:    []job.TableResult{{Table: table, Changes: changes}},
		log:       &changelog.Report{ComparedTables: []changelog.ComparedTable{{Table: table}}, Audit: []audit.Status{{Table: table, Proved: at}}},
		successes: checkpoint.Successes{Job: at, Tables: map[string]time.Time{table: at}},
	}
}

func tableOfMetrics(metrics string) string {
	var rows []string
	for _, m := range metricFamily.FindAllStringSubmatch(metrics, -1) {
		name, help, kind, samples := m[1], m[2], m[3], m[4]
		rows = append(rows, pages.Row(pages.Code(name), kind, labelsOf(samples), pages.Escape(help)))
	}
	return pages.Table("metric | type | labels | meaning", rows...)
}

// labelsOf names the labels of a metric. A label with several values in the samples has a fixed set, and gets it listed.
func labelsOf(samples string) string {
	var labels []string
	values := map[string][]string{}
	for _, m := range metricLabel.FindAllStringSubmatch(samples, -1) {
		name, value := m[1], m[2]
		if name != jobLabel && values[name] == nil {
			labels = append(labels, name)
		}
		if !slices.Contains(values[name], value) {
			values[name] = append(values[name], value)
		}
	}
	for i, name := range labels {
		if labels[i] = pages.Code(name); len(values[name]) > 1 {
			labels[i] += " (" + strings.Join(values[name], ", ") + ")"
		}
	}
	return strings.Join(labels, ", ")
}
