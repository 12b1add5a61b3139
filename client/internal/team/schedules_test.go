package team

import (
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func TestOnlyANewScheduleSpellsItsRunIDs(t *testing.T) {
	f := Folder{Jobs: t.TempDir()}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(f.Create())
	must(Write(f.Path(schedulesName), map[string]*scheduler.Schedule{"用户.json": {At: "@daily", Zone: "UTC"}}))
	removed := scheduler.Job{Runs: []*scheduler.Run{{ID: "json-47feabda-at-20270104", Kind: scheduler.Scheduled}}}
	must(Write(f.Path(RunsFolder, NameFor("库存.json")+".json"), removed))
	for file, want := range map[string]string{"orders.json": "", "用户.json": "", "库存.json": "json-47feabda",
		"销售/订单.json": "xiaoshou-dingdan.json-64acd1ec", "定单.json": "dingdan.json-c2e9a9b4"} {
		for range 2 {
			s := &scheduler.Schedule{At: "@hourly", Zone: "UTC"}
			_, err := f.SetSchedule(file, s)
			must(err)
			if s.RunName != want {
				t.Errorf("the runs of %s are named %q, want %q", file, s.RunName, want)
			}
		}
	}
}
