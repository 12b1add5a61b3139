package jobfile

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The master of a repeated run has no job file, but must resolve the dates in each round. So the loader reads the file once
// more, with a mark in place of each date, and notes the settings in which the marks arrive.

// dateMark begins a mark, and the index of its date follows. Digits are valid wherever a date is.
const dateMark = "8642097531864"

var markedDate = lazyregexp.New(dateMark + `(\d{4})`)

// mark notes a date of the variable with this name, and returns its mark.
func (e *expansion) mark(name string, date job.DatePart) string {
	if _, isGiven := e.params[name]; isGiven {
		date.Params = maps.Clone(e.params)
		maps.DeleteFunc(date.Params, func(other, _ string) bool {
			_, isDate := e.builtIn(other)
			return other != name && !isDate
		})
	}
	*e.marked = append(*e.marked, date)
	return fmt.Sprintf("%s%04d", dateMark, len(*e.marked)-1)
}

// partsOf divides a text at its marks. It returns nil for a text without any.
func partsOf(text string, dates []job.DatePart) (parts []job.DatePart) {
	end := 0
	for _, at := range markedDate().FindAllStringSubmatchIndex(text, -1) {
		if i, _ := strconv.Atoi(text[at[2]:at[3]]); i < len(dates) { // it has only digits
			parts, end = append(parts, job.DatePart{Value: text[end:at[0]]}, dates[i]), at[1]
		}
	}
	if parts == nil {
		return nil
	}
	return append(parts, job.DatePart{Value: text[end:]})
}

// WithDatesAt returns a copy of a repeated job with the dates of a time. It returns a job without such dates as it is.
func WithDatesAt(spec *job.Spec, now time.Time) (*job.Spec, error) {
	if spec.Dates == nil {
		return spec, nil
	}
	dates, err := datesAt(spec.Dates, now)
	if err != nil {
		return nil, fmt.Errorf("resolve the dates of the job: %w", err)
	}
	return spec.WithDates(dates)
}

// datesAt returns a copy of d with the values of a time.
func datesAt(d *job.Dates, now time.Time) (*job.Dates, error) {
	zone, err := time.LoadLocation(d.Zone)
	if err != nil {
		return nil, err
	}
	now = now.In(zone)
	texts, err := textsAt(d.Texts, now)
	if err != nil {
		return nil, err
	}
	// The values change with the next second, minute or hour, or else not before midnight.
	year, month, day := now.Date()
	minute := now.Truncate(time.Minute)
	until := time.Date(year, month, day+1, 0, 0, 0, 0, zone)
	nextHour := minute.Add(time.Duration(60-now.Minute()) * time.Minute)
	if !until.After(now) || hasTimeOfDay(d.Texts) {
		until = nextHour
	}
	for _, next := range []time.Time{minute.Add(time.Minute), now.Truncate(time.Second).Add(time.Second)} {
		if later, _ := textsAt(d.Texts, next); !maps.EqualFunc(texts, later, sameText) { // the variables are valid
			until = next
		}
	}
	return &job.Dates{Zone: d.Zone, At: now.UTC(), Until: until.UTC(), Texts: texts}, nil
}

func sameText(a, b []job.DatePart) bool { return job.JoinParts(a) == job.JoinParts(b) }

// textsAt returns a copy of the texts with the values of a time.
func textsAt(texts map[string][]job.DatePart, now time.Time) (map[string][]job.DatePart, error) {
	resolved := map[string][]job.DatePart{}
	for pointer, parts := range texts {
		parts = slices.Clone(parts)
		for i, part := range parts {
			if part.Variable == "" {
				continue
			}
			e := &expansion{params: part.Params, now: now, used: map[string]bool{}}
			var problem *variableError
			if parts[i].Value, problem = e.value(part.Variable); problem != nil {
				return nil, errors.New(problem.text)
			}
		}
		resolved[pointer] = parts
	}
	return resolved, nil
}

// hasTimeOfDay reports whether one of the texts changes within a day.
func hasTimeOfDay(texts map[string][]job.DatePart) bool {
	morning := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	first, _ := textsAt(texts, morning) // the loader has checked the variables
	last, _ := textsAt(texts, morning.Add(24*time.Hour-time.Second))
	return !maps.EqualFunc(first, last, sameText)
}

// valuesOf returns the strings and numbers of a job that may have a date, by their pointers.
func valuesOf(spec *job.Spec) (texts, numbers map[string]string) {
	texts, numbers = map[string]string{}, map[string]string{}
	if spec == nil {
		return texts, numbers
	}
	if root, err := spec.Datable(); err == nil { // a job with mistakes may lack a side
		jsontree.Visit(root, jsontree.String, "", "", func(n *jsontree.Node, pointer, _ string) { texts[pointer] = n.Text })
		jsontree.Visit(root, jsontree.Number, "", "", func(n *jsontree.Node, pointer, _ string) { numbers[pointer] = n.Text })
	}
	return texts, numbers
}

// Pointers into the result of job.Spec.Datable.
var (
	ofSource   = lazyregexp.New(`^/reader/|^/tables/\d+/(reader|match|schemas)/|/transforms?/\d+/(where$|transformer/)`)
	ofTarget   = lazyregexp.New(`^/writer/|^/tables/\d+/(writer/|as$|name$)`)
	ofColumn   = lazyregexp.New(`/transforms?/\d+/columns/`)
	ofKey      = lazyregexp.New(`/transforms?/\d+/keys/`)
	ofVariable = lazyregexp.New(`^/variables/`)
	// ofFirstRound matches the settings that say where a position begins.
	ofFirstRound = lazyregexp.New(`(/|~1)startLocation$`)
)

// findDates sets the Dates of a repeated job. If one of its dates cannot follow the rounds, none does.
func (l *loader) findDates(file string, text []byte, zone *time.Location) {
	o := l.Options
	o.isProbe, o.KeepFaulty, o.UsesClock = true, true, nil
	o.Now = l.Now.AddDate(1, 1, 1).Add(time.Hour + time.Minute + time.Second)
	later, _ := Parse(file, text, o)
	o.Now, o.marked = l.Now, new([]job.DatePart)
	marked, _ := Parse(file, text, o)

	texts, numbers := valuesOf(l.spec)
	laterTexts, laterNumbers := valuesOf(later)
	markedTexts, _ := valuesOf(marked)
	found := map[string][]job.DatePart{}
	for pointer, value := range texts {
		parts := partsOf(markedTexts[pointer], *o.marked)
		isSecret := slices.Contains(l.spec.Secrets, pointer) || ofKey().MatchString(pointer)
		if parts != nil && job.JoinParts(parts) == value && !isSecret {
			found[pointer] = parts
		}
	}
	maps.Copy(texts, numbers)
	maps.Copy(laterTexts, laterNumbers)
	for _, pointer := range slices.Sorted(maps.Keys(texts)) {
		isMissed := found[pointer] == nil && texts[pointer] != laterTexts[pointer]
		if isMissed && !ofFirstRound().MatchString(pointer) && !ofVariable().MatchString(pointer) {
			l.warnOfKeptDates("the date in "+settingAt(pointer)+" is part of a number or a secret, or is converted when the job is read",
				"put that date into a text of its own, or start the job from a schedule")
			return
		}
	}
	l.dropStartingDates(found)
	if pointer := l.findNewTargetOfFiles(found); pointer != "" {
		l.warnOfKeptDates("each new value of "+settingAt(pointer)+" would be another target, which would get all files again",
			"put the date into a partition of the target, as in dt=${today}")
		return
	}
	moving := variablesIn(textsOf(found, func(pointer string) bool { return !ofVariable().MatchString(pointer) }))
	maps.DeleteFunc(found, func(_ string, parts []job.DatePart) bool { // the entries of Spec.Variables for dates that stay
		return slices.ContainsFunc(parts, func(part job.DatePart) bool { return part.Variable != "" && !moving[part.Variable] })
	})
	if len(found) > 0 {
		l.spec.Dates = &job.Dates{Zone: zone.String(), At: l.Now.UTC(), Texts: found}
	}
}

// settingAt returns the name of the setting at a pointer.
func settingAt(pointer string) string {
	return path.Base(strings.TrimRight(strings.ReplaceAll(pointer, "~1", "/"), "/0123456789"))
}

func (l *loader) warnOfKeptDates(why, hint string) {
	l.remarks = append(l.remarks, diag.Issue{At: diag.NoPlace, Code: diag.CodeBadVariable, Severity: plugins.Warn,
		Text: "all rounds keep the dates of the start: " + why, Hint: hint})
}

// textsOf returns the texts at some pointers.
func textsOf(texts map[string][]job.DatePart, has func(pointer string) bool) map[string][]job.DatePart {
	some := maps.Clone(texts)
	maps.DeleteFunc(some, func(pointer string, _ []job.DatePart) bool { return !has(pointer) })
	return some
}

// variablesIn returns the set of the dates in some texts.
func variablesIn(texts map[string][]job.DatePart) map[string]bool {
	variables := map[string]bool{}
	for _, parts := range texts {
		for _, part := range parts {
			variables[part.Variable] = true
		}
	}
	return variables
}

// lowerBound matches the text before a date from which on a condition selects rows.
var lowerBound = lazyregexp.New(`(?i)(?:(?:^|[^<])>=?|\$gte?\W*(?:\$date\W*)?)\s*(?:date\b|timestamp\b|\w+\s*\()?[\s'"]*$`)

// dropStartingDates removes the texts whose dates mean the start of the run. If they moved, rounds would leave out rows, or
// write all of them again.
func (l *loader) dropStartingDates(texts map[string][]job.DatePart) {
	syncs := l.spec.OnlySyncs()
	maps.DeleteFunc(texts, func(pointer string, parts []job.DatePart) bool {
		changesAllRows := syncs && ofColumn().MatchString(pointer) && hasTimeOfDay(map[string][]job.DatePart{pointer: parts})
		return changesAllRows || ofFirstRound().MatchString(pointer)
	})
	if syncs && len(textsOf(texts, ofTarget().MatchString)) > 0 { // each day has its own rows
		return
	}
	source := textsOf(texts, ofSource().MatchString)
	for pointer, parts := range source {
		for i, part := range parts {
			isBound := i > 0 && lowerBound().MatchString(parts[i-1].Value) || strings.Contains(pointer, "/$gt") || strings.Contains(pointer, "/gt")
			if part.Variable != "" && !isBound {
				return
			}
		}
	}
	for _, pointer := range slices.Sorted(maps.Keys(source)) {
		delete(texts, pointer)
		l.remarks = append(l.remarks, diag.Issue{At: diag.NoPlace, Code: diag.CodeBadVariable, Severity: plugins.Note,
			Text: "the date in " + settingAt(pointer) + " is only a lower bound, so all rounds keep the value of the start"})
	}
}

// foldersOfDays matches a path whose dates are all in the folders of its partitions or days. A NUL stands for each date.
var foldersOfDays = lazyregexp.New(`^[^\x00]*(/[^/=\x00]+=[^/]*|/[\x00\d_.-]+)+(/[^/\x00]+)?/?$`)

// findNewTargetOfFiles returns the pointer of a text by which a job with newFiles gets another ledger; "" if there is none.
// A date that also selects the files does no harm.
func (l *loader) findNewTargetOfFiles(texts map[string][]job.DatePart) string {
	if !l.spec.Setting.NewFiles {
		return ""
	}
	selecting := variablesIn(textsOf(texts, ofSource().MatchString))
	for _, pointer := range slices.Sorted(maps.Keys(textsOf(texts, ofTarget().MatchString))) {
		var shape string
		for _, part := range texts[pointer] {
			if part.Variable == "" || selecting[part.Variable] {
				shape += part.Value
			} else {
				shape += "\x00"
			}
		}
		key := strings.ToLower(settingAt(pointer))
		staysInTable := strings.Contains(pointer, "partition") || slices.Contains([]string{"filename", "presql", "postsql"}, key) ||
			key == "path" && foldersOfDays().MatchString(shape)
		if strings.Contains(shape, "\x00") && !staysInTable {
			return pointer
		}
	}
	return ""
}
