package sqoop

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// timeLayout is the form of a time in --last-value and in startLocation.
const timeLayout = "2006-01-02 15:04:05.999999"

// increment translates --incremental. all has the check column, and written the columns of the target.
func (t *translation) increment(load *Load, all []plugins.Column, written []column) error {
	mode := t.Options["incremental"]
	if t.has("merge-key") && !t.merges() {
		t.warn("", "--merge-key has no effect, as in Sqoop: it needs --incremental lastmodified without --append")
	}
	if mode == "" {
		return nil
	}
	name := t.Options["check-column"]
	i := findColumn(all, name[strings.LastIndexByte(name, '.')+1:])
	switch {
	case mode != "append" && mode != "lastmodified":
		return refuse("--incremental", "", "want append or lastmodified")
	case i < 0:
		return refuse("--check-column", "name a column of the table, or of the query's result", "there is no column %q", name)
	case t.merges():
		return t.merge(load, written)
	}
	check := column{Column: all[i]}
	t.job.CheckColumn, t.job.IncludesLast = &all[i], mode == "lastmodified"
	settings := load.Reader.Settings
	settings["increColumn"] = check.Name
	settings["positionName"] = cmp.Or(t.Command.Position, t.Request.Position)
	if t.job.IncludesLast {
		if !check.hasTimeOfDay() && check.Kind != plugins.KindDate {
			return refuse("--check-column", "use --incremental append", "lastmodified needs a date or a time, but the type of %s is %s", check.Name, check.SourceType)
		}
		load.addCondition(t.system.quote(check.Name) + " < " + t.now(check))
	}
	start, err := t.start(check)
	if start != "" {
		settings["startLocation"] = start
	}
	return err
}

// now returns the time of the database in SQL. Rows with that time wait for the next run, because more may get it.
func (t *translation) now(check column) string {
	if t.system.plugin == mysql && check.Kind != plugins.KindTimestamp && t.job.Setting[jobsetting.SessionZoneKey] == nil {
		return t.inServerZone("CURRENT_TIMESTAMP")
	}
	if t.system.plugin == postgresql {
		return "date_trunc('second', CURRENT_TIMESTAMP)"
	}
	return "CURRENT_TIMESTAMP"
}

// start returns --last-value as an exclusive startLocation.
func (t *translation) start(check column) (string, error) {
	value := strings.Trim(t.Options["last-value"], "'")
	if value == "" || !check.isTime() {
		return value, nil
	}
	if value == "0" || strings.HasPrefix(value, "0000-00-00") { // MySQL takes these as a time before all others
		return "", nil
	}
	last, err := parseTime(value)
	if err != nil {
		return "", refuse("--last-value", "write it as '2026-03-01 12:00:00'", "%q is no time", value)
	}
	if t.job.IncludesLast {
		last = last.Add(-time.Microsecond)
	}
	if check.Kind == plugins.KindDate {
		return last.Format(time.DateOnly), nil
	}
	return last.Format(timeLayout), nil
}

func parseTime(text string) (at time.Time, err error) {
	for _, layout := range []string{timeLayout, time.DateOnly, "2006-01-02 15:04"} {
		if at, err = time.Parse(layout, text); err == nil {
			break
		}
	}
	return at, err
}

// LastValue returns the --last-value with which an import continues after a position of weft.
func (j *Job) LastValue(position string) string {
	at, err := parseTime(position)
	if err != nil {
		return position
	}
	if name, ok := j.Setting["timezone"].(string); ok && j.CheckColumn.Kind == plugins.KindTimestamp {
		if zone, err := time.LoadLocation(name); err == nil { // the job has been loaded with it
			at = at.In(zone)
		}
	}
	if j.IncludesLast {
		at = at.Add(time.Microsecond)
	}
	return at.Format(timeLayout)
}

// merge translates --merge-key. Files cannot be updated, so a sync replaces them with the rows of the source. That is
// Sqoop's result as long as the source has each key of the folder, which MergeKeys lets the caller check.
func (t *translation) merge(load *Load, columns []column) error {
	name := t.Options["merge-key"]
	i := slices.IndexFunc(columns, func(c column) bool { return strings.EqualFold(c.Name, name) })
	if i < 0 {
		return refuse("--merge-key", "name one imported column", "there is no column %q", name)
	}
	key, written := columns[i], load.Writer.Settings
	written["writeMode"] = "sync"
	written["sync"] = Settings{"takeOver": true}
	t.warn("", "--merge-key reads all rows of the source, also those before --last-value, and replaces the files")

	source := Load{Reader: load.Reader.with(Settings{"column": []string{key.Name}})}
	expression, _ := load.Expressions[key.Name].(string)
	source.replace(key, "cast("+cmp.Or(expression, key.name())+" as string)")
	field := Settings{"name": key.Name, "type": "string"}
	folder := Side{"hdfs", Settings{"column": []any{field}}}
	if t.fileType() == "" {
		field["index"] = i
	} else if name, isRenamed := load.Rename[key.Name]; isRenamed {
		field["name"] = name
	}
	for _, setting := range []string{"path", "fileType", "fieldDelimiter", "nullFormat", "escapeChar", "rowFormat", "quoteChar"} {
		if value, ok := written[setting]; ok {
			folder.Settings[setting] = value
		}
	}
	t.job.MergeKeys = &[2]Load{source, {Reader: folder}}
	return nil
}
