package jobfile

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

const jobOfDay = `"job": {"setting": {"speed": {"channel": 1}}, "content": [{
	"reader": {"name": "mysqlreader", "parameter": {"where": "dt = '${day}'"}}, "writer": {"name": "streamwriter"}}]}`

func TestScheduleGivesDefaultsAndLeavesTheJobAsItIs(t *testing.T) {
	const schedule = `"schedule": {"at": "0 2 * * *", "zone": "UTC", "params": {"day": "${yesterday}"}},`
	for _, head := range []string{`{"weft": 1,`, `{`} {
		for _, day := range []string{"", "20260101"} {
			usesClock := false
			o := Options{Now: testNow, UsesClock: &usesClock}
			plain := Options{Now: testNow, Params: map[string]string{"day": "${yesterday}"}}
			if day != "" {
				o.Params = map[string]string{"day": day}
				plain.Params = o.Params
			}
			got, found := Parse("a.json", []byte(head+schedule+jobOfDay+"}"), o)
			want, _ := Parse("a.json", []byte(head+jobOfDay+"}"), plain)
			if got == nil || !reflect.DeepEqual(got, want) || usesClock != (day == "") {
				t.Errorf("%s with the day %q: uses the clock %t, %v\ngot  %+v\nwant %+v", head, day, usesClock, found, got, want)
			}
		}
	}
}

func TestMistakesOfASchedule(t *testing.T) {
	checkTimes := func(at string) error {
		if at == "noon" {
			return errors.New("want five fields")
		}
		return nil
	}
	for schedule, want := range map[string]string{
		`"0 2 * * *"`:                       "an object",
		`{"at": "noon", "zone": "UTC"}`:     "want five fields",
		`{"at": "0 2 * * *"}`:               "time zone",
		`{"afer": ["a.json"]}`:              `"after"`,
		`{"after": ["../a.json"]}`:          "no name of a job file",
		`{"params": {"the day": "${now}"}}`: "name of a variable",
	} {
		text := `"schedule": ` + schedule + "," + jobOfDay + "}"
		if _, err := ReadSchedule("a.json", []byte("{"+text), checkTimes); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", schedule, err, want)
		}
		o := Options{Params: map[string]string{"day": "1"}, CheckTimes: checkTimes}
		if _, found := Parse("a.json", []byte(`{"weft": 1,`+text), o); !diag.Failed(found) {
			t.Errorf("%s: a native job loads", schedule)
		}
		if spec, found := Parse("a.json", []byte("{"+text), o); spec == nil || len(found) == 0 {
			t.Errorf("%s: a job of DataX must load with a warning, but has %v", schedule, found)
		}
	}
}
