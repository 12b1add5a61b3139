package am_test

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

var ignoresCondition = flag.Bool("ignore-condition", false, "TestSimulationOnAStore gets a store without conditional writes, and must fail")

// TestSimulationOnAStore is TestSimulation with the run folder on an object store. Without the flag -seeds it has fewer lives.
func TestSimulationOnAStore(t *testing.T) {
	n := 60
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "seeds" {
			n = *seeds
		}
	})
	simulate(t, n, (*simulation).useStore)
}

// The simulation notices two masters that both write.
func TestAStoreWithoutConditionsFailsTheSimulation(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSimulationOnAStore$", "-test.failfast",
		"-ignore-condition", "-seed=1", "-seeds=2000").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "--- FAIL: TestSimulationOnAStore/") {
		t.Fatalf("no life has failed: %v\n%s", err, out)
	}
}

// useStore moves the run folder to a store on which each request takes a while.
func (s *simulation) useStore() {
	s.note("state on a store")
	bucket := mem.NewBucket(mem.BucketOptions{IgnoresCondition: *ignoresCondition, NoCheck: true, LosesAnswers: s.pick(2) == 0,
		Request: func(op, name string) {
			if op != "open" || path.Ext(name) != ".json" { // containers read these under a mutex, which would stop the clock
				_ = wait(context.Background(), s.below(30*time.Millisecond))
			}
		}})
	if err := (checkpoint.Root{FS: bucket, Dir: "/weft"}).Run("r1").Create(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	s.yard.states = func(a *attempt) fsys.FS {
		if a == nil {
			return bucket
		}
		client := bucket.Client()
		context.AfterFunc(a.ctx, client.Crash)
		return s.files(a, &lateBucket{client, bucket, s})
	}
}

// lateBucket is a store at which some conditional writes arrive seconds late, even after the death of their master.
type lateBucket struct {
	*mem.Bucket
	server *mem.Bucket
	s      *simulation
}

func (b *lateBucket) PutOnce(ctx context.Context, name string, data []byte) error {
	if ctx.Err() != nil || !b.s.trouble(8) {
		return b.Bucket.PutOnce(ctx, name, data)
	}
	b.s.note("write late")
	answer := make(chan error, 1)
	b.s.yard.running.Go(func() {
		_ = wait(context.Background(), b.s.below(4*time.Second))
		answer <- b.server.PutOnce(context.Background(), name, data)
	})
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// checkFolder checks that the run folder says what the last master has reported. weft verify and weft dirty rely on it.
func (s *simulation) checkFolder(result *job.Result) {
	s.yard.running.Wait()
	ctx, root := s.t.Context(), checkpoint.Root{FS: s.yard.states(nil), Dir: "/weft"}
	runs, err := root.Run("r1").TableRuns(ctx, "r1")
	if err != nil {
		s.t.Fatal(err)
	}
	written := int64(0)
	for _, run := range append(runs, "r1") {
		state, err := checkpoint.ReadState(ctx, root.Run(run))
		if err != nil {
			s.t.Fatalf("journal of %s: %v", run, err)
		}
		counters, _ := checkpoint.Totals(state.Units(s.fixture.Splits))
		written += counters.RowsWritten
	}
	if written != result.RowsWritten {
		s.t.Errorf("the journal has %d rows, the result %d", written, result.RowsWritten)
	}
}
