package expr

import (
	"testing"
	"time"
)

func TestEveryDayOfTheCalendar(t *testing.T) {
	for days := int64(firstDay - 400); days <= finalDay+400; days++ {
		want := time.Unix(days*86_400, 0).UTC()
		_, week := want.ISOWeek()
		if y, m, d := civilOf(days); y != want.Year() || m != int(want.Month()) || d != want.Day() || weekOfYear(days) != week || weekday(days) != want.Weekday() {
			t.Fatalf("%s: got %d-%d-%d, week %d, %s", want, y, m, d, weekOfYear(days), weekday(days))
		}
		if inCalendar(days) != (want.Year() >= 0 && want.Year() <= 9999) {
			t.Fatalf("%s is at the wrong side of the limit", want)
		}
	}
}
