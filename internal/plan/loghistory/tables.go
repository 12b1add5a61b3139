package loghistory

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Options describe the whole run.
type Options struct {
	Spec *job.Spec
	// Tables is nil unless the job has many.
	Tables   []job.Table
	Run      string
	Root     checkpoint.Root
	Registry *plugins.Registry
	Log      *slog.Logger
}

// History has the tables of a run whose changes become rows.
type History struct {
	o        Options
	tables   []table
	position *checkpoint.LogPosition
	// home is nil until the ledgers have been asked. isFromLedger says that the state folder did not have the position.
	home         *home
	isFromLedger bool
	// hasBegun says that this process has compared the position with the targets. It is false in a resumed run.
	hasBegun bool
}

type table struct {
	name     string // in the run
	spec     *job.Spec
	settings changelog.HistorySettings
	source   cdc.Table
	// sourceName has no address, because a position identifies its server.
	sourceName string
}

// New finds the tables with a history. It returns nil if there are none. It does no I/O.
func New(o Options) (*History, error) {
	if !o.Spec.ReadsHistory(o.Registry) {
		return nil, nil
	}
	h, seen := &History{o: o, position: new(checkpoint.LogPosition)}, map[cdc.Table]bool{}
	for _, spec := range o.Spec.TableJobs(o.Tables) {
		t := table{name: spec.TableName(), spec: spec, settings: spec.HistorySettings(o.Registry)}
		if t.settings.History == "" {
			continue
		}
		err := h.withReader(t, nil, func(reader *history.Reader) (err error) {
			for _, r := range plugins.ResourcesOf(reader) {
				t.sourceName = cmp.Or(r.Dataset.Name, r.String())
			}
			t.source, err = reader.Table()
			return err
		})
		if err != nil {
			return nil, err
		}
		h.tables = append(h.tables, t)
		if first := h.tables[0]; seen[t.source] || t.source.Server != first.source.Server || t.settings.HistoryName != first.settings.HistoryName {
			return nil, refusal(plugins.ReasonConfig, "give the table a job of its own", "%s: a history has one log, one historyName, and each table once", t.sourceName)
		}
		seen[t.source] = true
	}
	if len(h.tables) == 0 {
		return nil, nil
	}
	return h, nil
}

func refusal[H remedy.Text](reason plugins.Reason, hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: reason, Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}

// SourceKey names the position among those of the job.
func (h *History) SourceKey() string {
	key := "history " + cmp.Or(h.tables[0].settings.HistoryName, "default")
	if !h.o.Spec.HasTables() {
		key += " of " + h.tables[0].sourceName
	}
	return key
}

// withReader calls use with the reader of a table, without its transforms and its old layout.
func (h *History) withReader(t table, plan *job.Plan, use func(*history.Reader) error) (err error) {
	plain := *t.spec
	plain.Transforms, plain.Binlog = nil, nil
	reader, err := plain.NewReader(h.o.Registry, h.o.Run, plan, h.o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	history := abilities.OfReader(reader).History // the settings ask for it
	return use(history)
}

func (h *History) withLog(ctx context.Context, use func(cdc.Log) error) error {
	return h.withReader(h.tables[0], nil, func(reader *history.Reader) (err error) {
		source := abilities.OfReader(reader).LogSource // each History has one
		log, err := source.OpenLog(ctx, h.position.Consumer)
		if err != nil {
			return err
		}
		defer job.Close("log", log, &err)
		return use(log)
	})
}

// targetOf names the table or the folder of a writer, without a partition.
func targetOf(ctx context.Context, writer plugins.Writer) (string, error) {
	info := plugins.TargetInfoOf(writer)
	if info.Target.Name == "" && info.Folder != nil {
		return info.Folder(ctx)
	}
	return strings.Join(append(slices.Clone(info.Target.Servers), info.Target.Name), "/"), nil
}

// nameConsumer gives a new history its name in the source. Another user may have a job of the same name.
func (h *History) nameConsumer(ctx context.Context) error {
	if h.position.Consumer != "" {
		return nil
	}
	return h.tables[0].spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
		target, err := targetOf(ctx, writer)
		h.position.Consumer = h.o.Spec.Name + " " + h.SourceKey() + " " + target
		return err
	})
}

// Check asks the source for the settings and privileges that are missing, and for the tables that its log lacks.
func (h *History) Check(ctx context.Context) (found []plugins.Finding, err error) {
	if err := h.nameConsumer(ctx); err != nil {
		return nil, err
	}
	tables := make([]cdc.Table, len(h.tables))
	for i, t := range h.tables {
		tables[i] = t.source
	}
	err = h.withLog(ctx, func(log cdc.Log) error {
		if found = log.Check(ctx, tables); slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
			return nil
		}
		_, err := inspectLogged(ctx, log, tables)
		return err
	})
	return found, err
}

// Retention asks the source how much log it keeps.
func (h *History) Retention(ctx context.Context) (r cdc.Retention, err error) {
	err = h.withLog(ctx, func(log cdc.Log) (err error) {
		r, err = log.Retention(ctx)
		return err
	})
	return r, err
}
