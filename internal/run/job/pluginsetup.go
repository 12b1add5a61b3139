package job

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// NewReader creates a reader for a run, without I/O. During planning, plan may be nil or
// incomplete.
func (s *Spec) NewReader(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) (plugins.Reader, error) {
	if plan != nil && plan.Converted != nil && plan.Logged != nil {
		return s.newConversion(registry, run, plan, log)
	}
	if plan == nil || plan.Kept == nil {
		return s.newSourceReader(registry, run, plan, log)
	}
	setup, err := s.newSetup(registry, run, plan, log)
	if err != nil {
		return nil, err
	}
	newChanges := func() (plugins.Reader, error) { return s.newSourceReader(registry, run, plan, log) }
	newKept := func(ctx context.Context) (_ plugins.Reader, err error) {
		writer, err := s.NewWriter(registry, run, plan, log)
		if err != nil {
			return nil, err
		}
		defer Close("writer", writer, &err)
		renewer, _ := plugins.As[plugins.Renewer](writer) // only such a plan has Kept
		return renewer.ReadVersion(ctx, plan.Kept.Version, plan.Target)
	}
	return changelog.NewRenewal(changelog.RenewalOptions{Plan: *plan.Kept, Columns: plan.Columns, Target: plan.Target, Zone: setup.Zone, NewChanges: newChanges, NewKept: newKept,
		KeepsDirtyRows: s.keepsDirtyRows(plan)})
}

func (s *Spec) newSourceReader(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) (plugins.Reader, error) {
	s, err := s.withMounted("reader")
	if err != nil {
		return nil, err
	}
	p, ok := registry.Reader(s.Reader.Plugin)
	if !ok {
		return nil, s.Reader.unknown("reads")
	}
	config := p.NewReaderConfig()
	setup, err := s.setup(registry, config, plan.editedReader(s.decidedReader()), run, plan, log)
	if err != nil {
		return nil, err
	}
	if c, ok := config.(SyncedSource); ok && s.OnlySyncs() {
		c.UseInSync()
	}
	if setup.Peer, err = s.peer(s.Writer, p.NewWriterConfig); err != nil {
		return nil, err
	}
	newReader := func(setup plugins.Setup) (plugins.Reader, error) {
		if changelog.HistoryOf(config).History != "" {
			ofTable := func(setup plugins.Setup) (plugins.Reader, error) { return p.NewReader(config, setup) }
			return s.newHistory(ofTable, setup, cmp.Or(plan, &Plan{}).History)
		}
		reader, err := p.NewReader(config, setup)
		if blocks, ok := reader.(BlockReader); ok && plan != nil {
			blocks.UseBlockSnapshot(plan.BlockSnapshot)
		}
		if err == nil && plan != nil && plan.NewFiles != nil {
			files, _ := plugins.As[FileChooser](reader) // only such a reader gets that plan
			files.ReadOnly(plan.NewFiles.IsNew)
		}
		if err == nil && s.Setting.CurrentRows {
			return history.NewCurrent(reader, setup.Columns)
		}
		if err == nil && s.Setting.Limit > 0 {
			return &limitedReader{Reader: reader, limit: s.Setting.Limit}, nil
		}
		if err != nil || plan == nil || plan.Logged == nil {
			return reader, err
		}
		return s.newChangeReader(registry, run, plan, reader, setup.Columns)
	}
	if len(s.Transforms) == 0 {
		return newReader(setup)
	}
	return s.newTransformed(newReader, setup, plan)
}

// NewWriter makes the writer of the job. plan may be nil.
func (s *Spec) NewWriter(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) (plugins.Writer, error) {
	config, setup, err := s.WriterSetup(registry, run, plan, log)
	if err != nil {
		return nil, err
	}
	p, _ := registry.Writer(s.Writer.Plugin) // WriterSetup has found it
	writer, err := p.NewWriter(config, setup)
	if err == nil && plan != nil && plan.BuildsKeyLater {
		builder, _ := plugins.As[LaterKeyWriter](writer) // only such a writer gets that plan
		builder.BuildKeyLater()
	}
	if err == nil && plan != nil && plan.FileStaging != "" {
		stager, _ := plugins.As[FileStagingWriter](writer) // only such a writer gets that plan
		plan.applyFileStaging(stager)
	}
	return writer, err
}

// WithWriter calls use with a writer that has no plan, and closes that writer.
func (s *Spec) WithWriter(registry *plugins.Registry, run string, log *slog.Logger, use func(plugins.Writer) error) (err error) {
	writer, err := s.NewWriter(registry, run, nil, log)
	if err != nil {
		return err
	}
	defer Close("writer", writer, &err)
	return use(writer)
}

// WriterSetup returns the validated settings and the setup from which the plugin makes the writer. plan may be nil.
func (s *Spec) WriterSetup(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) (config plugins.Config, setup plugins.Setup, err error) {
	s, err = s.AcceptedIn(plan).withMounted("writer")
	if err != nil {
		return nil, setup, err
	}
	p, ok := registry.Writer(s.Writer.Plugin)
	if !ok {
		return nil, setup, s.Writer.unknown("writes")
	}
	config = p.NewWriterConfig()
	setup, err = s.setup(registry, config, s.decidedWriter(), run, plan, log)
	if err != nil {
		return nil, setup, err
	}
	if s.Permits(question.LoadedRange) && plan != nil && plan.Increment.ReplacesOnlyOwnRun() {
		setup.StartLocation = "" // a writer of files then replaces those of Setup.Earlier that are still there
	}
	setup.Source = s.SourceComparer(registry, run, plan, log)
	if setup.Peer, err = s.peer(s.Reader, p.NewReaderConfig); err != nil {
		return nil, setup, err
	}
	return config, setup, nil
}

// WriterConfig returns the validated settings of the writer.
func (s *Spec) WriterConfig(registry *plugins.Registry) (plugins.Config, error) {
	p, ok := registry.Writer(s.Writer.Plugin)
	if !ok {
		return nil, s.Writer.unknown("writes")
	}
	config := p.NewWriterConfig()
	return config, s.decidedWriter().decode(config, s.Dialect)
}

// Close closes a reader or a writer. It stores a failure in err, unless that has an earlier one.
func Close(what string, plugin io.Closer, err *error) {
	if cerr := plugin.Close(); *err == nil && cerr != nil {
		*err = fmt.Errorf("close %s: %w", what, cerr)
	}
}

// peer returns the settings of a side if both sides have the same plugin, and otherwise nil.
func (s *Spec) peer(side Side, newConfig func() plugins.Config) (plugins.Config, error) {
	if s.Reader.Plugin != s.Writer.Plugin || newConfig == nil {
		return nil, nil
	}
	config := newConfig()
	return config, side.decode(config, s.Dialect)
}

func (s Side) unknown(does string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
		Err: fmt.Errorf("no plugin named %q %s", s.Plugin, does)}
}

func (s Side) decode(config plugins.Config, dialect plugins.Dialect) error {
	var errs []error
	for _, d := range jsonconfig.Decode(s.Config, config, dialect) {
		if d.Severity == plugins.Fail {
			errs = append(errs, d)
		}
	}
	if len(errs) == 0 {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
		Op: "settings of " + s.Plugin, Err: errors.Join(errs...)}
}

// setup decodes the settings of one side into config and returns the plugin's Setup. Each
// plugin value gets its own copy of the settings.
func (s *Spec) setup(registry *plugins.Registry, config plugins.Config, side Side, run string, plan *Plan, log *slog.Logger) (plugins.Setup, error) {
	if s.HasTables() {
		return plugins.Setup{}, errHasTables
	}
	if plan == nil {
		plan = &Plan{}
	}
	if c, ok := config.(plugins.OlderConfig); ok && plan.isOlder(s.Dialect) {
		c.UseOlderRules()
	}
	if err := side.decode(config, s.Dialect); err != nil {
		return plugins.Setup{}, err
	}
	if c, ok := config.(plugins.PreviewConfig); ok && s.Preview > 0 {
		if err := c.LimitToPreview(s.Preview); err != nil {
			return plugins.Setup{}, err
		}
	}
	return s.newSetup(registry, run, plan, log)
}

// newSetup takes a nil registry for the setup of transforms, which no plugin gets.
func (s *Spec) newSetup(registry *plugins.Registry, run string, plan *Plan, log *slog.Logger) (plugins.Setup, error) {
	zone, err := time.LoadLocation(s.Setting.Zone)
	if err != nil {
		return plugins.Setup{}, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
			Op: "time zone " + s.Setting.Zone, Err: err}
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	var steps plugins.Transform
	if len(s.Transforms) > 0 {
		steps = transform.Steps(s.Transforms)
	}
	return plugins.Setup{Transform: steps, Run: run, Planned: plan.Created, Earlier: plan.Earlier, Job: s.Name, Channel: s.Setting.Channel, Columns: plan.Columns, Target: plan.Target, Dialect: s.Dialect,
		Zone: zone, MaxRowBytes: max(s.Setting.MaxRowBytes, 1), Reads: s.reads(plan.StartLocation), StartLocation: plan.StartLocation, Until: plan.Limit,
		Consistency: s.Setting.readerConsistency(), Survey: plan.Survey, Inferred: string(plan.Inferred), Definition: plan.Definition, Table: s.TableName(), IsSmall: s.Table.isSmall(), Pool: s.Pool,
		NextTargets:         s.NextTargets,
		SessionZone:         s.Setting.SessionZone,
		TakesWallClocks:     s.FrontEnd() == remedy.Sqoop,
		RequiresEmptyTarget: s.Setting.RequireEmptyTarget && plan.Increment == nil && !s.Setting.NewFiles,
		KeepsFilesWhole:     plan.KeepsFilesWhole,
		SpellAdvice:         func(hint plugins.Advice) plugins.Advice { return s.FrontEnd().Spell(hint) },
		Syncs:               s.ComparesOwnSystem || s.sharesSpecialValues(registry) && (s.OnlySyncs() || s.copiesSchema()),
		Migration:           s.migration(plan), WriterOf: s.WriterOf, ReadsAll: s.readsAll(), ToolSessions: plan.toolSessions(s.Dialect), HashesDoubles: !plan.HashesDigits, Log: log}, nil
}

func (s *Spec) sharesSpecialValues(registry *plugins.Registry) bool {
	reader := plugins.Plugin{Name: s.Reader.Plugin}
	if registry != nil {
		reader.Traits = s.ReaderTraits(registry)
	}
	return SharesSpecialValues(reader, s.Writer.Plugin)
}

// copiesSchema reports whether the writer has createWith schema. An exact table then gets exact values, such as zero dates.
func (s *Spec) copiesSchema() bool {
	var writer struct{ CreateWith []string }
	return json.Unmarshal(s.Writer.Config, &writer) == nil && slices.Contains(writer.CreateWith, "schema")
}

// UnusedWith warns of the reader's settings that have no effect with the file type that it has inferred.
func (s *Spec) UnusedWith(registry *plugins.Registry, inferred json.RawMessage) (found []plugins.Finding) {
	const key = "fileType"
	given, _ := jsontree.Parse(s.Reader.Config, jsontree.Standard) // jobfile.Load has checked it
	all, _ := jsontree.Parse(inferred, jsontree.Standard)          // a reader has written it
	p, ok := registry.Reader(s.Reader.Plugin)
	if !ok || given == nil || all == nil || all.Get(key) == nil {
		return nil
	}
	settings := jsonconfig.DescribeSide(p, "reader")
	before, after := &jsonconfig.Decoder{Dialect: s.Dialect}, &jsonconfig.Decoder{Dialect: s.Dialect}
	before.ReportUnused(given, settings, "")
	given.Members = append(given.Members, *all.Member(key))
	after.ReportUnused(given, settings, "")
	for _, i := range after.Issues {
		if !slices.ContainsFunc(before.Issues, func(known diag.Issue) bool { return known.Key == i.Key }) {
			found = append(found, plugins.Finding{Severity: i.Severity, Key: i.Key, Text: i.Text, Hint: i.Hint, Advice: i.Advice})
		}
	}
	return found
}

// ReaderTraits returns the traits of the job's source. They are zero for an unknown plugin.
func (s *Spec) ReaderTraits(registry *plugins.Registry) plugins.Traits {
	p, _ := registry.Reader(s.Reader.Plugin)
	return p.Traits
}

// WriterTraits returns the traits of the job's target. They are zero for an unknown plugin.
func (s *Spec) WriterTraits(registry *plugins.Registry) plugins.Traits {
	p, _ := registry.Writer(s.Writer.Plugin)
	return p.Traits
}
