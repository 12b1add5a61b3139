// Package audit records who did what on the server of a team. Each month has one file with a line of JSON for each event.
package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
)

// Event is the kind of an Entry.
type Event string

// The events.
const (
	Login       Event = "login"
	FailedLogin Event = "failed-login"
	Logout      Event = "logout"
	// Request is recorded before a request that changes something or connects. Failure follows if it has failed.
	Request Event = "request"
	Failure Event = "failure"
	// Refusal is a request for which the user lacks the role.
	Refusal Event = "refusal"
	// View is an answer that may have values of rows.
	View  Event = "view"
	Save  Event = "save"
	Start Event = "start"
	// Command is a change from a shell.
	Command Event = "command"
)

// Entry is one line of the log. It has no secret and no value of a row.
type Entry struct {
	Time    time.Time `json:"time"`
	Event   Event     `json:"event"`
	User    string    `json:"user,omitempty"`
	Address string    `json:"address,omitempty"`
	// Action is a route or a command. Subject names its job file, run, connection or account.
	Action  string `json:"action,omitempty"`
	Subject string `json:"subject,omitempty"`
}

// Log is the audit log of a team. Several processes may add to it.
type Log struct {
	Folder team.Folder
}

const (
	folderName = "audit"
	extension  = ".jsonl"
)

// Add returns when the entry is on the disk. It sets the time.
func (l Log) Add(e Entry) error {
	e.Time = time.Now().UTC()
	e.Subject = fmt.Sprintf("%.500s", e.Subject)
	if err := l.write(e); err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}
	return nil
}

func (l Log) write(e Entry) error {
	line, err := json.Marshal(e)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.Folder.Path(folderName), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(l.Folder.Path(folderName, e.Time.Format("2006-01")+extension), os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	last, err := readEnd(file, 1)
	if len(last) > 0 && last[0] != '\n' { // a full disk has cut the last line
		line = append([]byte{'\n'}, line...)
	}
	if err == nil {
		_, err = file.Write(append(line, '\n'))
	}
	return errors.Join(err, file.Sync(), file.Close())
}

// recentBytes is how much of the log Recent reads.
const recentBytes = 4 << 20

// Recent returns the end of the log, the newest entry first.
func (l Log) Recent() (entries []Entry, _ error) {
	files, err := os.ReadDir(l.Folder.Path(folderName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	left := int64(recentBytes)
	for _, month := range slices.Backward(files) {
		if left == 0 || !strings.HasSuffix(month.Name(), extension) {
			continue
		}
		file, err := os.Open(l.Folder.Path(folderName, month.Name()))
		if err != nil {
			return nil, err
		}
		text, err := readEnd(file, left)
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		left -= int64(len(text))
		for _, line := range slices.Backward(bytes.Split(text, []byte{'\n'})) {
			var e Entry
			if json.Unmarshal(line, &e) == nil { // the first line may be incomplete
				entries = append(entries, e)
			}
		}
	}
	return entries, nil
}

func readEnd(file *os.File, most int64) ([]byte, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	size := min(info.Size(), most)
	return io.ReadAll(io.NewSectionReader(file, info.Size()-size, size))
}
