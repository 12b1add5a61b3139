package logsync

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Options describe the whole run.
type Options struct {
	Spec *job.Spec
	// Tables is nil unless the job has many.
	Tables   []job.Table
	Run      string
	Registry *plugins.Registry
	Log      *slog.Logger
	// RunStream is nil if no slot can take a stream. Rounds is nil unless the run is a round of a follower.
	RunStream StreamRunner
	Rounds    *Rounds
	// Interrupted is closed when the endless stream must end. It may be nil.
	Interrupted <-chan struct{}
	// AsIfByLog takes each table that could follow the log, whatever the job says. It serves only to find the job's slot.
	AsIfByLog bool
}

// Sync has the tables of a run that follow one log.
type Sync struct {
	o      Options
	tables []table
	// tableCount also counts the tables of the run that do not follow the log.
	tableCount int
	digest     string // of the job
	began      time.Time

	// turn has a value while the stream or LaterChanges reads the log. A value on yield ends the attempt of the stream.
	turn, yield chan struct{}

	// Capture sets the following fields. They stay zero in a resumed run, which has only the stored log range.

	// comparesNone says that no table which follows the log is compared.
	comparesNone bool
	// remembered has an entry for each table. It also holds for the later streams of this round.
	remembered map[string]decide.Remembered
	// wasCurrent has the positions from which the stream has brought tables to the end.
	wasCurrent map[cdc.Position]bool
	// hasSeenDDL says that the stream has met a schema change. isListComplete says that no table can be missing in the list.
	hasSeenDDL, isListComplete bool
	// hasAudited says that the run has done its share of the audit.
	hasAudited bool
	// equalAt has the position at which each compared table should have equalled its source; see drift.go.
	equalAt Positions
}

type table struct {
	name     string // in the run
	spec     *job.Spec
	settings rowsync.RecentSettings
	shards   []cdc.Table
	isTopic  bool
	job      decide.Job
	// list names the list of records that has its position, and entry its record there.
	list, entry string
	// database is equal for the tables that one stream can write. It is "" if the target takes no stream.
	database        string
	addsForeignKeys bool
	purges          bool // the writer is a rowsync.Purger
	// counterDatabase is "" unless the target is an SQL database whose sequences the job sets. target is the table there.
	counterDatabase string
	target          sqlconn.Table
}

// New finds the tables that are synced by log. It returns nil if there are none. It does no I/O.
func New(o Options) *Sync {
	s := &Sync{o: o, tableCount: max(len(o.Tables), 1), began: time.Now(), wasCurrent: map[cdc.Position]bool{},
		turn: make(chan struct{}, 1), yield: make(chan struct{})}
	seen := map[cdc.Table]bool{}
	for _, spec := range o.Spec.TableJobs(o.Tables) {
		settings, _ := tablesync.SettingsOf(spec, o.Registry) // the table's run reports the error
		if o.AsIfByLog {
			settings.By = []string{"log"}
		}
		t := table{name: spec.TableName(), spec: spec, settings: settings}
		if !t.settings.HasLog() || !s.describe(&t) || slices.ContainsFunc(t.shards, func(shard cdc.Table) bool { return seen[shard] }) ||
			len(s.tables) > 0 && t.shards[0].Server != s.tables[0].shards[0].Server {
			continue // its plan says why it is compared
		}
		t.job = s.jobOf(t)
		s.tables = append(s.tables, t)
		for _, shard := range t.shards {
			seen[shard] = true
		}
	}
	if len(s.tables) == 0 {
		return nil
	}
	s.digest = s.jobDigest()
	if o.Rounds != nil && slices.ContainsFunc(s.tables, func(t table) bool { return t.counterDatabase != "" }) {
		o.Rounds.newest.Store(s)
	}
	return s
}

// describe completes t, and reports whether it can follow a log. The table's run reports errors.
func (s *Sync) describe(t *table) bool {
	reader, err := t.spec.NewReader(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return false
	}
	defer reader.Close() // it was never opened
	source := abilities.OfReader(reader).LogSource
	if source == nil || !t.settings.UsesLog(plan.TableNames(t.spec, reader)) {
		return false
	}
	_, t.isTopic = source.(changelog.Replayer)
	var why string
	t.shards, why = plan.LoggedShards(t.spec, source)
	err = t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, func(writer plugins.Writer) error {
		target, err := targetOf(*t, writer)
		if err != nil {
			return err
		}
		t.list, t.entry = target.RecordPlace()
		if streamed, ok := tablesync.StreamTargetOf(writer); ok {
			t.database = streamed.StreamDatabase()
		}
		can := abilities.OfWriter(writer)
		if owner := can.SequenceOwner; owner != nil {
			t.counterDatabase, t.target = owner.SequenceDatabase()
		}
		t.purges = can.Purger != nil
		linker := can.TableLinker
		t.addsForeignKeys = linker != nil && linker.Links()
		return nil
	})
	return why == "" && err == nil
}

func targetOf(t table, writer plugins.Writer) (tablesync.Target, error) {
	target, ok := tablesync.TargetOf(writer)
	if info := plugins.TargetInfoOf(writer).Sync; !ok || !info.IsOn || !info.FollowsLog() {
		return target, fmt.Errorf("%s cannot keep the position of a log", t.spec.Writer.Plugin)
	}
	return target, nil
}

func (s *Sync) withTarget(t table, use func(tablesync.Target) error) error {
	return t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, func(writer plugins.Writer) error {
		target, err := targetOf(t, writer)
		if err != nil {
			return err
		}
		return use(target)
	})
}

func (s *Sync) withApplier(ctx context.Context, t table, use func(changelog.Applier) error) error {
	return t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, func(w plugins.Writer) error {
		target, ok := tablesync.StreamTargetOf(w)
		if !ok {
			return &plugins.Error{Class: plugins.Bug, Err: errors.New("the record names a stream, but the writer takes none")}
		}
		applier, err := target.OpenApplier(ctx)
		if err != nil {
			return err
		}
		defer applier.Close()
		return use(applier)
	})
}

func (s *Sync) withLog(ctx context.Context, use func(cdc.Log) error) (err error) {
	reader, err := s.tables[0].spec.NewReader(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).LogSource // describe has found it
	consumer, err := s.consumer()
	if err != nil {
		return err
	}
	log, err := source.OpenLog(ctx, consumer)
	if err != nil {
		return err
	}
	defer job.Close("log", log, &err)
	return use(log)
}

// consumer names the job and the database or folder of its target. It stays the same when tables come and go, because a server
// would keep its log for the old name.
func (s *Sync) consumer() (name string, err error) {
	writer, err := s.tables[0].spec.NewWriter(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("writer", writer, &err)
	name = s.o.Spec.Name
	for _, r := range plugins.ResourcesOf(writer) {
		name += fmt.Sprint(" ", r.Servers, r.Database)
		if isFolder := r.Table == "" && plugins.DeliveryOf(writer).MovesFiles; isFolder {
			return name + rowsync.WithoutDate(gjson.GetBytes(s.o.Spec.Writer.Config, "path").Str), nil
		}
	}
	if !s.o.Spec.HasTables() {
		name += " " + s.tables[0].entry
	}
	return name, nil
}

// auditSetting finds a setting of the audit in JSON, with one of its commas. No row depends on these settings, so a job that
// changes them keeps its tables in the stream.
var auditSetting = lazyregexp.New(`,"(compareEvery|auditBudget)":("[^"]*"|[\d.]+)|"(compareEvery|auditBudget)":("[^"]*"|[\d.]+),`)

// jobDigest returns a digest of the job. It includes the list of tables, because a new one may bring foreign keys.
func (s *Sync) jobDigest() string {
	masked, sum := s.o.Spec.Masked(), sha256.New()
	add := func(values ...any) {
		text, _ := json.Marshal(values) // the run folder has them as JSON too
		fmt.Fprintf(sum, "%s\n", auditSetting().ReplaceAll(text, nil))
	}
	add(masked.Reader, masked.Writer, masked.Rules, masked.Setting.Zone+masked.Setting.SessionZone)
	for _, t := range s.o.Tables {
		add(t.Name)
	}
	for _, t := range s.tables {
		for _, step := range job.WithoutPlaces(t.spec.Transforms) { // with the keys of hmac
			add(step)
		}
	}
	return fmt.Sprintf("%.12x", sum.Sum(nil))
}
