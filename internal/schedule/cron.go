package schedule

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Cron is the user's crontab. A comment at the end of a line names its entry.
type Cron struct{ Shell }

// maxCronCommand is the longest command that Debian's cron takes.
const maxCronCommand = 998

// cronWords quotes words for cron and then for the shell. Cron reads % as a line break. Its versions disagree on two
// backslashes in a row, so empty quotes follow each.
func cronWords(words ...string) string {
	var quoted []string
	for _, word := range words {
		if job.ShellWord(word) != word {
			word = "'" + strings.NewReplacer(`'`, `'\''`, `\`, `\''`, `%`, `\%`).Replace(word) + "'"
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}

// Text implements Scheduler.
func (Cron) Text(e Entry) (string, error) {
	if err := e.Times.refuseLastDay("cron"); err != nil {
		return "", err
	}
	command := fmt.Sprintf("(umask 077; mkdir -p %s) && cd %s && env %s %s >>%s 2>&1 # %s",
		cronWords(filepath.Dir(e.Log)), cronWords(e.Dir), cronWords(e.Environ...), cronWords(e.Command...), cronWords(e.Log), e.Name)
	if len(command) > maxCronCommand {
		return "", fmt.Errorf("the command has %d bytes, and cron takes %d: move settings into the site file, or use systemd", len(command), maxCronCommand)
	}
	return e.Times.String() + " " + command + "\n", nil
}

// read divides the crontab into the lines of an entry and all others.
func (c Cron) read(ctx context.Context, name string) (own, others string, err error) {
	table, err := c.run(ctx, "", "crontab", "-l")
	if err != nil && !strings.Contains(err.Error(), "no crontab for") { // an unread crontab must not be replaced
		return "", "", err
	}
	for line := range strings.Lines(table) {
		line = strings.TrimSuffix(line, "\n") + "\n"
		if bare := strings.TrimSpace(line); strings.HasSuffix(bare, " # "+name) && !strings.HasPrefix(bare, "#") {
			own += line
		} else {
			others += line
		}
	}
	return own, others, nil
}

func (c Cron) replace(ctx context.Context, name, line string) error {
	_, others, err := c.read(ctx, name)
	if err == nil {
		_, err = c.run(ctx, others+line, "crontab", "-")
	}
	return err
}

// Install implements Scheduler.
func (c Cron) Install(ctx context.Context, e Entry) error {
	line, err := c.Text(e)
	if err != nil {
		return err
	}
	return c.replace(ctx, e.Name, line)
}

// Find implements Scheduler.
func (c Cron) Find(ctx context.Context, name string) (times, text string, err error) {
	text, _, err = c.read(ctx, name)
	if isWithoutCron(err) {
		return "", "", nil
	}
	words, count := strings.Fields(text), len(fieldForms)
	if strings.HasPrefix(text, "@") {
		count = 1
	}
	return strings.Join(words[:min(count, len(words))], " "), text, err
}

func isWithoutCron(err error) bool {
	return err != nil && (errors.Is(err, exec.ErrNotFound) || strings.Contains(err.Error(), "not allowed to use"))
}

var nameInLine = lazyregexp.New(`(?m) # (` + entryName + `)\s*$`)

// Names implements Scheduler.
func (c Cron) Names(ctx context.Context) (names []string, _ error) {
	_, table, err := c.read(ctx, "")
	if isWithoutCron(err) {
		return nil, nil
	}
	for _, found := range nameInLine().FindAllStringSubmatch(table, -1) {
		names = append(names, found[1])
	}
	return names, err
}

// Remove implements Scheduler.
func (c Cron) Remove(ctx context.Context, name string) error { return c.replace(ctx, name, "") }
