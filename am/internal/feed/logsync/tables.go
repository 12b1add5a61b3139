package logsync

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync"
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
	// RunStream is nil if no slot can take a stream. Rounds is nil unless it may go on after the window.
	RunStream StreamRunner
	Rounds    *Rounds
}

// Sync has the tables of a run that follow one log.
type Sync struct {
	o      Options
	tables []table
	digest string // of the job
	began  time.Time

	// turn has a value while the stream or LaterChanges reads the log. A value on yield ends the attempt of the stream.
	turn, yield chan struct{}

	// Set by Capture.
	// isNew has the tables without any position, and needsNoWait says that none is compared.
	isNew       map[string]bool
	needsNoWait bool
	// wasCurrent has the positions from which the stream has brought tables to the end.
	wasCurrent map[cdc.Position]bool
	// isRedefined says that the stream has met a definition. isSteady says that the list of the tables is complete.
	isRedefined, isSteady bool
}

type table struct {
	name     string // in the run
	spec     *job.Spec
	settings rowsync.RecentSettings
	shards   []cdc.Table
	// list and entry are the place of its position.
	list, entry string
	// database is changelog.Target.StreamDatabase. addsLinks says that its run adds foreign keys.
	database  string
	addsLinks bool
	// counterDatabase is "" unless the target is an SQL database whose counters the job sets. target is the table there.
	counterDatabase string
	target          sqlconn.Table
}

// New finds the tables that are synced by log. It returns nil if there are none. It does no I/O.
func New(o Options) *Sync {
	s, seen := &Sync{o: o, began: time.Now(), turn: make(chan struct{}, 1), yield: make(chan struct{}),
		isNew: map[string]bool{}, wasCurrent: map[cdc.Position]bool{}}, map[cdc.Table]bool{}
	for _, spec := range o.Spec.TableJobs(o.Tables) {
		settings, _ := tablesync.SettingsOf(spec, o.Registry) // the table's run reports the error
		t := table{name: spec.TableName(), spec: spec, settings: settings}
		if !t.settings.HasLog() || !s.describe(&t) || slices.ContainsFunc(t.shards, func(shard cdc.Table) bool { return seen[shard] }) ||
			len(s.tables) > 0 && t.shards[0].Server != s.tables[0].shards[0].Server {
			continue // its plan says why it is compared
		}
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
	source, ok := plugins.As[cdc.Source](reader)
	if !ok || !t.settings.UsesLog(plan.TableNames(t.spec, reader)) {
		return false
	}
	var why string
	t.shards, why = plan.LoggedShards(t.spec, source)
	err = s.withWriter(*t, func(writer plugins.Writer) error {
		target, err := targetOf(*t, writer)
		if err != nil {
			return err
		}
		t.list, t.entry = target.RecordPlace()
		if streamed, ok := tablesync.StreamTargetOf(writer); ok {
			t.database = streamed.StreamDatabase()
		}
		if database := sqlWriterOf(writer); database != nil {
			t.counterDatabase, t.target = database.CounterDatabase(), database.Target
		}
		linker, ok := plugins.As[plugins.TableLinker](writer)
		t.addsLinks = ok && linker.Links()
		return nil
	})
	return why == "" && err == nil
}

func (s *Sync) withWriter(t table, use func(plugins.Writer) error) (err error) {
	writer, err := t.spec.NewWriter(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	return use(writer)
}

func targetOf(t table, writer plugins.Writer) (tablesync.Target, error) {
	target, ok := tablesync.TargetOf(writer)
	if info := plugins.TargetInfoOf(writer).Sync; !ok || !info.IsOn || !info.FollowsLog() {
		return target, fmt.Errorf("%s cannot keep the position of a log", t.spec.Writer.Plugin)
	}
	return target, nil
}

func (s *Sync) withTarget(t table, use func(tablesync.Target) error) error {
	return s.withWriter(t, func(writer plugins.Writer) error {
		target, err := targetOf(t, writer)
		if err != nil {
			return err
		}
		return use(target)
	})
}

func (s *Sync) withLog(ctx context.Context, use func(cdc.Log) error) (err error) {
	reader, err := s.tables[0].spec.NewReader(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source, _ := plugins.As[cdc.Source](reader) // describe has found it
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

// consumer names the job and the database of its target. It stays the same when tables come and go, because a server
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
	}
	if !s.o.Spec.HasTables() {
		name += " " + s.tables[0].entry
	}
	return name, nil
}

// jobDigest returns a digest of the job. It includes the list of tables, because a new one may bring foreign keys.
func (s *Sync) jobDigest() string {
	masked, sum := s.o.Spec.Masked(), sha256.New()
	add := func(values ...any) { _ = json.NewEncoder(sum).Encode(values) } // the run folder has them as JSON too
	add(masked.Reader, masked.Writer, masked.Rules, masked.Setting.Zone)
	for _, t := range s.o.Tables {
		add(t.Name)
	}
	for _, t := range s.tables {
		for _, step := range t.spec.Transforms { // with the keys of hmac
			step.Places = nil
			add(step)
		}
	}
	return fmt.Sprintf("%.12x", sum.Sum(nil))
}
