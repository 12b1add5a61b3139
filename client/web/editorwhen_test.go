package web

import (
	"fmt"
	"strings"
	"testing"
)

func TestWizardWarnsOfAJobThatCannotBeRepeated(t *testing.T) {
	u := newTestUI(t)
	u.writeJob("a.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [{"match": "*"}]}]}}`, mappedDatabase(t), mappedDatabase(t)))
	w := u.openWizard("?file=a.json&step=review")
	w.has(w.Form, `value="once" checked`)
	w.has(w.use("when-continuous", "continuous").Form, `value="continuous" checked`, `value="1m"`, "Only a sync or an incremental job")
	w.has(w.use("when-schedule", "schedule").Form, "append all rows again", `id="editor-schedule"`)
	w.has(w.send("go", "target").send("go", "review").Form, `value="schedule" checked`)
	if strings.Contains(w.Text, "every") {
		t.Errorf("the scheduled job also repeats itself:\n%s", w.Text)
	}
}
