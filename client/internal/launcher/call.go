package launcher

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/javaoptions"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Call is what a launcher was asked to do.
type Call struct {
	File    string
	Dialect plugins.Dialect
	Params  map[string]string
	// Cluster is yarn or kubernetes; empty for a local run.
	Cluster string
	// Environ has the variables that the options set. Those of weft's site settings begin with WEFT_.
	Environ map[string]string

	name string
}

func newCall(file string, dialect plugins.Dialect) *Call {
	return &Call{File: file, Dialect: dialect, Params: map[string]string{}, Environ: map[string]string{}}
}

// DolphinScheduler passes these variables from version 3.2 on. Both stay the same in a retry.
const (
	workflowVariable = "system.workflow.instance.id"
	taskVariable     = "system.task.definition.code"
)

// temporaryFile matches the job files of DolphinScheduler and DataX-Web, which have a new name in each try.
var temporaryFile = lazyregexp.New(`^(\d+(_\d+)+_job\.json|jobTmp-.*\.conf)$`)

// numberedFile matches the job files of DolphinScheduler after 3.2.2. Each try has another number.
var numberedFile = lazyregexp.New(`^\d+_job\.json$`)

// tryVariable has a new number in each try of DolphinScheduler.
const tryVariable = "system.task.instance.id"

// isTemporary reports whether a job file has another name in the next try. A script may pass the ids of its task with several
// files of its own, which must stay different jobs.
func (c *Call) isTemporary(base string) bool {
	if temporaryFile().MatchString(base) {
		return true
	}
	numbers := strings.FieldsFunc(base, func(r rune) bool { return r < '0' || r > '9' })
	hasIDs := c.Params[workflowVariable] != "" && c.Params[taskVariable] != ""
	return hasIDs && (numberedFile().MatchString(base) || slices.Contains(numbers, c.Params[tryVariable]))
}

// JobName returns a name that is the same in each try and in each night.
func (c *Call) JobName() string {
	base := filepath.Base(c.File)
	if c.isTemporary(base) {
		return cmp.Or(c.name, string(c.Dialect)+"-"+cmp.Or(c.Params[taskVariable], "task"))
	}
	return cmp.Or(c.name, strings.TrimSuffix(base, filepath.Ext(base)))
}

// TaskID returns what all tries of a scheduler's task share; "" if the caller has passed no stable id.
func (c *Call) TaskID() string {
	workflow, task := c.Params[workflowVariable], c.Params[taskVariable]
	if workflow == "" || task == "" {
		return ""
	}
	return strings.TrimSuffix(c.JobName(), "-"+task) + "-" + task + "-" + workflow
}

// zoneVariable is the site setting job.timezone.
const zoneVariable = "WEFT_JOB_TIMEZONE"

// useProperty applies a property of Java that has a meaning of its own.
func (c *Call) useProperty(option string, p javaoptions.Property) error {
	switch p.Name {
	case "user.timezone":
		c.Environ[zoneVariable] = zoneOf(p.Value)
	case "HADOOP_USER_NAME":
		c.Environ[p.Name] = p.Value
	case "java.security.krb5.conf":
		c.Environ["KRB5_CONFIG"] = p.Value
	case "file.encoding":
		if !strings.EqualFold(strings.ReplaceAll(p.Value, "-", ""), "utf8") {
			return refuse(option, `remove it, save the job as UTF-8, and give files their "encoding" in the job`, "file.encoding is not UTF-8")
		}
	}
	return nil
}

var offsetOfHours = lazyregexp.New(`^GMT([+-])0?(\d\d?)(:?00)?$`)

// zoneOf translates the name of a zone of Java. The zone database has the opposite sign.
func zoneOf(name string) string {
	if m := offsetOfHours().FindStringSubmatch(name); m != nil {
		return "Etc/GMT" + map[string]string{"+": "-", "-": "+"}[m[1]] + m[2]
	}
	return name
}

func refuse(option, hint, format string, args ...any) error {
	problem := errcode.New(errcode.Usage, option, fmt.Errorf(format, args...))
	problem.Hint = hint
	return problem
}
