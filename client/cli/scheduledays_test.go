package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// scheduleInEach returns the result of weft schedule for each scheduler. reader and writer are further settings.
func scheduleInEach(t *testing.T, reader, writer string, args ...string) map[string]ran {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, ".weft-team"), 0o700); err != nil {
		t.Fatal(err)
	}
	file := write(t, filepath.Join(dir, "orders.json"), `{"weft": 1, "job": {"setting": {"timezone": "UTC"}, "content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:/data/shop.db", `+reader+`}},
		"writer": {"name": "txtfile", "parameter": {"fileFormat": "csv", `+writer+`}}}]}}`)
	results := map[string]ran{}
	for name, flags := range map[string]string{"cron": "", "systemd": "", "server": "--zone=UTC",
		"kubernetes": "-Dkubernetes.image=weft:1 -Dkubernetes.staging=s3://b/weft"} {
		line := append([]string{"schedule", file, "--for=" + name}, strings.Fields(flags)...)
		results[name] = weft(t, nil, append(line, args...)...)
	}
	return results
}

func TestScheduleAppendsEachDateOnce(t *testing.T) {
	const (
		daily, hourly = "--at=0 12 * * *", "--at=0 * * * *"
		appends       = `"path": "/data/orders"`
		replaces      = appends + `, "writeMode": "overwrite"`
	)
	where := func(condition string) string { return `"table": "orders", "where": "` + condition + `"` }
	ofDay := where("dt = '${dt}'")
	for name, c := range map[string]struct {
		reader, writer string
		args           []string
		code           int
		text           string
	}{
		"no value":            {ofDay, appends, []string{daily}, 2, "-p 'dt=${yesterday}'"},
		"hint followed":       {ofDay, appends, []string{daily, "-pdt=${yesterday}"}, 0, ""},
		"each hour":           {ofDay, appends, []string{hourly, "-pdt=${yesterday}"}, 2, "would be doubled"},
		"fixed parameter":     {ofDay, appends, []string{daily, "-pdt=2026-03-01"}, 2, "-p 'dt=${yesterday:yyyy-MM-dd}'"},
		"fixed and formatted": {where("at >= '${dt:yyyy-MM-dd}'"), appends, []string{daily, "-pdt=20260301"}, 2, "-p 'dt=${yesterday}'"},
		"fixed yesterday":     {where("dt = '${yesterday}'"), appends, []string{daily, "-pyesterday=20260301"}, 2, "fixed date 20260301"},
		"fixed in the job":    {where("dt = '20260301'"), appends, []string{daily}, 2, "write ${yesterday} in its place"},
		"fixed range":         {where("at >= '2026-03-01' AND at < '2026-03-02'"), appends, []string{daily}, 2, "fixed date 2026-03-02"},
		"fixed partition":     {where("true"), `"path": "/data/orders/dt=2026-03-01"`, []string{daily}, 2, "fixed date 2026-03-01"},

		"no date":            {where("true"), appends, []string{hourly}, 0, ""},
		"hour in the date":   {ofDay, appends, []string{hourly, "-pdt=${now:yyyyMMddHH}"}, 0, ""},
		"replaces each hour": {ofDay, replaces, []string{hourly, "-pdt=${yesterday}"}, 0, ""},
		"replaces fixed day": {ofDay, replaces, []string{daily, "-pdt=20260301"}, 0, ""},
		"incremental":        {ofDay + `, "increColumn": "id"`, appends, []string{daily, "-pdt=20260301"}, 0, ""},
		"second date moves":  {where("at >= '${since}' AND dt = '${yesterday}'"), appends, []string{daily, "-psince=20200101"}, 0, ""},
		"clock of source":    {where("at >= '${since}' AND dt = current_date"), appends, []string{daily, "-psince=20200101"}, 0, ""},
		"lower bound":        {where("at >= '2020-01-01'"), appends, []string{daily}, 0, ""},
		"never and always":   {where("deleted = '1970-01-01' AND ends = '2099-12-31'"), appends, []string{daily}, 0, ""},
		"unused parameter":   {where("true"), appends, []string{daily, "-pdt=20260301"}, 0, ""},
		"code of a region":   {where("region = ${region}"), appends, []string{daily, "-pregion=210102"}, 0, ""},
		"other variable":     {ofDay, replaces, []string{daily, "-pdt=${system.biz.date}"}, 0, "the value of dt keeps"},
	} {
		for scheduler, r := range scheduleInEach(t, c.reader, c.writer, c.args...) {
			t.Run(name+"/"+scheduler, func(t *testing.T) { r.want(t, c.code, c.text) })
		}
	}
}

func TestSchedulersThatStartLatePassThePlannedTime(t *testing.T) {
	results := scheduleInEach(t, `"table": "orders"`, `"path": "/data/dt=${dt}"`, "--at=0 23 * * *", "-pdt=${today}")
	results["cron"].want(t, 0, "-p 'dt=${today}'")
	results["systemd"].want(t, 0, `-p "dt=$${today}" --planned-time "0 23 * * *"`)
	results["kubernetes"].want(t, 0, "dt=$${today}", "--planned-time", "job/$(RUN_ID)")
}

func TestParameterFollowsThePlannedTime(t *testing.T) {
	p := newPipeUser(t)
	file := p.file("job.json", `{"weft": 1, "job": {"setting": {"timezone": "Asia/Shanghai"}, "content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "`+p.db+`", "table": "a"}},
		"writer": {"name": "txtfile", "parameter": {"fileFormat": "csv", "path": "`+p.home+`/out/dt=${dt}"}}}]}}`)
	night := []string{"run", file, "-pdt=${yesterday}", "--run-id=night", "--planned-time=2026-03-01T18:00:00Z"}
	p.weft("", night...).want(t, 0)
	p.weft("", night...).want(t, 0, "has succeeded before")
	if days, _ := filepath.Glob(p.home + "/out/dt=*"); len(days) != 1 || filepath.Base(days[0]) != "dt=20260301" {
		t.Errorf("the folders are %q, want dt=20260301", days)
	}
	p.weft("", "run", file, "-pdt=1", "--planned-time=2026-03-01").want(t, 2, "with its zone")
}
