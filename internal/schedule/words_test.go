package schedule

import "testing"

func TestTimesInWords(t *testing.T) {
	for _, c := range [][3]string{
		{"30 2 * * *", "every day at 02:30", "每天 02:30"},
		{"0 2,14 * * 1-5", "every Monday to Friday at 02:00 and 14:00", "每周一至周五 02:00、14:00"},
		{"0 2 * * 6,0", "every Saturday and Sunday at 02:00", "每周六、周日 02:00"},
		{"* * * * *", "every minute", "每分钟"},
		{"*/15 * * * *", "every 15 minutes", "每15分钟"},
		{"*/25 * * * *", "every hour at minute 0, 25 and 50", "每小时第0、25、50分"},
		{"@hourly", "every hour at minute 0", "每小时第0分"},
		{"5 */2 * * *", "every 2 hours at minute 5", "每2小时的第5分"},
		{"*/10 9-17 * * mon", "every Monday every 10 minutes of hour 9 to 17", "每周一 9至17点的每10分钟"},
		{"0 23 L * *", "on the last day of each month at 23:00", "每月最后一天 23:00"},
		{"0 0 1,15 1,7 *", "on day 1 and 15 of January and July at 00:00", "1月、7月1、15日 00:00"},
		{"0 0 13 * 5", "on day 13 of each month and every Friday at 00:00", "每月13日及每周五 00:00"},
		{"0 0 * 3-5 *", "every day in March to May at 00:00", "3月至5月的每天 00:00"},
		{"never", "", ""},
	} {
		if en, zh := Words(c[0], "en"), Words(c[0], "zh-CN"); en != c[1] || zh != c[2] {
			t.Errorf("%s: %q, %q", c[0], en, zh)
		}
	}
}
