package sqoop

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// Command is a command of Sqoop. Its JSON is the file of a saved job.
type Command struct {
	// Tool is the first word, such as import. It is empty in sqoop job, except with --create.
	Tool string `json:"tool"`
	// Options has the values by their long names. -P stands for a password that the command line has had.
	Options map[string]string `json:"options"`
	Queue   string            `json:"queue,omitempty"`
	// Properties has the other values of -D that have an effect.
	Properties map[string]string `json:"properties,omitempty"`
	// Position is the name of a saved job's position. A job that is created again gets a new one.
	Position string `json:"position,omitempty"`
	// WorkDir is the folder in which a job was saved. Its relative folders on a local disk begin there.
	WorkDir string `json:"workDir,omitempty"`

	// Action is create, exec, show, delete or list in sqoop job. Name names the saved job.
	Action string `json:"-"`
	Name   string `json:"-"`
	// Password comes from --password, or from the URL.
	Password string `json:"-"`
}

// AppendsFromLastValue reports whether the command is an incremental import that is not saved, and that adds its rows.
func (c *Command) AppendsFromLastValue() bool {
	return c.Action == "" && c.Options["incremental"] != "" && c.Options["merge-key"] == ""
}

// Parse reads the arguments that Split has left to Sqoop. Its errors repeat no value, because any may be a password.
func Parse(args []string) (*Command, error) {
	c := &Command{Options: map[string]string{}, Properties: map[string]string{}}
	isJob, after := false, "weft sqoop"
	for i := 0; i < len(args); i++ {
		name, value, isJoined := cutOption(args[i])
		o, isKnown := options[name]
		var err error
		switch {
		case args[i] == "--":
		case args[i] == ToolJob && !isJob && c.Tool == "":
			isJob = true
		case name == "" && c.Tool == "" && (!isJob || c.Action == "create" || slices.Contains(allTools, args[i])):
			err = c.setTool(args[i])
		case name == "":
			err = refuse("the argument after "+after, "put quotes around a value with spaces", "it is no option")
		case !isKnown && !isGeneric(name):
			err = unknownOption(name)
		case o.refusal != "":
			err = refuse("--"+name, o.refusal, "weft does not have this option")
		case isKnown && !o.hasValue && isJoined:
			err = refuse("--"+name, "remove the value", "it takes no value")
		case isKnown && !o.hasValue:
			err = c.set(name, "", isJob)
		case isJoined:
			err = c.set(name, value, isJob)
		case i+1 == len(args) || isOption(args[i+1]):
			err = refuse("--"+name, "a variable of your script may be empty", "its value is missing")
		default:
			i++
			err = c.set(name, args[i], isJob)
		}
		if err != nil {
			return nil, err
		}
		if name != "" {
			after = "--" + name
		}
	}
	switch {
	case isJob && c.Action == "":
		return nil, refuse("weft sqoop job", "add --create, --exec, --show, --delete or --list", "it has nothing to do")
	case c.Tool == "" && (!isJob || c.Action == "create"):
		return nil, c.setTool("")
	}
	return c, c.takePassword()
}

func isOption(arg string) bool {
	name, _, _ := cutOption(arg)
	_, isKnown := options[name]
	return isKnown
}

func unknownOption(name string) error {
	name, _, _ = strings.Cut(name, " ")
	hint := spelling.DidYouMean(name, slices.Sorted(maps.Keys(options)))
	_, isKnown := options[name]
	isLikeMySQL := strings.HasPrefix(name, "p") && hint == "" && !isKnown
	if strings.HasPrefix(name, "password") || strings.HasPrefix(name, "P") || isLikeMySQL { // the rest may be the password
		return refuse("--password", "write the option and its value as two arguments", "an unknown option begins like this one")
	}
	if isKnown {
		hint = "write the option and its value as two arguments; in an options file, on two lines"
	}
	return refuse("--"+name, cmp.Or(hint, "weft sqoop --help"), "unknown option")
}

func (c *Command) setTool(name string) error {
	if hint, ok := otherTools[name]; ok {
		return refuse("weft sqoop "+name, hint, "weft does not have this tool")
	}
	if !slices.Contains(allTools, name) {
		return refuse("weft sqoop", "weft sqoop --help", "want %s or job", strings.Join(allTools, ", "))
	}
	c.Tool = name
	return nil
}

// mayBeEmpty are the options for which an empty value has a meaning.
var mayBeEmpty = strings.Fields("password null-string null-non-string input-null-string input-null-non-string hive-delims-replacement")

func (c *Command) set(name, value string, isJob bool) error {
	if len(value) > 1 && value[0] == '"' && value[len(value)-1] == '"' { // Sqoop removes them, too
		value = value[1 : len(value)-1]
	}
	old, isRepeated := c.Options[name]
	switch o := options[name]; {
	case name == "D":
		return c.setProperty(value)
	case name == "conf", name == "fs", name == "jt":
		return refuse("-"+name, "remove it; HADOOP_CONF_DIR names the folder of the site files", "weft does not have this option")
	case isGeneric(name): // jars and files for the mappers
	case o.hasValue && value == "" && !slices.Contains(mayBeEmpty, name):
		return refuse("--"+name, "a variable of your script may be empty", "its value is empty")
	case slices.Contains(o.tools, ToolJob) && (!isJob || c.Action != ""):
		return refuse("--"+name, "weft sqoop job takes one of --create, --exec, --show, --delete and --list", "it cannot stand here")
	case slices.Contains(o.tools, ToolJob):
		c.Action, c.Name = name, value
	case isRepeated && old != value:
		return refuse("--"+name, "remove the second one, which Sqoop ignores", "it has two values")
	default:
		c.Options[name] = value
	}
	return nil
}

// takePassword moves the password out of the options.
func (c *Command) takePassword() error {
	url, inURL, err := cutPassword(c.Options["connect"])
	if err != nil {
		return err
	}
	if url != "" {
		c.Options["connect"] = url
	}
	c.Password = cmp.Or(c.Options["password"], inURL)
	delete(c.Options, "password")
	if c.Password != "" {
		c.Options["P"] = ""
	}
	return nil
}

// Override returns a saved job with the options of sqoop job --exec.
func (c *Command) Override(exec *Command) (*Command, error) {
	switch {
	case exec.Tool != "" && exec.Tool != c.Tool:
		return nil, refuse("job "+exec.Name, "remove the word "+exec.Tool, "it is an %s", c.Tool)
	case exec.has("last-value"):
		return nil, refuse("--last-value", "delete the job, and create it again with this --last-value", "a saved job continues from its own position")
	}
	merged := *c
	merged.Options = maps.Clone(c.Options)
	if slices.ContainsFunc(passwordOptions, exec.has) {
		maps.DeleteFunc(merged.Options, func(name, _ string) bool { return slices.Contains(passwordOptions, name) })
	}
	if slices.ContainsFunc([]string{"target-dir", "warehouse-dir", "export-dir"}, exec.has) {
		merged.WorkDir = ""
	}
	maps.Copy(merged.Options, exec.Options)
	merged.Properties = map[string]string{}
	maps.Copy(merged.Properties, c.Properties)
	maps.Copy(merged.Properties, exec.Properties)
	merged.Name, merged.Password, merged.Queue = exec.Name, exec.Password, cmp.Or(exec.Queue, c.Queue)
	return &merged, nil
}

// String returns the command for a shell, without its password.
func (c *Command) String() string {
	var words []string
	if c.Action != "" {
		words = append(words, ToolJob, "--"+c.Action, job.ShellWord(c.Name), "--")
	}
	if c.Tool != "" {
		words = append(words, c.Tool)
	}
	if c.Queue != "" {
		words = append(words, job.ShellWord(fmt.Sprintf("-D%s=%s", queueProperties[0], c.Queue)))
	}
	for _, key := range slices.Sorted(maps.Keys(c.Properties)) {
		words = append(words, job.ShellWord("-D"+key+"="+c.Properties[key]))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		if name == "P" {
			words = append(words, "-P")
			continue
		}
		words = append(words, "--"+name)
		if options[name].hasValue {
			words = append(words, job.ShellWord(c.Options[name]))
		}
	}
	return strings.Join(words, " ")
}

// IsExport reports whether the database is the target.
func (c *Command) IsExport() bool { return c.Tool == toolExport }

func (c *Command) has(name string) bool {
	_, ok := c.Options[name]
	return ok
}

// list returns the parts of a value with commas.
func (c *Command) list(name string) []string { return commaList(c.Options[name]) }

func commaList(text string) (parts []string) {
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}
