//go:build long

package monitoring

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestRunsOnYARN(t *testing.T) {
	s := newSite(t, shared.Hadoop(t))
	slow := s.slowJob(rig.Params{"yarn": rig.Params{"maxMasterAttempts": 1}})
	target := s.rig.Target(t)
	quick := rig.Job{Name: "slow", Reader: s.mysql(rig.Params{"table": "slow"}), Writer: rig.Text(target, nil)}.File(t)
	detached, lost := rig.RunID("detached"), rig.RunID("lost")

	// No client sees the end of a detached run.
	s.weft("submit", quick, "--run-id", detached, "--detach").Want(t, 0)
	s.awaitPushed("succeeded")
	last := value(s.pushed(), "weft_last_success_timestamp_seconds")
	complete := s.takeEvents(2)[1]
	s.same(complete, "eventType", "COMPLETE", "outputs.0.name", target, "outputs.0.outputFacets.outputStatistics.rowCount", "100000")
	if namespace := complete.Get("outputs.0.namespace").Str; !strings.HasPrefix(namespace, "hdfs://localhost:") || last == "" {
		t.Errorf("namespace %s, last success %q", namespace, last)
	}
	s.weft("status", detached, "--watch").Want(t, 0)
	s.has([]string{s.written()}, "100000", "weft_rows_total", `"written"`)

	// The client reports a run that has lost its last ApplicationMaster.
	port := s.freePort()
	w := s.start("submit", slow, "--run-id", lost, "-D", "metrics.masterPorts="+port)
	s.has([]string{s.awaitServed(w, port)}, "1", "weft_containers")
	_, masters, err := s.rig.Programs(w.Application(t, s.rig, lost))
	s.must(err)
	s.must(masters[0].Kill())
	w.Wait(t).Want(t, 1)
	s.has([]string{s.pushed(), s.written()}, "1", "weft_run_state", `"failed"`)
	events := s.takeEvents(2)
	s.same(events[1], "eventType", "FAIL", "run.runId", events[0].Get("run.runId").Str, "job.name", "slow")

	// So does weft kill, even without the settings.
	s.weft("resume", lost, "--detach").Want(t, 0)
	start := s.takeEvents(1)[0]
	s.rig.Weft(t, "kill", lost).Want(t, 7)
	s.same(s.takeEvents(1)[0], "eventType", "ABORT", "run.runId", start.Get("run.runId").Str)
	s.has([]string{s.pushed()}, "1", "weft_run_state", `"killed"`)

	// A look at an older run does not replace the newer one.
	s.weft("status", detached, "--watch").Want(t, 0)
	s.has([]string{s.pushed(), s.written()}, "0", "weft_run_state", `"succeeded"`)
	if value(s.pushed(), "weft_last_success_timestamp_seconds") == "" {
		t.Error("the last success is lost")
	}
}
