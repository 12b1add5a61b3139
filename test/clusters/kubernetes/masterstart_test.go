//go:build long

package kubernetes

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestMasterCannotStart(t *testing.T) {
	t.Parallel()
	hostPath := "spec: {volumes: [{name: host, hostPath: {path: /}}]}"
	for name, c := range map[string]struct {
		defines   []string
		quota     map[string]string
		why, hint string
	}{
		"image":     {defines: []string{"kubernetes.image=localhost/none:1", "kubernetes.imagePullPolicy=Never"}, why: `"localhost/none:1" is not present`, hint: "check kubernetes.image"},
		"quota":     {quota: map[string]string{"limits.memory": "100Mi"}, why: "exceeded quota", hint: "describe quota"},
		"node":      {defines: []string{"kubernetes.masterCpu=4000"}, why: "Insufficient cpu", hint: "kubernetes.masterCpu"},
		"admission": {defines: []string{"kubernetes.masterTemplate=" + rig.File(t, "pod.yaml", hostPath)}, why: "violates PodSecurity", hint: "pod template"},
		"account":   {defines: []string{"kubernetes.serviceAccount=none"}, why: `serviceaccount "none" not found`, hint: "weft role"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, job := newStrictSite(t, siteOptions{quota: c.quota}), generatedJob(t, name)
			submit := func(run, limit string, more ...string) rig.Ran {
				args := append([]string{"submit", job, "--run-id", run, "-D", "kubernetes.startTimeout=" + limit}, more...)
				for _, define := range c.defines {
					args = append(args, "-D", define)
				}
				return s.weft(t, args...)
			}
			submit("alone", "25s", "--detach").Want(t, 0)
			submit("patient", "1h", "--detach").Want(t, 0)
			wantOutput(t, submit("followed", "25s"), 2, "the master cannot start yet", "no master has started within 25s", c.why, c.hint, "weft resume followed")
			wantOutput(t, s.awaitOutput(t, "FAILED", "status", "alone"), 2, "no master has started within 25s", c.why, c.hint)
			wantOutput(t, s.awaitOutput(t, c.why, "status", "patient"), 0, "ACCEPTED")
			wantOutput(t, s.weft(t, "clean", "-D", "clean.runs=0s"), 0, "it is active: weft-patient-")
			wantOutput(t, s.weft(t, "kill", "patient"), 7, "killed by user")
			s.awaitOutput(t, "RUN  JOB  STATE  PROGRESS", "list") // the heading of an empty list
			if name == "image" {
				wantSucceeded(t, s.weft(t, "resume", "alone", "-o", "json"), generatedRows)
			}
		})
	}
}

func TestRefusalsComeAtOnceForWhoMayCreatePods(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	wantOutput(t, s.weft(t, "submit", generatedJob(t, "early"), "-D", "kubernetes.serviceAccount=none"), 2, `serviceaccount "none" not found`, "weft role")
	if jobs := s.jobs(t); len(jobs) > 0 {
		t.Errorf("the Jobs are %v", jobs)
	}
}
