package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Oozie kills with an action what bears the tags of its children, and shows the applications that the launcher's folder names.
func TestSubmitInAnActionOfOozie(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	action := filepath.Join(t.TempDir(), "action.xml")
	y.environ = append(y.environ, "OOZIE_ACTION_CONF_XML="+action)
	y.weft(t, "submit", filesJob(t, "{}"), "--detach").want(t, errcode.ExitOK, "Oozie will not find", action)
	const settings = `<configuration><property><name>oozie.child.mapreduce.job.tags</name><value>oozie-0a1b</value></property>
		<property><name>mapreduce.job.tags</name><value>team,night</value></property>
		<property><name>oozie.shell.capture-output</name><value>CAPTURED</value></property></configuration>`
	write(t, action, strings.Replace(settings, "CAPTURED", "false", 1))
	var ids []string
	for range 2 {
		ids = append(ids, strings.TrimSpace(y.weft(t, "submit", filesJob(t, `{"yarn": {"tags": ["own"]}}`), "--detach").stdout))
	}
	for _, app := range y.applications(t) {
		if slices.Contains(ids, app.ID.String()) && !strings.Contains(strings.Join(app.Tags, ","), "oozie-0a1b,team,night,own") {
			t.Errorf("tags %q", app.Tags)
		}
	}
	write(t, action, strings.Replace(settings, "CAPTURED", "true", 1)) // Oozie would lose the output for the ids
	y.weft(t, "submit", filesJob(t, "{}"), "--detach").want(t, errcode.ExitOK)
	children, err := os.ReadFile(filepath.Join(filepath.Dir(action), "externalChildIDs"))
	if want := strings.Join(ids, ","); err != nil || string(children) != want {
		t.Errorf("children %q, %v; want %q", children, err, want)
	}
}
