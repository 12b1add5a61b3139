package module

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The other module runs the suite itself, so the compiler keeps both from the internal packages.
func TestOwnLogConforms(t *testing.T) {
	program(t, "journalweft")
	cmd := exec.CommandContext(t.Context(), "go", "test", "-trimpath", "-vet=off", "-count=1", "-v", "./journal")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "PASS: TestLogConforms/a_lost_position_is_reported") {
		t.Fatalf("go test: %v\n%s", err, out)
	}
}

func TestOwnLogIsSynced(t *testing.T) {
	environ, folder := []string{"HOME=" + t.TempDir()}, t.TempDir()
	file, target := filepath.Join(folder, "shop.jsonl"), "sqlite:"+filepath.Join(folder, "copy.db")+"/orders"
	write := func(flags int, text string) {
		f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|flags, 0o600)
		if err == nil {
			_, err = f.WriteString(text)
			f.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	change := func(table string, id int, rest string) string {
		return fmt.Sprintf(`{"table":%q,"id":%d,"at":%q,%s}`+"\n", table, id, time.Now().Format(time.RFC3339), rest)
	}
	sync := []string{"journalweft", "sync", "journal:" + file + "/orders", target, "--by=log", "--on-gap=fail"}
	has := func(want string) func(context.Context) error {
		return func(ctx context.Context) error {
			cmd := exec.CommandContext(ctx, program(t, "journalweft"), "copy", target, "-", "--format=jsonl")
			cmd.Env = environ
			out, err := cmd.Output()
			if got := strings.Join(strings.Fields(string(out)), " "); got != want {
				return fmt.Errorf("the target has %s; %v", got, err)
			}
			return nil
		}
	}

	write(os.O_TRUNC, "first\n"+change("orders", 1, `"value":"a"`)+change("orders", 2, `"value":"a","commit":true`))
	call(t, environ, 0, sync, "2 inserted")
	write(os.O_APPEND, change("orders", 1, `"deleted":true`)+change("carts", 9, `"value":"x"`)+change("orders", 2, `"value":"b","commit":true`)+
		change("orders", 3, `"value":"open"`))
	call(t, environ, 0, sync, "0 inserted, 1 updated, 1 deleted", "2 changes")

	follower := exec.Command(program(t, "journalweft"), append(sync[1:], "--every=100ms")...)
	follower.Env = environ
	if err := follower.Start(); err != nil {
		t.Fatal(err)
	}
	want := `{"id":2,"value":"b"} {"id":3,"value":"open"}`
	var err error
	for id := 4; id < 7 && err == nil; id++ {
		write(os.O_APPEND, change("orders", id, `"value":"c","commit":true`))
		want += fmt.Sprintf(` {"id":%d,"value":"c"}`, id)
		err = cluster.Await(t.Context(), rig.Timeout, "the follower", has(want))
	}
	_ = follower.Process.Signal(syscall.SIGTERM) // a follower that has ended has failed the wait
	_ = follower.Wait()                          // it ends with the code of a killed run
	if err != nil {
		t.Fatal(err)
	}

	write(os.O_TRUNC, "second\n"+change("orders", 2, `"value":"restored","commit":true`))
	call(t, environ, 2, sync, "the file was replaced")
	call(t, environ, 0, sync[:len(sync)-1], "0 inserted, 1 updated, 4 deleted")
}

func TestGuideShowsThisLog(t *testing.T) {
	page, err := os.ReadFile("../../../docs/internals/plugin-guide.md")
	if err != nil {
		t.Fatal(err)
	}
	for name, first := range map[string]string{"log.go": "package journal", "log_test.go": "func TestLogConforms"} {
		source, err := os.ReadFile("testdata/journal/" + name)
		if at := bytes.Index(source, []byte(first)); err != nil || at < 0 || !bytes.Contains(page, source[at:]) {
			t.Errorf("the guide does not show %s as it is: %v", name, err)
		}
	}
}
