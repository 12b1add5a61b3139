package schedule

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Systemd is the user's service manager. An entry is a service and a timer in Dir.
type Systemd struct {
	Shell
	Dir string
}

// timesKey keeps the times in the form of cron. systemd ignores keys with X-.
const timesKey = "X-WeftAt="

// unitWords quotes words for a unit file, where % begins a specifier.
func unitWords(words ...string) string {
	var quoted []string
	for _, word := range words {
		if job.ShellWord(word) != word {
			word = `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, `%`, `%%`).Replace(word) + `"`
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}

func (e Entry) units() (service, timer string) {
	service = fmt.Sprintf(`[Unit]
Description=Run of %s

[Service]
Type=oneshot
WorkingDirectory=%s/
Environment=%s
ExecStart=%s %s
`, e.Name, strings.ReplaceAll(strings.TrimSuffix(e.Dir, "/"), "%", "%%"), unitWords(e.Environ...),
		unitWords(e.Command[0]), strings.ReplaceAll(unitWords(e.Command[1:]...), "$", "$$"))
	timer = fmt.Sprintf(`[Unit]
Description=Schedule of %s
%s

[Timer]
OnCalendar=%s
AccuracySec=1s
Persistent=true

[Install]
WantedBy=timers.target
`, e.Name, timesKey+e.Times.String(), strings.Join(e.Times.calendars(), "\nOnCalendar="))
	return service, timer
}

func (s Systemd) files(name string) (service, timer string) {
	return filepath.Join(s.Dir, name+".service"), filepath.Join(s.Dir, name+".timer")
}

func (s Systemd) text(name, service, timer string) string {
	serviceFile, timerFile := s.files(name)
	return fmt.Sprintf("# %s\n%s\n# %s\n%s", serviceFile, service, timerFile, timer)
}

// Text implements Scheduler.
func (s Systemd) Text(e Entry) (string, error) {
	service, timer := e.units()
	return s.text(e.Name, service, timer), nil
}

func (s Systemd) control(ctx context.Context, args ...string) error {
	_, err := s.run(ctx, "", "systemctl", append([]string{"--user"}, args...)...)
	return err
}

// Install implements Scheduler.
func (s Systemd) Install(ctx context.Context, e Entry) error {
	if err := s.control(ctx, "daemon-reload"); err != nil { // without a manager nothing is written
		return err
	}
	if err := os.MkdirAll(s.Dir, 0o755); err != nil {
		return err
	}
	service, timer := e.units()
	serviceFile, timerFile := s.files(e.Name)
	if err := errors.Join(os.WriteFile(serviceFile, []byte(service), 0o644), os.WriteFile(timerFile, []byte(timer), 0o644)); err != nil {
		return err
	}
	if err := s.control(ctx, "enable", e.Name+".timer"); err != nil { // it reloads the units
		return err
	}
	return s.control(ctx, "restart", e.Name+".timer")
}

// Find implements Scheduler. It reads the timer through the link that enables it.
func (s Systemd) Find(_ context.Context, name string) (times, text string, err error) {
	timer, err := os.ReadFile(filepath.Join(s.Dir, "timers.target.wants", name+".timer"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", "", nil
	}
	serviceFile, _ := s.files(name)
	service, serviceErr := os.ReadFile(serviceFile)
	_, times, _ = strings.Cut(string(timer), timesKey)
	times, _, _ = strings.Cut(times, "\n")
	return times, s.text(name, string(service), string(timer)), errors.Join(err, serviceErr)
}

var nameOfTimer = lazyregexp.New(`^(` + entryName + `)\.timer$`)

// Names implements Scheduler.
func (s Systemd) Names(context.Context) (names []string, _ error) {
	files, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, file := range files {
		if found := nameOfTimer().FindStringSubmatch(file.Name()); found != nil {
			names = append(names, found[1])
		}
	}
	return names, err
}

// Remove implements Scheduler. An active run goes on.
func (s Systemd) Remove(ctx context.Context, name string) error {
	if err := s.control(ctx, "disable", "--now", name+".timer"); err != nil {
		return err
	}
	service, timer := s.files(name)
	return errors.Join(os.Remove(timer), os.Remove(service), s.control(ctx, "daemon-reload"))
}
