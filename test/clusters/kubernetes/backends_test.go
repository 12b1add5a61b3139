//go:build long

package kubernetes

import (
	"strings"
	"testing"
)

func TestRunMovesBetweenYARNAndKubernetesOnlyWhenItHasEnded(t *testing.T) {
	t.Parallel()
	on := sharedCluster(t)
	on.hadoop = shared.Hadoop(t)
	s, job := newSite(t, on, siteOptions{}), generatedJob(t, "both")
	for _, way := range [][2]string{{"kubernetes", "yarn"}, {"yarn", "kubernetes"}} {
		here, there := "--cluster="+way[0], "--cluster="+way[1]
		started := s.weft(t, "submit", job, "--run-id", "both", "-p", "rate=10", "--detach", here)
		started.Want(t, 0)
		application := strings.TrimSpace(started.Stdout)
		s.awaitOutput(t, "(1 running)", "status", "both", here)
		wantOutput(t, s.weft(t, "submit", job, "--run-id", "both", there), 11, application, "--cluster "+way[0])
		wantOutput(t, s.weft(t, "resume", "both", "--from-scratch", there), 11, application)
		wantOutput(t, s.weft(t, "kill", "both", there), 11, application)
		wantOutput(t, s.weft(t, "status", "both", there), 11, application)
		wantOutput(t, s.weft(t, "clean", "--yes", "-D", "clean.runs=0s", there), 0, "removed 0 files")
		wantOutput(t, s.weft(t, "kill", "both", here), 7)
	}
	if r := wantSucceeded(t, s.weft(t, "submit", job, "--run-id", "both", "-o", "json"), generatedRows); r.AMAttempts != 3 {
		t.Errorf("%d masters", r.AMAttempts)
	}
}

func TestActiveLocalRunIsNotSubmitted(t *testing.T) {
	t.Parallel()
	s, job := newStrictSite(t, siteOptions{}), generatedJob(t, "local")
	stateDir := "--state-dir=" + s.bucket.URI("staging")
	local := s.Start(t, s.call("run", job, "--run-id", "r", "-p", "rate=10", stateDir))
	s.awaitOutput(t, "(1 running)", "status", "r", stateDir)
	wantOutput(t, s.weft(t, "submit", job, "--run-id", "r"), 11, "another process is running it")
	wantOutput(t, s.weft(t, "kill", "r", stateDir), 7)
	local.Wait(t)
	wantSucceeded(t, s.weft(t, "submit", job, "--run-id", "r", "-o", "json"), generatedRows)
}
