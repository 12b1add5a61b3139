package rig

import (
	"os/exec"
	"regexp"
	"testing"
	"time"
)

func TestWrongClocksAreAnHourOff(t *testing.T) {
	p := Program{Points: true, ClockSkew: time.Hour}
	defer p.Close()
	for container, want := range map[string]time.Duration{"": time.Hour, "container_1_0001_01_000002": -time.Hour} {
		cmd := exec.Command(p.Path(t), "run", "quickstart", "--verbose")
		cmd.Dir = t.TempDir()
		cmd.Env = []string{"HOME=" + cmd.Dir, "CONTAINER_ID=" + container}
		log, err := cmd.CombinedOutput()
		found := regexp.MustCompile(`time=(\S+)`).FindSubmatch(log)
		if err != nil || found == nil {
			t.Fatalf("%v\n%s", err, log)
		}
		if logged, err := time.Parse(time.RFC3339, string(found[1])); err != nil || time.Until(logged).Round(time.Hour) != want {
			t.Errorf("container %q logs the time %s (%v), want it %s off", container, found[1], err, want)
		}
	}
}
