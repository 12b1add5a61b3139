package copyjob

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/keyvalue"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Build returns the job that copies a source to a target. It changes nothing. If a password is missing and the server
// may not need one, it tries to log in without it.
func Build(ctx context.Context, env *operation.Env, o Options) (*Job, error) {
	return buildJob(ctx, env, o, false)
}

// buildJob returns the job of a copy. With swapsPasswords, each side reads its password from the variable of the other one.
func buildJob(ctx context.Context, env *operation.Env, o Options, swapsPasswords bool) (_ *Job, err error) {
	op := env.Begin("")
	defer op.End(&err)
	b := NewBuilder(env, o)
	for _, step := range []func() error{b.locateForCopy, b.setSnakeCase, b.setSchemaOnly, b.setDataOnly, b.setSkipExisting, b.checkBy, b.setHistory, b.setCurrent, b.setMode, b.setSync, b.setReader, b.setTableConditions, b.setSubset, b.setEscapeFormulas, b.setWriter, b.setTypes, b.setTransforms, b.setRules, b.setSettings, b.nameTarget} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	made := &Job{Name: cmp.Or(o.Name, b.jobName()), HasPseudonyms: b.callsUniqueMask()}
	ends := slices.DeleteFunc([]*location.Location{b.From, b.To}, func(l *location.Location) bool { return !l.LacksPassword() })
	for _, l := range ends {
		l.HasOtherPassword = swapsPasswords
		l.Settings["password"] = "${env:" + l.PasswordVariable() + "}"
	}
	text, err := b.text(made.Name)
	if err != nil {
		return nil, err
	}
	if err := jobload.CheckBuilt(env, b.FileName(), text, b.Params); err != nil {
		return nil, err
	}
	if err := b.checkMode(text); err != nil {
		return nil, err
	}
	for _, l := range ends {
		if password, isNeeded := connect.FindPassword(ctx, op, l, o.Params, b.From, b.To); isNeeded {
			made.Passwords = append(made.Passwords, password)
		} else {
			delete(l.Settings, "password")
		}
	}
	if made.Text, err = b.text(made.Name); err != nil {
		return nil, err
	}
	return made, nil
}

// Builder is the state of one Build.
type Builder struct {
	Options
	Env      *operation.Env
	From, To *location.Location
	// hasTables says that the job has rules.
	hasTables bool
	rules     []jobtext.Object
	// transforms has the transform of each table by its name. The transform of the whole job has the key "".
	transforms map[string]*transformText
	JobSetting map[string]any
	// selection has the entries of Keep and Rename that hold for all tables.
	selection transformText
	// increments has the reader's settings of each table that Incremental names.
	increments map[string]jobtext.Object
	// conditions has the SQL condition of each table that TableWhere names.
	conditions map[string]string
	// hasDefaultParts says that With has only what a subset needs.
	hasDefaultParts bool
}

// NewBuilder returns a builder that has not located its source and its target yet.
func NewBuilder(env *operation.Env, o Options) *Builder {
	o.Source, o.Target = location.FromParam(o.Source, o.Params), location.FromParam(o.Target, o.Params)
	return &Builder{Options: o, Env: env, JobSetting: map[string]any{}, transforms: map[string]*transformText{}}
}

// DefaultSetting returns the job.setting of a copy without flags.
func DefaultSetting(env *operation.Env) map[string]any {
	b := &Builder{Env: env, JobSetting: map[string]any{"requireEmptyTarget": true}}
	_ = b.setSettings() // only flags can be wrong
	return b.JobSetting
}

// SetReading applies the flags that select and change the rows of the source. It follows PairTables.
func (b *Builder) SetReading() error {
	for _, step := range []func() error{b.setSnakeCase, b.setReader, b.setTableConditions, b.setTransforms, b.setRules} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// SetOnlySource locates and sets up the source of a job that has no target. It reports whether that is a query.
func (b *Builder) SetOnlySource() (isQuery bool, err error) {
	b.To = new(location.Location)
	if b.From, err = location.Find(b.Env, "reader", b.Source, ""); err != nil {
		return false, err
	}
	if isQuery, err = b.setQuery(); err != nil {
		return false, err
	}
	if err := b.setReader(); err != nil {
		return false, err
	}
	return isQuery, b.setSelection()
}

// locateForCopy locates source and target, and decides whether the job has one table or many.
func (b *Builder) locateForCopy() error {
	p, err := b.FindEnds(plugins.URLRequest{URL: b.Target, Writes: true, Format: b.Format, SingleFile: b.SingleFile, Nested: b.Nested})
	if err != nil {
		return err
	}
	t := b.To
	if b.As != "" && t.Table != "" && !t.IsFolder { // also if that name has {table}
		return namedTwiceError()
	}
	refusals := PairingRefusals{
		SelectsFromOne:  b.From.Refuse("end its URL with the database or the folder", "it is one table, but --table, --exclude and --merge select from many"),
		ManyIntoOneHint: "select one with --table, end its URL with the database or with schema/, put {table} into the name, or add --merge",
	}
	if len(b.Schemas) > 0 {
		refusals.SelectsFromOne = apierror.Usage("--schema", "end the URL of the source with its database", "the source is one table")
	}
	if err := b.PairTables(p, refusals); err != nil {
		return err
	}
	if err := b.refuseSheetAsTarget(); err != nil {
		return err
	}
	if !b.NeedsTableNames(p) {
		return nil
	}
	t.Request.Table = cmp.Or(b.As, "{table}")
	b.KeepSchemasApart(b.As + jobtext.Format(t.Settings, "") + t.Schema)
	return location.Locate(b.Env, t)
}

// The default numbers of slots. Small tables have fewer splits, and a run asks only for the containers that it can use.
const (
	leastLocalSlots, mostLocalSlots = 2, 8
	clusterSlots                    = 8
)

func (b *Builder) setSettings() error {
	slots := b.Slots
	if slots == 0 && b.Env.Config.Site.Origin("job.channel") == "" {
		slots = clusterSlots
		if !b.Backend.IsCluster() {
			slots = min(max(runtime.GOMAXPROCS(0), leastLocalSlots), mostLocalSlots)
		}
	}
	if slots != 0 {
		b.JobSetting["speed"] = map[string]any{"channel": slots}
	}
	isOfFlag := func(key string, _ any) bool { return key != "requireEmptyTarget" }
	return (&keyvalue.Editor{Flag: "--setting", Known: jobfile.JobSettings(), IsFixed: isOfFlag}).SetAll(b.JobSetting, b.Setting)
}

// jobName returns a name that no flag changes, and no partition or date in the target. Positions depend on it. Each
// source table and target has its own position within a job.
func (b *Builder) jobName() string {
	source := path.Base(cmp.Or(b.From.Database, b.From.Table, b.From.Provider.Name))
	words := strings.FieldsFunc(strings.ToLower(source), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.Join(append(words, "to", b.To.Provider.Name), "-")
}

func (b *Builder) text(name string) ([]byte, error) {
	sides := jobtext.Object{{Key: "reader", Value: b.From.Object()}, {Key: "writer", Value: b.To.Object()}}
	return jobtext.File(name, b.JobSetting, append(sides, b.TransformAndRules()...))
}

// TransformAndRules returns the members of the job's content that follow its reader and its writer.
func (b *Builder) TransformAndRules() (content jobtext.Object) {
	if t := b.transforms[""]; t != nil {
		content = append(content, jobtext.Member{Key: "transform", Value: t.object()})
	}
	if b.hasTables {
		content = append(content, jobtext.Member{Key: "tables", Value: b.rules})
	}
	return content
}

func (b *Builder) callsUniqueMask() bool {
	var all transform.Step
	for _, t := range b.transforms {
		for _, c := range t.columns {
			all.Columns = append(all.Columns, transform.Computed{Expression: fmt.Sprint(c.Value)})
		}
	}
	return len(b.MaskKey)+len(b.HMACKeys) > 0 && transform.Steps{all}.CallsUniqueMask()
}

// BuildReversed returns the job for the result of [Options.Reversed]. Each database keeps the variable from which the
// cut-over reads its password.
func BuildReversed(ctx context.Context, env *operation.Env, reversed Options) (*Job, error) {
	return buildJob(ctx, env, reversed, true)
}
