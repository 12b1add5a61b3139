package sqoopjob

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/keyvalue"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/naming"
)

// Options describe a command of Sqoop. They are the arguments and flags of weft sqoop.
type Options struct {
	// Args are those of Sqoop, with the content of options files. They begin with a tool, such as import.
	Args []string
	// Backend has the saved jobs.
	Backend operation.Backend
	// RunID is that of the run, if it has one. Each run of an incremental import that is not saved has its own position.
	RunID string
	// IsKept says that the job will be run from a file. It then has one position for all runs, and no check before a merge.
	IsKept bool
	// AppliesDeletes lets --merge-key remove the rows that the source lacks.
	AppliesDeletes bool
	// UTCSession says that the SQL of the command is written for a session of MySQL in UTC.
	UTCSession bool
	// DropsExtraFields lets an export ignore the fields of a line after its last column.
	DropsExtraFields bool
	// Rounds lets an export round the values that have more digits than their columns.
	Rounds bool
	// Reader, Writer and Setting have further settings of the job, each as KEY=VALUE.
	Reader, Writer, Setting []string
	// AskPasswords, if set, returns the password of -P if the environment lacks it, by its variable.
	AskPasswords connect.Asker
}

// Job is the job of a command of Sqoop. Pass Text and Secrets to jobload.Load.
type Job struct {
	copyjob.Job
	// Secrets has the password by its variable, unless the environment has it.
	Secrets map[string]string

	translated *sqoop.Job
	site       *sqoopSite
}

// Build returns the job of an import, an export, or job --exec. It asks the database and Hive for their columns, and
// changes nothing. It refuses a merge that would lose rows of its folder.
func Build(ctx context.Context, env *operation.Env, o Options) (_ *Job, err error) {
	op := env.Begin("")
	defer op.End(&err)
	command, err := sqoop.Parse(o.Args)
	if err == nil && command.Action != "" {
		command, err = commandOfSavedJob(ctx, op, o.Backend, command)
	}
	if err != nil {
		return nil, err
	}
	if command.Position != "" && valueIn(o.Reader, "positionName") != "" {
		return nil, apierror.Usage("--reader positionName", "delete the job, and create it again", "the next run of a saved job would go back to its old position")
	}
	site := &sqoopSite{Options: o, op: op, built: &Job{Secrets: map[string]string{}}, side: "reader", workDir: command.WorkDir}
	if command.IsExport() {
		site.side = "writer"
	}
	defer site.close()
	op.Secrets = site.built.Secrets
	request := site.request()
	if request.DefaultQueue, err = site.queueOfMapReduce(); err != nil {
		return nil, err
	}
	translated, err := sqoop.Translate(ctx, command, request, site)
	if err != nil {
		return nil, err
	}
	built := site.built
	built.Name, built.translated, built.site = translated.Name, translated, site
	op.Warn(translated.Warnings...)
	if built.IsDirect() {
		return built, site.refuseSettingsOfRun()
	}
	if built.Text, err = site.text(translated); err != nil {
		return nil, err
	}
	if translated.MergeKeys != nil && !o.AppliesDeletes {
		err = site.checkMerge(ctx, translated)
	}
	return built, err
}

// LastValue returns the --last-value of the import after a run of a job; "" if it has none.
func LastValue(ctx context.Context, env *operation.Env, on operation.Backend, built *Job) (string, error) {
	if built.translated.CheckColumn == nil {
		return "", nil
	}
	j, err := jobload.Load(env, builtjob.SqoopFile, jobload.Options{Text: built.Text, Secrets: built.Secrets})
	if err != nil {
		return "", err
	}
	position, err := position.Of(ctx, env, on, j)
	if err != nil {
		return "", err
	}
	return built.translated.LastValue(position.Location), nil
}

func (s *sqoopSite) request() sqoop.Request {
	variable, _ := s.op.Getenv("TZ")
	r := sqoop.Request{Position: "run-" + cmp.Or(s.RunID, strings.ToLower(rand.Text())), MachineZone: sqoop.MachineZone(variable), UTCSession: s.UTCSession}
	r.DropsExtraFields, r.MixesLayouts = s.DropsExtraFields, valueIn(s.Writer, "mixedSchemas") == "true"
	r.AutoIncrement, r.IsKept = valueIn(s.Writer, "autoIncrement"), s.IsKept
	r.HasRunID, r.Rounds, r.ChoosesGuarantee = s.RunID != "", s.Rounds, valueIn(s.Writer, "exactlyOnce") != ""
	r.ChangesWriter = len(s.Writer) > 0
	r.Types, _ = splitTypes(s.Writer)
	r.DescribesFiles = slices.ContainsFunc([]string{"fileType", "rowFormat", "escapeChar", "column"}, func(key string) bool { return valueIn(s.Reader, key) != "" })
	if s.IsKept {
		r.Position = "sqoop"
	}
	if site := s.op.Site; site.Origin("job.timezone") != "" {
		r.Zone = site.Job.Timezone
	}
	r.Zone = cmp.Or(valueIn(s.Setting, "timezone"), r.Zone)
	return r
}

// splitTypes takes the setting types out of a list of KEY=VALUE. A value that is no object of texts stays in the rest.
func splitTypes(pairs []string) (types map[string]string, rest []string) {
	types = map[string]string{}
	for _, pair := range pairs {
		key, value, hasValue := strings.Cut(pair, "=")
		if name, ok := strings.CutPrefix(key, "types."); ok && hasValue {
			types[name] = value
		} else if key != "types" || json.Unmarshal([]byte(value), &types) != nil {
			rest = append(rest, pair)
		}
		if types == nil { // the value was null
			types = map[string]string{}
		}
	}
	return types, rest
}

// valueIn returns the last value of a key in a list of KEY=VALUE.
func valueIn(pairs []string, key string) (value string) {
	for _, pair := range pairs {
		if text, ok := strings.CutPrefix(pair, key+"="); ok {
			value = text
		}
	}
	return value
}

// text returns the job file, with the user's settings.
func (s *sqoopSite) text(j *sqoop.Job) ([]byte, error) {
	reader, err := s.sideOf("reader", j.Reader, s.Reader)
	if err != nil {
		return nil, err
	}
	ofWriter := s.Writer
	if j.HasUserTypes {
		_, ofWriter = splitTypes(s.Writer)
	}
	writer, err := s.sideOf("writer", j.Writer, ofWriter)
	if err != nil {
		return nil, err
	}
	content := withTransform(jobtext.Object{{Key: "reader", Value: reader}, {Key: "writer", Value: writer}}, j.Load)
	var rules []jobtext.Object
	for _, table := range j.Tables {
		match := regexp.QuoteMeta(table.Table)
		if table.IsView { // no regular expression matches a view
			match = naming.EscapeRanges(table.Table)
		}
		rule := jobtext.Object{{Key: "match", Value: jobtext.Literal(match)}}
		if table.Schema != "" {
			rule = append(rule, jobtext.Member{Key: "schema", Value: jobtext.Literal(table.Schema)})
		}
		if len(table.Writer.Settings) > 0 {
			rule = append(rule, jobtext.Member{Key: "writer", Value: literals(table.Writer.Settings)})
		}
		rules = append(rules, withTransform(rule, table))
	}
	if len(rules) > 0 {
		content = append(content, jobtext.Member{Key: "tables", Value: rules})
	}
	setting := literals(j.Setting).(map[string]any)
	if err := keyvalue.SetAll(setting, s.Setting, jobfile.JobSettings(), "--setting"); err != nil {
		return nil, err
	}
	text, err := jobtext.File(j.Name, setting, content)
	if err != nil {
		return nil, err
	}
	return text, jobload.CheckBuilt(s.op.Env, builtjob.SqoopFile, text, nil)
}

// sideOf returns a reader or a writer of a job file. more has the user's settings.
func (s *sqoopSite) sideOf(role string, side sqoop.Side, more []string) (jobtext.Object, error) {
	p, _ := s.op.Registry.Reader(side.Plugin) // each of these plugins has both sides
	known := jsonconfig.DescribePlugin(p).Reader
	if role == "writer" {
		known = jsonconfig.DescribePlugin(p).Writer
	}
	settings := literals(side.Settings).(map[string]any)
	err := keyvalue.SetAll(settings, more, known, "--"+role)
	order := []string{"url", "username", "password", "table", "path"}
	return jobtext.Object{{Key: "name", Value: side.Plugin}, {Key: "parameter", Value: jobtext.Ordered(settings, order)}}, err
}

func withTransform(content jobtext.Object, load sqoop.Load) jobtext.Object {
	var transform jobtext.Object
	if load.Where != "" {
		transform = append(transform, jobtext.Member{Key: "where", Value: jobtext.Literal(load.Where)})
	}
	if len(load.Expressions) > 0 {
		transform = append(transform, jobtext.Member{Key: "columns", Value: literals(load.Expressions)})
	}
	if len(load.Rename) > 0 {
		transform = append(transform, jobtext.Member{Key: "rename", Value: literals(load.Rename)})
	}
	if len(load.Drop) > 0 {
		transform = append(transform, jobtext.Member{Key: "drop", Value: literals(load.Drop)})
	}
	if len(transform) == 0 {
		return content
	}
	return append(content, jobtext.Member{Key: "transform", Value: transform})
}

// literals returns a copy of a setting in which no text is a variable.
func literals(setting any) any {
	switch value := setting.(type) {
	case string:
		return jobtext.Literal(value)
	case []string:
		var list []any
		for _, item := range value {
			list = append(list, jobtext.Literal(item))
		}
		return list
	case []any:
		var list []any
		for _, item := range value {
			list = append(list, literals(item))
		}
		return list
	case map[string]any:
		settings := map[string]any{}
		for key, item := range value {
			settings[jobtext.Literal(key)] = literals(item)
		}
		return settings
	}
	return setting
}
