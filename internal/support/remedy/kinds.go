package remedy

import (
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Remedy is a plugins.Remedy with methods that fill it in.
type Remedy plugins.Remedy

// The settings that have a flag in weft copy or weft sync. The kind is the name of that flag.
var (
	After         = Remedy{Kind: "after"}
	Append        = Remedy{Kind: "append"}
	As            = Remedy{Kind: "as"}
	By            = Remedy{Kind: "by"}
	Column        = Remedy{Kind: "column"}
	Columns       = Remedy{Kind: "columns"}
	CompareEvery  = Remedy{Kind: "compare-every"}
	DataOnly      = Remedy{Kind: "data-only"}
	DeletedColumn = Remedy{Kind: "deleted-column"}
	Deletes       = Remedy{Kind: "deletes"}
	Drop          = Remedy{Kind: "drop"}
	Every         = Remedy{Kind: "every"}
	Exclude       = Remedy{Kind: "exclude"}
	History       = Remedy{Kind: "history"}
	Incremental   = Remedy{Kind: "incremental"}
	KeepDays      = Remedy{Kind: "keep-days"}
	Key           = Remedy{Kind: "key"}
	Mask          = Remedy{Kind: "mask"}
	MaskKey       = Remedy{Kind: "mask-key"}
	Merge         = Remedy{Kind: "merge"}
	Name          = Remedy{Kind: "name"}
	Pseudonyms    = Remedy{Kind: "pseudonyms"}
	RenameColumn  = Remedy{Kind: "rename"}
	Replace       = Remedy{Kind: "replace"}
	Schema        = Remedy{Kind: "schema"}
	Slots         = Remedy{Kind: "slots"}
	SubsetRows    = Remedy{Kind: "subset-rows"}
	SubsetWhole   = Remedy{Kind: "subset-whole"}
	Table         = Remedy{Kind: "table"}
	TableWhere    = Remedy{Kind: "table-where"}
	Type          = Remedy{Kind: "type"}
	Upsert        = Remedy{Kind: "upsert"}
	Where         = Remedy{Kind: "where"}
	With          = Remedy{Kind: "with"}
)

// The flags of a single run, which weft run and weft submit have too.
var (
	AcceptChanged   = Remedy{Kind: "accept-changed"}
	AcceptDeleted   = Remedy{Kind: "accept-deleted"}
	Again           = Remedy{Kind: "again"}
	AllowMassDelete = Remedy{Kind: "allow-mass-delete"}
	AllowOlder      = Remedy{Kind: "allow-older"}
	From            = Remedy{Kind: "from"}
	GiveUp          = Remedy{Kind: "give-up"}
	OnGap           = Remedy{Kind: "on-gap"}
	Prune           = Remedy{Kind: "prune"}
	Rebuild         = Remedy{Kind: "rebuild"}
	ReplaceOldDay   = Remedy{Kind: "replace-old-day"}
	RunID           = Remedy{Kind: "run-id"}
	TakeOver        = Remedy{Kind: "take-over"}
	Until           = Remedy{Kind: "until"}
)

// The flags of weft resume that weft run and weft submit do not have.
var (
	Consistency = Remedy{Kind: "consistency"}
	ErrorLimit  = Remedy{Kind: "error-limit"}
	FromScratch = Remedy{Kind: "from-scratch"}
	Memory      = Remedy{Kind: "memory"}
	NewPassword = Remedy{Kind: "new-password"}
)

// The remedies without a flag.
var (
	// Resume continues a run as it is.
	Resume = Remedy{Kind: plugins.RemedyResume}
	// Accept answers the question of the run that its value names. Its key, if there is one, has the arguments that name the job.
	Accept = Remedy{Kind: "accept"}
	// NewRun starts a new run. A table of a run with many tables is started again instead.
	NewRun = Remedy{Kind: plugins.RemedyNewRun}
	// Resubmit runs the job under a new run id.
	Resubmit = Remedy{Kind: "resubmit"}
	// Repeat gives the failed command again. A resumed run would not do, because it keeps its job.
	Repeat = Remedy{Kind: "repeat"}
	// Password corrects the password of the source or the target.
	Password = Remedy{Kind: "password"}
	// WriteMode lets a writer of files keep or replace the rows that it has found. With the value overwrite it only replaces them.
	WriteMode = Remedy{Kind: "write-mode"}
)

const (
	// kindSetting: give the Key of job.setting the Value.
	kindSetting plugins.RemedyKind = "setting"
	// kindCommand: run the command in Value.
	kindCommand plugins.RemedyKind = "command"
	// kindSQL: let an administrator run the statements in Value.
	kindSQL plugins.RemedyKind = "sql"
)

// Reader sets a key of the reader that has no flag of its own. value may be empty.
func Reader(key, value string) Remedy {
	return Remedy{Kind: plugins.RemedyReader, Key: key, Value: value}
}

// Writer sets a key of the writer that has no flag of its own. value may be empty.
func Writer(key, value string) Remedy {
	return Remedy{Kind: plugins.RemedyWriter, Key: key, Value: value}
}

// Setting sets a key of job.setting that has no flag of its own. value may be empty.
func Setting(key, value string) Remedy { return Remedy{Kind: kindSetting, Key: key, Value: value} }

// Command is any other command line of weft. words follow the name of the program, and are quoted for a shell already.
func Command(words ...string) Remedy {
	return Remedy{Kind: kindCommand, Value: strings.Join(append([]string{"weft"}, words...), " ")}
}

// SQL is what an administrator runs in the database that the message is about.
func SQL(statements string) Remedy { return Remedy{Kind: kindSQL, Value: statements} }

// To gives the remedy its value.
func (r Remedy) To(value string) Remedy {
	r.Value = value
	return r
}

// Named gives the setting the key that it has in one plugin.
func (r Remedy) Named(key string) Remedy {
	r.Key = key
	return r
}

// For limits the remedy to one table.
func (r Remedy) For(table string) Remedy {
	r.Table = table
	return r
}

// Of turns Resume, or a flag of weft resume, into the whole command that continues a run.
func (r Remedy) Of(run string) Remedy {
	r.Run = run
	return r
}

// String returns the remedy in the words of weft copy.
func (r Remedy) String() string { return CommandLine.Words(r) }

// These words stand for the id of the run, the job and a number in a hint whose author does not know them.
const (
	AnyRun    = "RUN"
	AnyJob    = "JOB"
	AnyNumber = "N"
)

// AgainAfter returns Again with a key that differs from the earlier ones: the number after the largest of them.
func AgainAfter(keys ...string) Remedy {
	var largest uint64
	for _, key := range keys {
		if number, err := strconv.ParseUint(key, 10, 63); err == nil {
			largest = max(largest, number)
		}
	}
	return Again.To(strconv.FormatUint(largest+1, 10))
}

// spelling says how the front ends write one kind of remedy. Unless words is set, the kind is also the name of its flag.
type spelling struct {
	// words are the same in all front ends.
	words string
	// isSwitch says that the flag takes no value. Remedy.Value is then that of the key.
	isSwitch bool
	// isOfRun says that the commands for job files have the flag, too.
	isOfRun bool
	// part and key say where a job file has the setting. Remedy.Key replaces key, and value is the default of Remedy.Value.
	part       part
	key, value string
	// shape turns the value of the flag into the JSON of the key. The default is a scalar.
	shape func(value string) string
	// inJob describes a setting that is not one key of a job file.
	inJob string
	// sqoop is the option of weft sqoop. Without one, it takes the key after --reader, --writer or --setting.
	sqoop string
}

// part is the place of a setting in a job file. The first three are also the names of the flags that set any key there.
type part string

const (
	reader    part = "reader"
	writer    part = "writer"
	setting   part = "setting"
	transform part = "transform"
	rule      part = "rule"
)

// spellings is the one table from remedies to their spellings.
var spellings = map[plugins.RemedyKind]spelling{
	"reader":  {part: reader},
	"writer":  {part: writer},
	"setting": {part: setting},

	"after":          {part: reader, key: "startLocation", shape: text, sqoop: "--last-value"},
	"append":         {part: writer, isSwitch: true, inJob: "a writeMode that adds rows", sqoop: "--append"},
	"as":             {part: rule, key: "as"},
	"by":             {part: writer, key: "sync.by"},
	"column":         {part: transform, key: "columns", shape: pair, sqoop: "--query"},
	"columns":        {part: transform, key: "keep", shape: list, sqoop: "--columns"},
	"compare-every":  {part: writer, key: "sync.compareEvery"},
	"deleted-column": {part: writer, key: "sync.deletedColumn"},
	"deletes":        {part: writer, key: "sync.deletes"},
	"data-only":      {part: writer, key: "dataOnly", value: "true", isSwitch: true},
	"drop":           {part: transform, key: "drop", shape: list, sqoop: "--columns"},
	"every":          {part: setting, key: "every"},
	"exclude":        {inJob: `a rule with "skip"`, sqoop: "--exclude-tables"},
	"history":        {part: reader, key: "history"},
	"incremental":    {part: reader, key: "increColumn", sqoop: "--check-column"},
	"keep-days":      {part: writer, key: "sync.keepDays"},
	"key":            {part: writer, shape: list, inJob: "the writer's setting for the key, such as updateKey", sqoop: "--update-key"},
	"mask":           {part: transform, key: "columns", shape: masks, inJob: "mask"},
	"mask-key":       {inJob: "mask_unique"},
	"merge":          {inJob: `the common "as"`},
	"name":           {inJob: `"name" in the job`},
	"pseudonyms":     {part: transform, key: "pseudonyms"},
	"rename":         {part: transform, key: "rename", shape: pair},
	"replace":        {part: writer, isSwitch: true, inJob: "a mode that replaces the rows"},
	"schema":         {part: rule, key: "schema"},
	"slots":          {part: setting, key: "speed.channel", sqoop: "--num-mappers"},
	"subset-rows":    {part: setting, key: "subset.rows"},
	"subset-whole":   {part: setting, key: "subset.whole", shape: list},
	"table":          {part: rule, key: "match", shape: list, inJob: `"match"`, sqoop: "--table"},
	"table-where":    {inJob: `"where" in the reader of a rule`},
	"type":           {part: writer, key: "types", shape: pair},
	"upsert":         {part: writer, key: "writeMode", value: "update", isSwitch: true, sqoop: "--update-key COLUMNS --update-mode allowinsert"},
	"where":          {part: reader, key: "where", shape: text, sqoop: "--where"},
	"with":           {part: writer, key: "createWith", shape: tableParts},

	"accept-changed":    {isOfRun: true},
	"accept-deleted":    {isOfRun: true},
	"again":             {isOfRun: true},
	"allow-mass-delete": {isOfRun: true},
	"allow-older":       {isOfRun: true},
	"from":              {isOfRun: true},
	"give-up":           {isOfRun: true},
	"on-gap":            {isOfRun: true},
	"prune":             {isOfRun: true, part: setting, key: "prune", value: "true"},
	"rebuild":           {isOfRun: true, part: setting, key: "rebuild"},
	"replace-old-day":   {isOfRun: true, part: writer, key: "sync.replaceOldDay", value: "true"},
	"run-id":            {isOfRun: true},
	"take-over":         {isOfRun: true, part: writer, key: "sync.takeOver", value: "true"},
	"until":             {isOfRun: true},

	"consistency":  {isOfRun: true},
	"error-limit":  {isOfRun: true},
	"from-scratch": {isOfRun: true},
	"memory":       {isOfRun: true},
	"new-password": {isOfRun: true},

	"accept":   {words: "weft accept"},
	"resume":   {words: "weft resume"},
	"new-run":  {words: "start a new run"},
	"resubmit": {words: "under a new --run-id"},
	"repeat":   {words: "repeat the command"},
	"password": {words: "password"},
}

// OfKey returns the remedy that changes a key in a part of a job file: reader, writer, setting or transform.
func OfKey(inPart, key string) (_ Remedy, exists bool) {
	for kind, s := range spellings {
		rest, isBelow := strings.CutPrefix(key, s.key)
		isSame := isBelow && (rest == "" || rest[0] == '.' || rest[0] == '[')
		hasOwnFlag := s.key != "" && !s.isOfRun && !s.isSwitch && kind != Mask.Kind // Column has the key of a mask
		if string(s.part) == inPart && isSame && hasOwnFlag {
			return Remedy{Kind: kind}, true
		}
	}
	hasAnyKeyFlag := inPart == string(reader) || inPart == string(writer) || inPart == string(setting)
	return Remedy{Kind: plugins.RemedyKind(inPart), Key: key}, hasAnyKeyFlag && key != ""
}

// Flags returns the flags that a hint must take from this package, without their dashes.
func Flags() (flags []string) {
	for kind, s := range spellings {
		if s.words == "" {
			flags = append(flags, string(kind))
		}
	}
	return flags
}
