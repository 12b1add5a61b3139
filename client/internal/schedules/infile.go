package schedules

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// scheduleInFile returns nil if a file has no schedule, or one with a mistake. Whoever loads the file reports that.
func scheduleInFile(file string) *jobfile.Schedule {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe cannot be read again
		return nil
	}
	text, _ := diag.ReadAtMost(file, diag.MaxFileBytes)
	s, _ := jobfile.ReadSchedule(file, text, nil)
	return s
}

// Change gives a key of the "schedule" in a job file a new value. A nil Value removes the key.
type Change struct {
	Key   jobtext.Path
	Value any
}

// NoStarts returns the changes that end a schedule. Its variables stay, because a start by hand takes them too.
func NoStarts() []Change { return []Change{{Key: jobtext.Path{"at"}}, {Key: jobtext.Path{"after"}}} }

var (
	yamlSchedule = lazyregexp.New(`(?m)^["']?schedule["']?[ \t]*:.*(?:(?:\n(?:#.*)?)*\n[ \t]+.*)*`)
	yamlJob      = lazyregexp.New(`(?m)^["']?job["']?[ \t]*:`)
)

// Changed returns the text of a job file with some changes of its schedule. The text has plain line ends. All else stays
// as it is, except that the schedule of a job in YAML becomes one line.
func Changed(text string, changes []Change) (string, error) {
	path, t := jobtext.Path{"schedule"}, jobtext.New(text)
	isYAML := t.IsYAML()
	if isYAML {
		t = jobtext.New(string(yamltext.Read(t.Bytes).JSON))
	}
	var err error
	for _, c := range changes {
		key := path.To(c.Key...)
		if c.Value == nil {
			err = errors.Join(err, t.Remove(key))
		} else {
			err = errors.Join(err, t.Set(key, c.Value))
		}
	}
	changed := t.String()
	if isYAML && err == nil {
		changed, err = withYAMLSchedule(text, t)
	}
	if err != nil {
		return "", apierror.Refusal("change the schedule", `edit "schedule" in the text of the job`, "weft cannot change a job file of this form")
	}
	return changed, nil
}

// withYAMLSchedule gives a text in YAML the schedule of wanted, which is the same job in JSON.
func withYAMLSchedule(text string, wanted *jobtext.Text) (string, error) {
	line := "schedule: " + string(compact([]byte(wanted.Raw(jobtext.Path{"schedule"}))))
	if at := yamlSchedule().FindStringIndex(text); at != nil {
		text = text[:at[0]] + line + text[at[1]:]
	} else if at := yamlJob().FindStringIndex(text); at != nil {
		text = text[:at[0]] + line + "\n" + text[at[0]:]
	}
	got := jobtext.New(string(yamltext.Read([]byte(text)).JSON))
	for _, key := range []jobtext.Path{{"schedule"}, {"job"}} {
		if want := compact([]byte(wanted.Raw(key))); len(want) == 0 || !bytes.Equal(compact([]byte(got.Raw(key))), want) {
			return "", errors.New("the new text has another meaning")
		}
	}
	return text, nil
}

// compact returns nothing for a text that is no JSON.
func compact(text []byte) []byte {
	var b bytes.Buffer
	if json.Compact(&b, text) != nil {
		return nil
	}
	return b.Bytes()
}
