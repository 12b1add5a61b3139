package sqoop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Settings configure a reader, a writer or a job. Their strings are plain text, without variables.
type Settings = map[string]any

// Reference is a setting that refers to a secret.
type Reference string

// Side is a reader or a writer.
type Side struct {
	Plugin   string
	Settings Settings
}

// with returns a copy that has more settings.
func (s Side) with(more Settings) Side {
	s.Settings = maps.Clone(s.Settings)
	maps.Copy(s.Settings, more)
	return s
}

// Site answers the questions of a translation. It changes nothing.
type Site interface {
	// Columns returns those that a reader delivers, and FirstRow the texts of its first row. NULL is an empty text.
	Columns(ctx context.Context, reader Side) ([]plugins.Column, error)
	FirstRow(ctx context.Context, reader Side) ([]string, error)
	// Scan passes the rows of a load until visit returns false. Each value is its text. NULL is nil, and a missing
	// source has no rows. The error is ErrNoScan if only a run can read the source.
	Scan(ctx context.Context, load Load, visit func(row [][]byte) bool) error
	// Files returns the locations of the files that a reader takes; none if its folder is missing.
	Files(ctx context.Context, reader Side) ([]string, error)
	// Tables lists a schema of a database, or that of its URL.
	Tables(ctx context.Context, reader Side, schema string) ([]plugins.Table, error)
	// HiveTable returns nil if there is no such table.
	HiveTable(ctx context.Context, database, name string) (*metastore.Table, error)
	// HiveTableAt returns the table whose folder is this one or has it; nil if there is none, or no metastore. It looks
	// only at tables that are named like a part of the path, unless searchesAll is set.
	HiveTableAt(ctx context.Context, folder string, searchesAll bool) (*metastore.Table, error)
	// Path makes a path of Hadoop absolute. ReadFile reads a small file there.
	Path(ctx context.Context, path string) (string, error)
	ReadFile(ctx context.Context, path string) ([]byte, error)
	// List returns the entries of a folder; none if it is missing.
	List(ctx context.Context, folder string) ([]fsys.Info, error)
	// Fields returns the names that a reader of text files gives to "*"; none if there is no line.
	Fields(ctx context.Context, reader Side) ([]string, error)
	// FileType returns avro, parquet or orc if the first file of a path begins like one of these, and otherwise "".
	FileType(ctx context.Context, path string) (string, error)
	// LacksCheckpoints reports whether the account of a writer may neither use nor create the table of checkpoints.
	LacksCheckpoints(ctx context.Context, writer Side) (bool, error)
	// Credential returns a secret of these credential providers.
	Credential(ctx context.Context, alias string, providers []string) (string, error)
	// Password returns a reference to the password for a server, or "" if there is none. Unless it is given, it comes from the
	// environment, or with mayAsk from the terminal.
	Password(ctx context.Context, server Side, given string, mayAsk bool) (Reference, error)
}

// ErrNoScan is an error of Site.Scan.
var ErrNoScan = errors.New("only a run can read the source")

// Request has what a translation needs beside the command.
type Request struct {
	// Position is the name of the position of an incremental import that is not saved.
	Position string
	// Zone is the time zone that the user has set, if any. MachineZone is the zone of this machine, which Java would use.
	Zone, MachineZone string
	// UTCSession says that the SQL of the command is written for a session of MySQL in UTC.
	UTCSession bool
	// DropsExtraFields lets an export ignore the fields after its last column. MixesLayouts lets an import append other
	// columns than its folder has.
	DropsExtraFields, MixesLayouts bool
	// AutoIncrement is the setting of that name, if the user gives it to the writer.
	AutoIncrement string
	// DescribesFiles says that settings of the user tell the reader of an export what form its files have.
	DescribesFiles bool
	// IsKept says that the job will be run from a file, so its source will have other rows than today.
	IsKept bool
	// HasRunID says that a retry may look for the files of the run.
	HasRunID bool
	// ChangesWriter says that the user gives the writer settings, such as another mode or compression.
	ChangesWriter bool
	// Types is the setting types that the user gives the writer.
	Types map[string]string
	// Rounds lets an export fit values to their columns. ChoosesGuarantee says that the user has set exactlyOnce.
	Rounds, ChoosesGuarantee bool
	// DefaultQueue is the YARN queue for a command that names no queue.
	DefaultQueue string
}

// Job is a native job.
type Job struct {
	Name string
	Load
	// Tables has a Load for each table of import-all-tables. Their settings add to those of the job.
	Tables  []Load
	Setting Settings
	// MergeKeys is set if the job replaces a folder into which Sqoop would merge. It reads the keys of the source, and those
	// of the folder.
	MergeKeys *[2]Load
	// CheckColumn tells an incremental import which rows are new. IncludesLast says that Sqoop reads the rows at --last-value, too.
	CheckColumn  *plugins.Column
	IncludesLast bool
	Warnings     []job.Warning
	// Direct is set if the command is no job.
	Direct *Direct
}

// Load moves one table.
type Load struct {
	Schema, Table  string
	IsView         bool
	Reader, Writer Side
	// Expressions replace columns, by their names.
	Expressions Settings
	// Where, Rename and Drop become the transform of the job.
	Where  string
	Rename Settings
	Drop   []string
	// HasUserTypes says that the setting types of the writer takes the place of Request.Types.
	HasUserTypes bool
}

// translation is the state of one Translate.
type translation struct {
	*Command
	Request
	site   Site
	job    Job
	system system
	// server has the address and the login of the database.
	server Side
	// zone is the time zone of the job. serverZone is the time zone of MySQL, once it is known.
	zone, serverZone string
	// serverOffsets are the offsets from UTC that serverZone has in the seasons.
	serverOffsets []int
	// isImported says that imports of weft or Sqoop have written all files of an export.
	isImported bool
}

// defaultMappers is Sqoop's default of --num-mappers.
const defaultMappers = "4"

// Translate returns the job of an import or an export.
func Translate(ctx context.Context, c *Command, r Request, site Site) (*Job, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	slots, err := strconv.Atoi(cmp.Or(c.Options["num-mappers"], defaultMappers))
	if err != nil || slots < 1 {
		return nil, refuse("--num-mappers", "", "want a number of at least 1")
	}
	t := &translation{Command: c.withImpliedOptions(), Request: r, site: site, zone: cmp.Or(r.Zone, r.MachineZone)}
	t.job = Job{Name: c.JobName(), Setting: Settings{"speed": Settings{"channel": slots}}}
	t.warnOfIdleOptions()
	tool := map[string]func(context.Context) error{toolImport: t.importOne, toolImportAll: t.importAll, toolExport: t.export,
		toolCreate: t.createHiveTable, toolEval: t.eval, toolListTables: t.listNames, toolListDatabases: t.listNames}[c.Tool]
	for _, step := range []func(context.Context) error{t.setYARN, t.connect, t.chooseSessionZone, tool} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	t.setZone()
	return &t.job, nil
}

// withImpliedOptions spells out the options for which a tool or another option stands.
func (c *Command) withImpliedOptions() *Command {
	whole := *c
	whole.Options = map[string]string{}
	if c.has("mysql-delimiters") {
		whole.Options = map[string]string{"escaped-by": `\`, "optionally-enclosed-by": "'"}
	}
	maps.Copy(whole.Options, c.Options)
	if c.Tool == toolCreate {
		maps.Copy(whole.Options, map[string]string{"hive-import": "", "where": "1 = 0", "num-mappers": "1"})
		delete(whole.Options, "hive-overwrite") // this tool removes no row
	}
	return &whole
}

// JobName returns the name of the job. Those of saved jobs and of other commands differ.
func (c *Command) JobName() string {
	name := c.Tool + " " + cmp.Or(c.Options["table"], c.Options["hive-table"], c.Options["hcatalog-table"])
	if c.Name != "" {
		name = ToolJob + " " + c.Name
	}
	words := strings.FieldsFunc(name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return "sqoop-" + strings.Join(words, "-")
}

func (t *translation) warn(hint, format string, args ...any) {
	w := job.Warning{Subject: "sqoop", Message: fmt.Sprintf(format, args...), Hint: hint}
	if !slices.Contains(t.job.Warnings, w) {
		t.job.Warnings = append(t.job.Warnings, w)
	}
}

// tableSetting returns a table with its schema, and in quotes if it needs them.
func (t *translation) tableSetting(name string) string {
	if !plainName().MatchString(name) && !strings.ContainsAny(name, "."+t.system.quotes[:1]) {
		name = t.system.quote(name)
	}
	if t.has("schema") {
		return t.system.quote(t.Options["schema"]) + "." + name
	}
	return name
}

// findColumn returns the place of a column, or -1. Case counts only if two names differ in nothing else.
func findColumn(columns []plugins.Column, name string) int {
	if i := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }); i >= 0 {
		return i
	}
	return slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

func namesOf(columns []plugins.Column) (names []string) {
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names
}
