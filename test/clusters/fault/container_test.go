//go:build long

package fault

import (
	"context"
	"errors"
	"fmt"
	"path"
	"testing"
	"time"
)

var errNoAttempt = errors.New("no folder")

// attemptsFolder returns the parent of the attempt folders of generation 1, for a target that does not exist yet.
func (d *slowRun) attemptsFolder() string { return path.Dir(d.target) + "/.weft-" + d.run + "/g1" }

// awaitAttempt waits until the n-th attempt has made its folder.
func (d *slowRun) awaitAttempt(t *testing.T, n int) {
	t.Helper()
	d.weft.UntilDaemonSays(t, fmt.Sprintf("folder of attempt %d", n), func(ctx context.Context) error {
		entries, err := d.Entries(ctx, d.attemptsFolder())
		if err == nil && len(entries) < n {
			err = errNoAttempt
		}
		return err
	})
}

// killContainers kills three containers at random moments. The first one has an attempt.
func (d *slowRun) killContainers(t *testing.T) {
	t.Helper()
	random := newRandom(t)
	d.awaitAttempt(t, 2)
	var dead []string
	for range 3 {
		living := d.weft.Containers(t, d.Rig, d.app, 1, dead...)
		victim := living[random.IntN(len(living))]
		waitFor(time.Duration(random.Int64N(int64(1500 * time.Millisecond))))
		must(t, victim.Kill())
		dead = append(dead, victim.ID)
	}
}

// Containers die by SIGKILL at random moments. A split fails three times at most.
func TestF01KilledContainers(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 4, slots: 2, rowsPerSecond: 1500})
	d.killContainers(t)
	result := d.wantSuccess(t)
	t.Logf("%d splits in %d attempts", result.Splits, result.Attempts)
	if result.Attempts <= result.Splits {
		t.Errorf("%d splits in %d attempts: no kill hit an attempt", result.Splits, result.Attempts)
	}
}

// The run fails when the fourth attempt of a split is killed, and reports the cause.
func TestF01EveryAttemptKilled(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 1, slots: 1, rowsPerSecond: 500})
	for n := 1; n <= 4; n++ {
		d.awaitAttempt(t, n)
		for _, c := range d.weft.Containers(t, d.Rig, d.app, 1) {
			if err := c.Kill(); err != nil {
				t.Fatal(err)
			}
		}
	}
	d.wantFailure(t, 1, "error[E7008]", "137")
}

// Every container is killed as soon as it appears, usually before it has a split. The run fails and reports the cause.
func TestF01EveryContainerKilled(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 1, slots: 1, rowsPerSecond: 500})
	var dead []string
	for ; !d.weft.Ended() && len(dead) < 30; waitFor(20 * time.Millisecond) {
		living, _, err := d.Programs(d.app)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range living {
			if err := c.Kill(); err != nil {
				t.Fatal(err)
			}
			if len(dead) == 0 || dead[len(dead)-1] != c.ID {
				dead = append(dead, c.ID)
			}
		}
	}
	t.Logf("%d containers killed: %v", len(dead), dead)
	d.wantFailure(t, 1, "error[E7008]", "137")
}
