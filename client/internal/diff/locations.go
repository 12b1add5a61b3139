package diff

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/keyvalue"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// buildJobs makes the two jobs that read source and target.
func (d *differ) buildJobs(ctx context.Context) (err error) {
	b := copyjob.NewBuilder(d.op.Env, copyjob.Options{Source: d.Source, Tables: d.Tables, Exclude: d.Exclude, Schemas: d.Schemas, As: d.As, Where: d.Where, Query: d.Query, Key: d.Key,
		Keep: d.Keep, Rename: d.Rename, SnakeCase: d.SnakeCase,
		Drop: d.Drop, Mask: d.Mask, Columns: d.Columns, HMACKeys: d.HMACKeys, TableWhere: d.TableWhere, MaskKey: d.MaskKey, Pseudonyms: d.Pseudonyms, Reader: d.Reader, Files: d.Files, Merge: d.Merge})
	d.ends = b
	for _, step := range []func() error{d.locateForDiff, b.SetReading, d.setSettings, d.setPartition} {
		if err := step(); err != nil {
			return err
		}
	}
	if err := d.findPasswords(ctx); err != nil {
		return err
	}
	content := append(jobtext.Object{{Key: "reader", Value: b.From.Object()}}, b.TransformAndRules()...)
	if d.source, err = d.loadJob(ctx, "source", content); err != nil {
		return err
	}
	content = jobtext.Object{{Key: "reader", Value: b.To.Object()}}
	if d.targetFilter != "" {
		content = append(content, jobtext.Member{Key: "transform", Value: jobtext.Object{{Key: "where", Value: d.targetFilter}}})
	}
	if d.target, err = d.loadJob(ctx, "target", content); err != nil {
		return err
	}
	return d.expandNames()
}

// expandNames replaces the variables in the names that are used outside the two jobs.
func (d *differ) expandNames() error {
	zone, err := time.LoadLocation(d.source.Setting.Zone)
	if err != nil {
		return err
	}
	for _, name := range []*string{&d.targetName, &d.targetSchema, &d.ends.From.Schema, &d.ends.From.Table, &d.ends.To.Table} {
		if *name, err = jobfile.ExpandName(*name, d.Params, time.Now().In(zone)); err != nil {
			return apierror.Usage("the name of a table", "-p NAME=VALUE sets a variable", "%s", err)
		}
	}
	return nil
}

// locateForDiff locates both sides for reading. It expects each table where a copy would put it.
func (d *differ) locateForDiff() error {
	b := d.ends
	p, err := b.FindEnds(plugins.URLRequest{URL: d.Target})
	if err != nil {
		return err
	}
	s, t := b.From, b.To
	isNamedBySource := !p.TakesOne && (t.Table == "" || p.IsTemplate)
	switch {
	case p.IsTemplate && t.Settings["path"] == nil:
		return t.Refuse("end its URL with the database, and name the tables with --as", "only a path can have {table} here")
	case p.IsQuery && s.Table == "" && isNamedBySource:
		return t.Refuse("name it in the target's URL, or with --as", "the query gives its table no name")
	}
	err = b.PairTables(p, copyjob.PairingRefusals{
		SelectsFromOne:  s.Refuse("end its URL with the database or the folder", "it is one table, but --table, --exclude, --schema and --merge select from many"),
		ManyIntoOneHint: "end its URL with the database, or name one table of the source",
	})
	if err != nil {
		return err
	}
	if b.Merge && !p.TakesOne && (p.IsTemplate || b.As != "") {
		return copyjob.UnnamedMergeError()
	}
	// A writer takes a slash at the end for a folder of tables. A reader takes such a folder for one table.
	isFolderOfTables := t.IsFolder && !b.Merge && strings.HasSuffix(cmp.Or(t.Request.Path, t.Request.URL), "/")
	if b.NeedsTableNames(p) || p.IsTemplate || isFolderOfTables {
		d.nameTargets()
	}
	return nil
}

// nameTargets sets the patterns by which each table is looked up in the target.
func (d *differ) nameTargets() {
	t := d.ends.To
	path := t.Request.Path
	d.ends.KeepSchemasApart(d.As + t.Schema)
	d.targetName, d.targetSchema = cmp.Or(t.Request.Table, d.As, "{table}"), t.Schema
	if t.Request.Path != path {
		d.targetSchema = "{schema}"
	}
}

func (d *differ) syncSettings() rowsync.Settings {
	return rowsync.Settings{Deletes: d.Deletes, DeletedColumn: d.ends.Spelled(d.DeletedColumn)}
}

func (d *differ) setSettings() error {
	b := d.ends
	if found := d.syncSettings().Validate(); len(found) > 0 {
		return apierror.Usage("--deletes", "", "%s", found[0].Text)
	}
	if err := keyvalue.SetAll(b.JobSetting, d.Setting, jobfile.JobSettings(), "--setting"); err != nil {
		return err
	}
	for key := range b.JobSetting {
		if key != "timezone" && key != jobsetting.SessionZoneKey && key != "maxRowBytes" {
			return apierror.Usage("--setting", "weft diff takes timezone, sessionTimezone and maxRowBytes", "%s is a setting of runs", key)
		}
	}
	ofTarget := slices.Concat(b.Writer, d.TargetReader) // flags such as --encoding may be meant for the target
	return keyvalue.SetAll(b.To.Settings, ofTarget, jsonconfig.DescribePlugin(b.To.Provider).Reader, "--target-reader")
}

// setPartition limits the target to the partitions that a copy with the same flag writes. A key without a value selects all.
func (d *differ) setPartition() error {
	t := d.ends.To
	described := jsonconfig.DescribePlugin(t.Provider)
	hasPartitions := t.Settings["path"] != nil || slices.ContainsFunc(described.Writer, func(s plugins.Setting) bool { return s.Key == "partition" })
	if len(d.Partition) > 0 && !hasPartitions {
		return apierror.Usage("--partition", "remove it", "%s has no partitions", t.Provider.Name)
	}
	var terms []string
	for _, entry := range d.Partition {
		key, value, isStatic := strings.Cut(entry, "=")
		if !isStatic {
			continue
		}
		if value == "" || strings.ContainsAny(value, `'\`) {
			return apierror.Usage("--partition", "write the condition with --target-reader", "the value of %s is empty, or has a quote or a backslash", key)
		}
		terms = append(terms, key+" = '"+value+"'")
	}
	if terms == nil {
		return nil
	}
	for _, s := range described.Reader {
		if s.Key != "partitionFilter" && s.Key != "where" {
			continue
		}
		if other, ok := t.Settings[s.Key].(string); ok {
			terms = append(terms, "("+other+")")
		}
		t.Settings[s.Key] = strings.Join(terms, " and ")
		return nil
	}
	d.targetFilter = strings.Join(terms, " and ")
	return nil
}

func (d *differ) findPasswords(ctx context.Context) (err error) {
	var needed []connect.Password
	for _, l := range []*location.Location{d.ends.From, d.ends.To} {
		if !l.LacksPassword() {
			continue
		}
		if password, isNeeded := connect.FindPassword(ctx, d.op, l, d.Params, d.ends.From, d.ends.To); isNeeded {
			l.Settings["password"] = "${env:" + password.Variable + "}"
			needed = append(needed, password)
		}
	}
	if d.AskPasswords != nil {
		d.op.Secrets, err = d.AskPasswords(ctx, needed)
	}
	return err
}

// loadJob returns the job of one side, with its secrets in clear.
func (d *differ) loadJob(ctx context.Context, role string, content jobtext.Object) (*job.Spec, error) {
	op, file := d.op, role+" of weft diff"
	text, err := jobtext.File("diff", d.ends.JobSetting, content)
	if err != nil {
		return nil, err
	}
	spec, found := jobfile.ParseSource(file, text, jobfile.Options{Params: d.Params, Registry: op.Registry, Site: op.Site, Getenv: op.Getenv})
	if slices.ContainsFunc(found, func(f diag.Diagnostic) bool { return f.Code == diag.CodePlainSecret }) {
		return nil, apierror.Usage(role, "write '${env:NAME}', file:/path or '${secret:ALIAS}' in its place",
			"a setting is a secret in clear text, which other users of this machine can see")
	}
	if spec == nil {
		return nil, &backend.DiagnosticsError{What: file, List: found}
	}
	spec.Setting.Channel, spec.Setting.Consistency = 1, plugins.ConsistencySplit
	spec.Setting.RequireEmptyTarget = true // so it reads all columns, as a copy does
	spec.ComparesOwnSystem = job.SharesSpecialValues(d.ends.From.Provider, d.ends.To.Provider.Name)
	op.OfferKeytabs(spec)
	return op.ResolveSecrets(ctx, spec)
}

// findTargets names the tables of the result. It returns the job that reads the target of each; nil for a missing one.
func (d *differ) findTargets(ctx context.Context, list openrun.Tables, result *Result) (jobs []*job.Spec, err error) {
	jobs = make([]*job.Spec, len(list.List))
	catalogs, names, taken := map[string][]plugins.Table{}, map[string][]string{}, map[plugins.Table]bool{}
	for i, t := range list.List {
		source, r := plugins.Table{Schema: d.ends.From.Schema, Name: d.ends.From.Table}, &result.Tables[i]
		if !list.IsPlain {
			source = t.Sources[0]
		}
		if r.Table = cmp.Or(t.Name, source.Name, "query"); d.targetName == "" {
			r.Target, jobs[i] = d.ends.To.Table, d.target
			continue
		}
		fill := strings.NewReplacer("{table}", d.ends.Spelled(source.Name), "{schema}", source.Schema)
		schema, name := fill.Replace(d.targetSchema), fill.Replace(d.targetName)
		if _, isListed := catalogs[schema]; !isListed {
			if catalogs[schema], err = d.op.Pooled(d.target).ListTables(ctx, d.op.Registry, "diff", schema, d.op.Log); err != nil {
				return nil, fmt.Errorf("list the tables of the target: %w", err)
			}
			for _, listed := range catalogs[schema] {
				names[schema] = append(names[schema], listed.Name)
			}
		}
		at := indexOfName(names[schema], name)
		if at < 0 && d.ends.To.IsFolder { // the name of a file with its extension
			at = slices.IndexFunc(catalogs[schema], func(file plugins.Table) bool { return file.Data == name })
		}
		if r.Target = strings.TrimPrefix(schema+"."+name, "."); at < 0 {
			continue
		}
		target := catalogs[schema][at]
		if taken[target] {
			return nil, apierror.Usage("target", "leave one of them out with --exclude", "%s and another table have the same target, %s", r.Table, target.Name)
		}
		taken[target] = true
		if jobs[i], err = outline.SpecOf(d.op, d.op.Pooled(d.target), &tables.Assigned{Table: target, Label: r.Target, Rule: -1}); err != nil {
			return nil, fmt.Errorf("target %s: %w", r.Target, err)
		}
	}
	for _, t := range catalogs[d.targetSchema] {
		if !list.IsPlain && !d.ends.SelectsTables() && d.As == "" && !taken[t] && !t.IsView {
			result.ExtraTables = append(result.ExtraTables, t.Name)
		}
	}
	return jobs, nil
}

// pairTables describes a table and its target. targetJob is nil if the target has no such table.
func (d *differ) pairTables(ctx context.Context, t *openrun.Run, targetJob *job.Spec) (p tablePair, err error) {
	p = tablePair{isMissing: targetJob == nil, askedKey: d.ends.Key, settings: d.syncSettings(),
		rereads: d.ends.To.Settings["path"] == nil, hasFamilies: d.ends.To.Has("family")}
	if d.ends.To.Provider.NewWriter != nil {
		p.newWriter = func() (plugins.Writer, error) { return writerOfSameTable(t.Op, targetJob, d.ends.To.Provider) }
	}
	source, err := withPseudonymsOfTarget(ctx, t.Spec, p)
	if err != nil {
		return p, fmt.Errorf("read the record of the target: %w", err)
	}
	if p.source, err = tableread.Describe(ctx, t.Op, source); err != nil {
		return p, err
	}
	if p.target, err = tableread.Describe(ctx, t.Op, targetJob); err != nil {
		return p, fmt.Errorf("read the target: %w", remedy.Attach(forTargetReader(remedy.OfError(err)), err))
	}
	return p, nil
}

// forTargetReader spells the settings of a reader in a hint with --target-reader.
func forTargetReader(hint plugins.Advice) plugins.Advice {
	parts := hint.Parts()
	for i, p := range parts {
		if r := remedy.Remedy(p.Remedy); r.Is(remedy.Reader(r.Key, "")) {
			parts[i] = plugins.AdvicePart{Text: "--target-reader " + remedy.ShellWord(strings.TrimSuffix(r.Key+"="+r.Value, "="))}
		}
	}
	return plugins.NewAdvice(parts...)
}

// writerOfSameTable returns a writer of the table that a job reads. It has the settings that reader and writer share, which
// name the server, the login and the table. It is nil if they are not enough for a writer.
func writerOfSameTable(op *operation.Op, reading *job.Spec, plugin plugins.Plugin) (plugins.Writer, error) {
	var ofReader map[string]any
	if err := json.Unmarshal(reading.Reader.Config, &ofReader); err != nil {
		return nil, err
	}
	shared := map[string]any{}
	for _, s := range jsonconfig.DescribePlugin(plugin).Writer {
		if value, ok := ofReader[s.Key]; ok && s.Key != "column" {
			shared[s.Key] = value
		}
	}
	if indices, ok := shared["index"].([]any); ok && len(indices) == 1 { // only a reader takes a list
		shared["index"] = indices[0]
	}
	config, err := json.Marshal(shared)
	if err != nil {
		return nil, err
	}
	spec := *reading
	spec.Writer = job.Side{Plugin: plugin.Name, Config: config}
	if _, err := spec.WriterConfig(op.Registry); err != nil {
		op.Log.Debug("the position of the target is not read: " + err.Error())
		return nil, nil
	}
	return spec.NewWriter(op.Registry, "diff", nil, op.Log)
}

// indexOfName finds a name, or else the only one that differs from it in case. It returns -1 if there is none.
func indexOfName(names []string, name string) int {
	if at := slices.Index(names, name); at >= 0 {
		return at
	}
	isLike := func(other string) bool { return strings.EqualFold(other, name) }
	if at := slices.IndexFunc(names, isLike); !slices.ContainsFunc(names[at+1:], isLike) {
		return at
	}
	return -1
}

// withPseudonymsOfTarget gives the source of a comparison the version in the record of its target, or else the newest one.
func withPseudonymsOfTarget(ctx context.Context, source *job.Spec, p tablePair) (_ *job.Spec, err error) {
	if !source.HasOpenPseudonyms() {
		return source, nil
	}
	newest := source.WithPseudonyms(transform.NewestPseudonyms)
	if p.isMissing || p.newWriter == nil {
		return newest, nil
	}
	writer, err := p.newWriter()
	if writer == nil {
		return newest, err
	}
	defer job.Close("writer", writer, &err)
	recorded, _, err := tablesync.KnownColumns(ctx, writer)
	return source.WithPseudonyms(cmp.Or(recorded.Pseudonyms(), transform.NewestPseudonyms)), err
}
