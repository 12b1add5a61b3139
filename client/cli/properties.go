package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// maxPropertiesBytes is the size of all lines of -o properties together. An action of Oozie
// that prints more than 2,048 bytes fails, although its run has succeeded.
const maxPropertiesBytes = 2000

// propertiesCommands print the result of a run, and so may print properties.
var propertiesCommands = []string{"run", "submit", "copy", "sync", "sqoop", "datax", "flinkx", "resume", "status", "kill"}

// checkOutput refuses a value of -o that the command does not know.
func checkOutput(format, command string) error {
	known := []string{"text", "json"}
	if slices.Contains(propertiesCommands, command) {
		known = append(known, "properties")
	}
	if slices.Contains(known, format) {
		return nil
	}
	return errcode.New(errcode.Usage, "-o "+format, errors.New("want "+strings.Join(known, " or ")))
}

// property is a line of -o properties.
type property struct{ key, value string }

// printObject prints the result of a run as JSON or as properties.
func (e *env) printObject(value any) error {
	if e.output == "json" {
		return e.printJSON(value)
	}
	lines, err := propertiesOf(value)
	if err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	switch v := value.(type) {
	case *job.Result:
		if c := v.Changes; c != nil {
			lines = append(lines, property{"changes_inserted", fmt.Sprint(c.Inserted)}, property{"changes_updated", fmt.Sprint(c.Updated)},
				property{"changes_deleted", fmt.Sprint(c.Deleted)}, property{"changes_unchanged", fmt.Sprint(c.Unchanged)})
		}
		if l := v.Log; l != nil {
			lines = append(lines, property{"log_changes", fmt.Sprint(l.Changes)}, property{"log_delay_ms", fmt.Sprint(l.DelayMillis)},
				property{"log_retained_bytes", fmt.Sprint(l.RetainedBytes)})
		}
		if len(v.Tables) > 0 {
			lines = append(lines, tableProperties(v.Tables)...)
		}
	case *backend.Status:
		if t := v.Tables; t != nil {
			lines = append(lines, countProperties(t.Total, t.Succeeded, t.Failed)...)
		}
	}
	return e.printProperties(lines)
}

// printFailure prints, as properties, why a command has no result.
func (e *env) printFailure(exit int, retry job.Retry, code, cause, hint string) error {
	return e.printProperties([]property{{"exit_code", fmt.Sprint(exit)}, {"retry", string(retry)}, {"code", code}, {"cause", cause}, {"hint", hint}})
}

// propertiesOf returns the strings, numbers and booleans of an object of -o json. It joins lists of strings with
// commas, and omits other nested values.
func propertiesOf(object any) ([]property, error) {
	text, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if _, err := dec.Token(); err != nil {
		return nil, err
	}
	var lines []property
	for dec.More() {
		key, err := dec.Token()
		if err != nil {
			return nil, err
		}
		var value any
		if err := dec.Decode(&value); err != nil {
			return nil, err
		}
		if flat, ok := flatValue(value); ok {
			lines = append(lines, property{fmt.Sprint(key), flat})
		}
	}
	return lines, nil
}

func flatValue(value any) (text string, ok bool) {
	switch value := value.(type) {
	case string, json.Number, bool:
		return fmt.Sprint(value), true
	case []any:
		parts := make([]string, len(value))
		for i, part := range value {
			if parts[i], ok = part.(string); !ok {
				return "", false
			}
		}
		return strings.Join(parts, ","), true
	}
	return "", false
}

// printProperties prints lines that java.util.Properties reads. If they would be too long
// together, the longest values are cut.
func (e *env) printProperties(lines []property) error {
	for i := range lines {
		lines[i].value = e.mask.Text(lines[i].value)
	}
	text := formatProperties(lines, maxPropertiesBytes)
	for most := maxPropertiesBytes / 2; len(text) > maxPropertiesBytes; most = most * 3 / 4 {
		text = formatProperties(lines, most)
	}
	if _, err := io.WriteString(e.stdout, text); err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	return nil
}

// formatProperties writes values in ASCII, each in at most so many bytes.
func formatProperties(lines []property, most int) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.key + "=" + escapeProperty(l.value, most) + "\n")
	}
	return b.String()
}

// escapeProperty escapes a value as java.util.Properties does. One that needs more bytes
// than most is cut and ends in three dots.
func escapeProperty(value string, most int) string {
	const dots = "..."
	var b strings.Builder
	cut := 0 // where the value can be cut so that the dots fit
	for i, r := range value {
		var next string
		switch {
		case r == ' ' && i == 0:
			next = `\ `
		case r == '\\':
			next = `\\`
		case r == '\n':
			next = `\n`
		case r == '\r':
			next = `\r`
		case r == '\t':
			next = `\t`
		case r >= ' ' && r <= '~':
			next = string(r)
		default:
			for _, unit := range utf16.Encode([]rune{r}) {
				next += fmt.Sprintf(`\u%04x`, unit)
			}
		}
		if b.Len()+len(next) > most {
			return b.String()[:cut] + dots
		}
		b.WriteString(next)
		if b.Len()+len(dots) <= most {
			cut = b.Len()
		}
	}
	return b.String()
}
