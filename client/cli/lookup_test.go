package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
)

func TestRunsThatNobodyKnows(t *testing.T) {
	t.Parallel()
	y := newFakeYARN(t)
	other := y.submit(t, "", "SPARK").String()
	y.ended(t, "old", "application_1_0001", job.StateFailed, job.ReasonErrorLimit)
	if err := y.root.Run("cut").Create(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"status", "kill", "logs"} {
		y.weft(t, verb, "nosuch").want(t, errcode.ExitUnknown, "error[E6004]", "run nosuch", "weft list --all")
		y.weft(t, verb, "application_1_0009").want(t, errcode.ExitUnknown, "error[E6004]")
		y.weft(t, verb, other).want(t, errcode.ExitUsage, "error[E2001]", "SPARK")
		y.weft(t, verb).want(t, errcode.ExitUsage, "error[E2001]", "want one run id or application id")
	}
	// YARN has forgotten it; the folder has not.
	y.weft(t, "status", "old").want(t, errcode.ExitErrorLimit, "FAILED  old", "error[E4001]", "the master wrote")
	y.weft(t, "status", "cut").want(t, errcode.ExitUnknown, "error[E7005]", "never submitted", "submit the job again")
	if err := y.root.Run("cut").PutSpec(t.Context(), &job.Spec{Name: "orders"}); err != nil {
		t.Fatal(err)
	}
	y.weft(t, "status", "cut").want(t, errcode.ExitUnknown, "error[E7005]", "weft resume cut")
	y.weft(t, "list", "--state", "SLEEPING").want(t, errcode.ExitUsage, "ACCEPTED RUNNING")
	y.weft(t, "logs", "old", "--wait", "-1s").want(t, errcode.ExitUsage, "--wait")
	y.weft(t, "logs", "old", "-o", "json").want(t, errcode.ExitUsage, "logs are text")
}

// Somebody else's run of the same id is another run.
func TestRunIDsAreAUsersOwn(t *testing.T) {
	t.Parallel()
	y := newFakeYARN(t)
	id := y.submit(t, "shared", submit.ApplicationType).String()
	theirs := &fakeYARN{RM: y.RM, environ: []string{y.environ[0], "HADOOP_USER_NAME=bob", "WEFT_YARN_STAGING=file://" + t.TempDir()}}
	theirs.weft(t, "kill", "shared").want(t, errcode.ExitUnknown, "error[E6004]")
	theirs.weft(t, "status", id).want(t, errcode.ExitOK, "shared", "of ann")
	theirs.weft(t, "list", "--user", "bob").want(t, 0, "RUN")
	theirs.weft(t, "list", "--user", "ann").want(t, 0, "shared")
}
