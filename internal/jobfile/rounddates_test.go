package jobfile

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestRoundResolvesTheDatesOfItsJob(t *testing.T) {
	start, round := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC), time.Date(2026, 3, 2, 16, 30, 0, 0, time.UTC)
	const syncs, newFiles = `, "writeMode": "sync"`, `, "newFiles": true`
	for name, c := range map[string]struct {
		setting, reader, writer, transform string
		want                               []string
		remark                             string
	}{
		"partition":           {writer: `"partition": ["dt=${today}", "old=20260301"]`, want: []string{"dt=20260303", "old=20260301", `"today":"20260303"`}},
		"parameter":           {writer: `"path": "hdfs://ns/${dt}/${dt:yyyy-MM-dd:-1d}"`, want: []string{"hdfs://ns/20260302/2026-03-01"}},
		"day of the source":   {reader: `"where": "dt = '${today}'"`, want: []string{"dt = '20260303'"}},
		"range":               {reader: `"where": "d >= ${yesterday} AND d < ${today}"`, want: []string{"20260302 AND", "20260303"}},
		"column":              {transform: `"columns": {"dt": "'${today}'"}`, want: []string{"'20260303'"}},
		"day of a sync":       {reader: `"where": "d >= ${today}"`, writer: `"table": "t_${today}"` + syncs, want: []string{"= 20260303", "t_20260303"}},
		"files into a day":    {setting: newFiles, writer: `"path": "/out/dt=${today}"`, want: []string{"dt=20260303"}},
		"files of a day":      {setting: newFiles, reader: `"path": "/in/${today}"`, writer: `"table": "t_${today}"`, want: []string{"/in/20260303", "t_20260303"}},
		"start of a position": {reader: `"startLocation": "${today}"`, writer: `"path": "/${today}"`, want: []string{`"20260301"`, "/20260303"}},
		"lower bound":         {reader: `"where": "at >= '${now}'"`, writer: `"path": "/${today}"`, want: []string{"'20260301180000'", "/20260303"}, remark: "lower bound"},
		"time in a sync":      {transform: `"columns": {"at": "'${now}'"}`, writer: `"table": "t"` + syncs, want: []string{"'20260301180000'"}},
		"files into a table":  {setting: newFiles, writer: `"table": "t_${today}"`, want: []string{"t_20260301"}, remark: "all files again"},
		"files into a folder": {setting: newFiles, writer: `"path": "/out/pay-${today}"`, want: []string{"pay-20260301"}, remark: "all files again"},
		"number":              {reader: `"day": ${today}`, writer: `"path": "/${today}"`, want: []string{"/20260301"}, remark: "the date in day"},
		"secret":              {writer: `"url": "ftp://u:sesame@h/${today}"`, want: []string{"h/20260301"}, remark: "the date in url"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.transform != "" {
				c.transform = `"transform": {` + c.transform + `},`
			}
			spec, found := Parse("job.json", []byte(`{"weft": 1, "job": {"setting": {"every": "5m", "timezone": "Asia/Shanghai"`+c.setting+`}, "content": [{`+c.transform+`
				"reader": {"name": "a", "parameter": {`+c.reader+`}}, "writer": {"name": "b", "parameter": {`+c.writer+`}}}]}}`),
				Options{Now: start, Params: map[string]string{"dt": "${yesterday}"}})
			if spec == nil {
				t.Fatal(found)
			}
			var remarks string
			for _, d := range found {
				if strings.Contains(d.Text, "all rounds") {
					remarks += d.Text
				}
			}
			if !strings.Contains(remarks, c.remark) || c.remark == "" && remarks != "" {
				t.Errorf("the loader says %q, want %q", remarks, c.remark)
			}
			dated, err := WithDatesAt(spec, round)
			if err != nil {
				t.Fatal(err)
			}
			text, err := json.Marshal([]any{dated.Reader, dated.Writer, dated.Transforms, dated.Variables})
			for _, want := range c.want {
				if !strings.Contains(string(text), want) || err != nil {
					t.Errorf("%s lacks %s: %v", text, want, err)
				}
			}
			if d := dated.Dates; d != nil && (!d.Until.Equal(time.Date(2026, 3, 3, 16, 0, 0, 0, time.UTC)) || !d.HasTextsOf(spec.Dates)) {
				t.Errorf("the dates hold until %v, want the next midnight and the same texts: %v", d.Until, d.Texts)
			}
		})
	}
}
