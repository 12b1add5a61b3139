package dbrig

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"
)

// CopyTo runs weft copy, and checks its exit code. It returns what the copy prints, and its list as "kind: names".
func (d *Database) CopyTo(target *Database, code int, flags ...string) (out string, lacks []string) {
	t := target.T
	t.Helper()
	cmd, text := Job{T: t, Home: t.TempDir()}.Command(append([]string{"copy", d.URL(), target.URL(), "-o", "json", "--setting", "verify=checksum"}, flags...)...)
	var stdout bytes.Buffer
	cmd.Env, cmd.Stdout = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test"), &stdout
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code {
		t.Fatalf("weft copy %q ended with %v, want %d:\n%s%s", flags, err, code, text, &stdout)
	}
	var result struct {
		Lacks []struct {
			Kind  string
			Names []string
		}
	}
	if err := json.Unmarshal(stdout.Bytes(), &result); err != nil {
		t.Fatalf("%v:\n%s", err, &stdout)
	}
	for _, l := range result.Lacks {
		lacks = append(lacks, l.Kind+": "+strings.Join(l.Names, ", "))
	}
	return text.String() + stdout.String(), lacks
}

// CopySays is CopyTo for a copy that must print a text.
func (d *Database) CopySays(target *Database, code int, text string, flags ...string) {
	target.T.Helper()
	if out, _ := d.CopyTo(target, code, flags...); !strings.Contains(out, text) {
		target.T.Errorf("weft copy %q does not say %q:\n%s", flags, text, out)
	}
}

// Says runs weft with the passwords of the servers, and checks its exit code and its texts. Runs of spaces count as one.
func Says(t *testing.T, args []string, code int, texts ...string) {
	t.Helper()
	cmd, out := Job{T: t, Home: t.TempDir()}.Command(args...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code || strings.ContainsAny(out.String(), "\x1b\u202e") {
		t.Errorf("weft %q ended with %v, want %d and no control characters:\n%s", args, err, code, out)
		return
	}
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), text) {
			t.Errorf("weft %q does not say %q:\n%s", args, text, out)
		}
	}
}

// Diff returns the arguments of weft diff.
func (d *Database) Diff(target *Database, flags ...string) []string {
	return append([]string{"diff", d.URL(), target.URL()}, flags...)
}

// Streams syncs by log, and fails if any table has had a run of its own.
func (d *Database) Streams(target *Database, want string, flags ...string) {
	target.T.Helper()
	cmd, out := d.SyncCommand(target, ByLog(flags...)...)
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), want) || strings.Contains(out.String(), " attempt") && !strings.Contains(out.String(), " 0 in 0 attempts") {
		target.T.Fatalf("weft sync %q ended with %v, want %q from the stream alone:\n%s", flags, err, want, out)
	}
}

// SyncCommand returns weft sync with a new state folder.
func (d *Database) SyncCommand(target *Database, flags ...string) (*exec.Cmd, *bytes.Buffer) {
	cmd, text := Job{T: target.T, Home: target.T.TempDir()}.Command(append([]string{"sync", d.URL(), target.URL()}, flags...)...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	return cmd, text
}

// SyncSays runs weft sync, and checks its exit code and a text that it prints.
func (d *Database) SyncSays(target *Database, code int, want string, flags ...string) {
	target.T.Helper()
	cmd, out := d.SyncCommand(target, flags...)
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code || !strings.Contains(out.String(), want) {
		target.T.Fatalf("weft sync %q ended with %v, want %d and %q:\n%s", flags, err, code, want, out)
	}
}

// NoChanges is in the summary of a sync that has changed no row.
const NoChanges = " 0 inserted, 0 updated, 0 deleted"

// ByLog lets a sync fail if it would compare.
func ByLog(flags ...string) []string {
	return append([]string{"--by", "log", "--on-gap", "fail"}, flags...)
}

// WithSlot names the replication slot, whose default depends on the address of the target.
func (d *Database) WithSlot(flags []string) []string {
	if d.Plugin != "postgresql" {
		return flags
	}
	return append(flags, "--reader", "slot="+d.Name)
}
