package schedule

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Entry is a command with its times. Its texts must have no control characters.
type Entry struct {
	Name  string
	Times Times
	// Dir is the working folder, and Log the file to which cron appends the output.
	Dir, Log         string
	Environ, Command []string
}

// NameOf returns the name of the schedule of a job file, given by its absolute path. All schedulers accept it.
func NameOf(file string) string {
	isOther := func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') }
	base := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	name := strings.Join(strings.FieldsFunc("weft-"+strings.ToLower(base), isOther), "-")
	return fmt.Sprintf("%.36s-%.4x", name, sha256.Sum256([]byte(file)))
}

// Scheduler is cron or systemd, for one user of this machine.
type Scheduler interface {
	// Text returns what Install would store.
	Text(e Entry) (string, error)
	// Install adds an entry, or replaces the one with its name.
	Install(ctx context.Context, e Entry) error
	// Find returns the times and the text of an active entry. text is empty if there is none.
	Find(ctx context.Context, name string) (times, text string, err error)
	// Names lists the entries that Find may find.
	Names(ctx context.Context) ([]string, error)
	// Remove removes an entry that Find has found.
	Remove(ctx context.Context, name string) error
}

// Shell is the environment in which the programs of the schedulers are called.
type Shell struct {
	Path    string
	Environ []string
}

// run returns the output of a program. The error has its message in English, or wraps exec.ErrNotFound.
func (s Shell) run(ctx context.Context, input, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for _, dir := range filepath.SplitList(s.Path) {
		file, err := exec.LookPath(filepath.Join(dir, program))
		if err != nil || !filepath.IsAbs(dir) {
			continue
		}
		var message strings.Builder
		cmd := exec.CommandContext(ctx, file, args...)
		cmd.Env = slices.Concat(s.Environ, []string{"LC_ALL=C"})
		cmd.Stdin, cmd.Stderr = strings.NewReader(input), &message
		out, err := cmd.Output()
		if err != nil {
			return "", fmt.Errorf("%s %s: %s (%w)", program, strings.Join(args, " "), strings.TrimSpace(message.String()), err)
		}
		return string(out), nil
	}
	return "", fmt.Errorf("%s: %w", program, exec.ErrNotFound)
}

// entryName matches the results of NameOf.
const entryName = `weft[a-z0-9-]*-[0-9a-f]{8}`

var scheduledFile = lazyregexp.New(` (?:run|submit) (["']?/.*?) --scheduled`)

// FileIn returns the job file in the text of an entry, as its scheduler quotes it; "" if somebody has changed the command.
func FileIn(text string) string {
	if found := scheduledFile().FindStringSubmatch(text); found != nil {
		return found[1]
	}
	return ""
}
