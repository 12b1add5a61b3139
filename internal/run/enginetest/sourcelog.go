package enginetest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// sourceLog is a connection to the log of a Source. A position is "PRIMARY:OFFSET", in which the primaries count from 0.
type sourceLog struct {
	cdc.Defaults
	source    *Source
	hook      Hook
	primary   int
	inspected map[string]*sourceTable
}

var _ interface {
	cdc.Log
	changelog.SnapshotChecker
	changelog.DDLClassifier
} = (*sourceLog)(nil)

// ParsePosition returns the parts of a position of a Source. primary counts the failovers before it.
func ParsePosition(p cdc.Position) (primary int, at cdc.Offset) {
	_, _ = fmt.Sscanf(string(p), "%d:%d", &primary, &at) // only a sourceLog makes positions
	return primary, at
}

func (l *sourceLog) position(at cdc.Offset) cdc.Position {
	return cdc.Position(fmt.Sprintf("%d:%d", l.primary, at))
}

var errPrimaryGone = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: errors.New("the primary has gone")}

// locked runs a function under the lock of the source, unless a failover has broken the connection.
func (l *sourceLog) locked(use func(*Source) error) error {
	l.source.mu.Lock()
	defer l.source.mu.Unlock()
	if l.primary != len(l.source.forks) {
		return errPrimaryGone
	}
	return use(l.source)
}

func (l *sourceLog) ask(ctx context.Context, name string, use func(*Source) error) error {
	if err := l.hook.ask(ctx, name, ""); err != nil {
		return err
	}
	return l.locked(use)
}

// fileFact names the fact that changes with each rewrite of a table.
const fileFact = "file"

func (t *sourceTable) definition() (text string) {
	for _, c := range t.columns {
		text += fmt.Sprintf("%s=%d ", c.name, c.id)
	}
	return text
}

func (t *sourceTable) state() cdc.TableState {
	if t == nil {
		return cdc.TableState{Unlogged: "the table does not exist"}
	}
	if t.isUnlogged {
		return cdc.TableState{Unlogged: "the table is unlogged", Remedy: "ALTER TABLE SET LOGGED"}
	}
	state := cdc.TableState{Definition: t.definition(), Storage: strconv.Itoa(t.file), Dependencies: strconv.Itoa(t.publication)}
	state.Facts = map[string]cdc.Fact{fileFact: {Digest: state.Storage, IsFile: true}, "publication": {Digest: state.Dependencies}}
	for _, c := range t.columns {
		state.Facts["column "+c.name] = cdc.Fact{Digest: strconv.Itoa(c.id), Version: strconv.Itoa(c.version), IsBlank: c.fill == nil && c.version == 0}
	}
	return state
}

// Inspect implements cdc.Log.
func (l *sourceLog) Inspect(ctx context.Context, tables []cdc.Table) (states []cdc.TableState, err error) {
	err = l.ask(ctx, "log inspect", func(s *Source) error {
		l.inspected = s.tables()
		for _, t := range tables {
			states = append(states, l.inspected[t.Name].state())
		}
		return nil
	})
	return states, err
}

// ClassifyDDL implements changelog.DDLClassifier. A rewrite is harmless if no column has got another version.
func (l *sourceLog) ClassifyDDL(_ context.Context, _ cdc.Table, part *changelog.Part, earlier changelog.Mark) (changelog.DDLClassification, error) {
	found := changelog.DDLClassification{Harmless: map[string]bool{fileFact: true}, IsReadable: true}
	for name, before := range earlier.State.Facts {
		if now, exists := part.Facts[name]; !exists {
			found.Dropped = append(found.Dropped, name)
		} else if now.Version != before.Version {
			found.Harmless[fileFact] = false
		}
	}
	return found, nil
}

// End implements cdc.Log.
func (l *sourceLog) End(ctx context.Context) (end cdc.Position, err error) {
	err = l.ask(ctx, "log end", func(s *Source) error {
		end = l.position(s.end())
		return nil
	})
	return end, err
}

// OffsetOf implements cdc.Log.
func (l *sourceLog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	primary, at := ParsePosition(p)
	if current, _ := ParsePosition(end); p == "" || primary != current {
		return 0, false
	}
	return at, true
}

// AwaitVisible implements cdc.Log. Queries see each transaction at once.
func (l *sourceLog) AwaitVisible(context.Context, cdc.Position) error { return nil }

// IsInSnapshot implements changelog.SnapshotChecker.
func (l *sourceLog) IsInSnapshot(snapshot changelog.Snapshot, _ cdc.Offset, c *cdc.Change) (isSeen, isKnown bool) {
	end, endErr := strconv.Atoi(string(snapshot))
	at, atErr := strconv.Atoi(c.Transaction)
	return at < end, endErr == nil && atErr == nil
}

// Probe implements cdc.Log.
func (l *sourceLog) Probe(ctx context.Context) (p cdc.Probe, err error) {
	err = l.ask(ctx, "log probe", func(s *Source) error {
		p.End = s.end()
		if s.LogsDDL {
			return nil
		}
		for _, name := range slices.Sorted(maps.Keys(s.tables())) {
			t := s.tables()[name]
			p.Catalogue += fmt.Sprintln(name, t.definition(), t.file, t.publication)
		}
		return nil
	})
	return p, err
}

// Confirm implements cdc.Log.
func (l *sourceLog) Confirm(ctx context.Context, p cdc.Position) error {
	return l.hook.do(ctx, "log confirm", "", func() error {
		return l.locked(func(s *Source) error {
			if primary, at := ParsePosition(p); primary == l.primary && at > s.kept {
				if s.OnConfirm != nil {
					s.OnConfirm(at)
				}
				s.kept = at
			}
			return nil
		})
	})
}

// has reports whether the current primary has all transactions before a position. It needs s.mu.
func (s *Source) has(p cdc.Position) bool {
	primary, at := ParsePosition(p)
	return !slices.ContainsFunc(s.forks[primary:], func(fork cdc.Offset) bool { return fork < at })
}

var errPurged = &cdc.LostError{Why: "the log is purged"}

// prove returns an error unless the log continues the positions of a request.
func (l *sourceLog) prove(r cdc.Request) error {
	if primary, _ := ParsePosition(r.End); primary != l.primary {
		return changelog.ErrFailoverJustNow
	}
	for _, t := range r.Tables {
		from, _ := ParsePosition(t.From)
		seen, _ := ParsePosition(t.Seen)
		switch {
		case from != l.primary && (t.Seen == "" || seen == l.primary):
			return cdc.ErrUnsettledFailover
		case !l.source.has(t.From) || t.Seen != "" && !l.source.has(t.Seen):
			return &cdc.LostError{Why: "a failover has lost transactions that the target may have"}
		}
	}
	return nil
}

// Read implements cdc.Log.
func (l *sourceLog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	if err := l.ask(ctx, "log read", func(*Source) error { return l.prove(r) }); err != nil {
		return err
	}
	read := &logRead{sourceLog: l, Request: r, sink: sink}
	for _, t := range r.Tables {
		_, from := ParsePosition(t.From)
		read.starts = append(read.starts, from)
	}
	if r.IsStream {
		defer read.confirmInBackground(ctx)()
	}
	return read.run(ctx)
}

// logRead is one call of Read.
type logRead struct {
	*sourceLog
	cdc.Request
	sink cdc.Sink
	// starts has the offset of each table of the request.
	starts []cdc.Offset
}

func (r *logRead) run(ctx context.Context) error {
	_, until := ParsePosition(r.Until)
	for at := slices.Min(r.starts); ; at++ {
		if err := r.locked(func(s *Source) error { return s.requireKept(at) }); err != nil {
			return err
		}
		if err := r.sink.Commit(at, func() cdc.Position { return r.position(at) }); err != nil || r.Until != "" && at >= until {
			return err
		}
		tx, err := r.await(ctx, at)
		if err != nil {
			return err
		}
		if err := r.pass(tx, at); err != nil {
			return err
		}
	}
}

func (s *Source) requireKept(at cdc.Offset) error {
	if at < s.kept {
		return errPurged
	}
	return nil
}

// await returns the transaction that begins at an offset, as soon as there is one.
func (r *logRead) await(ctx context.Context, at cdc.Offset) (tx *transaction, _ error) {
	for {
		var grown chan struct{}
		err := r.ask(ctx, "log fetch", func(s *Source) error {
			grown = s.grown
			if at < s.end() {
				tx = &s.log[at]
			}
			return nil
		})
		if tx != nil || err != nil {
			return tx, err
		}
		select {
		case <-grown:
		case <-ctx.Done():
		}
	}
}

// pass gives the sink the changes of the transaction that begins at an offset.
func (r *logRead) pass(tx *transaction, at cdc.Offset) error {
	if tx.isDDL && r.source.LogsDDL {
		r.sink.Redefined()
	}
	for _, e := range tx.events {
		for i, t := range r.Tables {
			switch {
			case t.Name != e.table || at < r.starts[i]:
			case e.gap != "":
				r.sink.Gap(i, e.gap)
			case r.IsStream && tx.tables[t.Name].definition() != r.inspected[t.Name].definition():
				r.sink.Gap(i, "the columns of the source have changed")
			default:
				if err := r.sink.Add(i, &e.change); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// confirmInBackground passes Sink.Confirmed on each second, as a replication connection does. The result ends that.
func (r *logRead) confirmInBackground(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for sent := cdc.Position(""); ; {
			select {
			case <-ticker.C:
			case <-ctx.Done():
				return
			}
			if p := r.sink.Confirmed(); p != sent && r.Confirm(ctx, p) == nil {
				sent = p
			}
		}
	}()
	return func() {
		cancel()
		<-ended
	}
}
