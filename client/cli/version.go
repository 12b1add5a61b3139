package cli

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// build says what this program is.
type build struct {
	// Version is the release of weft.
	Version string `json:"version"`
	// Commit is the revision of the source.
	Commit string `json:"commit,omitempty"`
	// Time is when that revision was made.
	Time string `json:"time,omitempty"`
	// Go is the version of the compiler.
	Go string `json:"go"`
	// OS is the operating system.
	OS string `json:"os"`
	// Arch is the kind of processor.
	Arch string `json:"arch"`

	dirty string // "-dirty" if the source had uncommitted changes
}

// String gives the version with its commit. Pods compare it, because many commits have one version.
func (b build) String() string {
	commit := fmt.Sprintf("%.8s", b.Commit)
	if commit == "" || strings.Contains(b.Version, commit) { // a pseudo-version of Go has it already
		return b.Version
	}
	return b.Version + "+" + commit + b.dirty
}

// build returns the version of the options, or else that of Go's build info.
func (e *env) build() build {
	b := build{Version: e.Version, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH}
	if info, ok := debug.ReadBuildInfo(); ok {
		if b.Version == "" && info.Main.Version != "(devel)" {
			b.Version = info.Main.Version
		}
		for _, s := range info.Settings {
			switch s.Key {
			case "vcs.revision":
				b.Commit = s.Value
			case "vcs.time":
				b.Time = s.Value
			case "vcs.modified":
				if s.Value == "true" {
					b.dirty = "-dirty"
				}
			}
		}
	}
	b.Version = cmp.Or(b.Version, "development")
	return b
}

func newVersionCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Print the version of weft",
		Example: "  weft version -o json",
		Args:    args(cobra.NoArgs),
		RunE:    func(*cobra.Command, []string) error { return e.printVersion() },
	}
	withoutSettings(cmd)
	return cmd
}

func (e *env) printVersion() error {
	b := e.build()
	if e.output == "json" {
		return e.printJSON(b)
	}
	_, err := fmt.Fprintf(e.stdout, "weft %s %s %s/%s\n", b, b.Go, b.OS, b.Arch)
	return err
}
