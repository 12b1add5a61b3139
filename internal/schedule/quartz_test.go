package schedule

import (
	"strings"
	"testing"
)

func TestQuartzIsTranslated(t *testing.T) {
	for quartz, want := range map[string]string{
		"0 30 2 * * ?":        "30 2 * * *",
		"00 00 02 1/1 * ? *":  "0 2 * * *",
		"15 0/5 * * * ?":      "*/5 * * * *",
		"0 3/20 22-2 * * ?":   "3,23,43 0-2,22,23 * * *",
		"0 0 2 ? * 1":         "0 2 * * 0",
		"0 0 2 ? JAN-MAR 2-6": "0 2 * 1-3 1-5",
		"0 0 2 ? * FRI-MON":   "0 2 * * 0,1,5,6",
		"0 0 2 ? * L":         "0 2 * * 6",
		"0 59 23 L * ?":       "59 23 L * *",
	} {
		if times, err := ParseTimes(quartz); err != nil || times.String() != want {
			t.Errorf("%s: %s, %v", quartz, times, err)
		}
	}
}

func TestQuartzIsRefusedWithTheReason(t *testing.T) {
	for quartz, want := range map[string]string{
		"* 0 2 * * ?":         "at most once a minute",
		"0 0 2 * * ? 2031":    "no years",
		"0 0 2 15W * ?":       "nearest working day",
		"0 0 2 L-2 * ?":       "days before it",
		"0 0 2 ? * 6#3":       "one of the weeks",
		"0 0 2 ? * 6L":        "one of the weeks",
		"0 0 2 * * 1":         "must be ?",
		"0 0 2 ? * 0":         "from 1 to 7",
		"0 0 2 ? * MON-FRI/2": "step after a name",
	} {
		if _, err := ParseTimes(quartz); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", quartz, err)
		}
	}
}

func TestLastDayIsRefusedWhereItIsUnknown(t *testing.T) {
	times, _ := ParseTimes("0 2 L * *")
	_, ofCron := Cron{}.Text(Entry{Times: times})
	_, ofCronJob := CronJob{Times: times}.Text()
	for _, err := range []error{ofCron, ofCronJob} {
		if err == nil || !strings.Contains(err.Error(), "has no L") {
			t.Errorf("got %v", err)
		}
	}
}
