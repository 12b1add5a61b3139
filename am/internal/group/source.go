package group

import (
	"context"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// source implements plugins.GroupSource for some tables. It has one open reader at a time, and passes the snapshot on.
type source struct {
	tables []*tablerun.Target

	snapshot plugins.Snapshot // without a token if the source has none
	holder   plugins.Reader   // keeps a Late snapshot alive
	reader   plugins.Reader
	member   int // whose reader is open
}

// Read implements plugins.GroupSource.
func (s *source) Read(ctx context.Context, member int, wanted plugins.RowSelection, visit func(*plugins.Batch, bool) error) error {
	err := s.read(ctx, member, wanted, visit)
	if err != nil { // a reader cannot go on after an error
		return errors.Join(err, s.Close())
	}
	return nil
}

func (s *source) read(ctx context.Context, member int, wanted plugins.RowSelection, visit func(*plugins.Batch, bool) error) error {
	if err := s.turnTo(ctx, member); err != nil {
		return err
	}
	if err := s.tables[member].Sync.NoteReread(ctx); err != nil {
		return err
	}
	selector := abilities.OfReader(s.reader).RowSelector
	if selector == nil {
		return errors.ErrUnsupported
	}
	splits, isSelected, err := selector.SelectRows(ctx, wanted)
	if err != nil {
		return err
	}
	columns := s.tables[member].Plan.Columns
	batch := plugins.NewBatch(columns)
	for _, split := range splits {
		if err := s.reader.Open(ctx, split, ""); err != nil {
			return err
		}
		for {
			batch.Reset(columns)
			err := s.reader.Read(ctx, batch)
			if err == io.EOF {
				break
			}
			if err == nil {
				err = visit(batch, isSelected)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// turnTo gives s the reader of a member, in the snapshot.
func (s *source) turnTo(ctx context.Context, member int) (err error) {
	if s.reader == nil {
		if err := s.openSnapshot(ctx, member); err != nil {
			return err
		}
	}
	if s.reader != nil && s.member == member {
		return nil
	}
	next, err := s.newReader(member)
	if err != nil {
		return err
	}
	previous := s.reader
	s.reader, s.member = next, member
	if previous != nil {
		defer job.Close("reader", previous, &err)
	}
	can := abilities.OfReader(next)
	if joiner := can.Snapshotter; joiner != nil && s.snapshot.Late {
		return joiner.Attach(ctx, s.snapshot)
	}
	if heir := can.SnapshotHeir; heir != nil && s.snapshot.Token != "" {
		return heir.InheritSnapshot(previous)
	}
	return nil
}

// openSnapshot takes the snapshot, if the source has one. Otherwise each look-up sees its own moment, and a busy table may need several.
func (s *source) openSnapshot(ctx context.Context, member int) error {
	reader, err := s.newReader(member)
	if err != nil {
		return err
	}
	opener := abilities.OfReader(reader).ViewOpener
	if opener == nil {
		return reader.Close()
	}
	s.snapshot, err = opener.OpenView(ctx)
	switch {
	case err != nil && plugins.ClassOf(err) == plugins.Transient:
		return errors.Join(err, reader.Close())
	case err != nil:
		s.tables[member].Log.Info("the source has no view of all linked tables", "why", err)
		return reader.Close()
	case s.snapshot.Late:
		s.holder = reader
	default:
		s.reader, s.member = reader, member
	}
	return nil
}

// newReader returns a reader of the table itself, also if the run has read only its log.
func (s *source) newReader(member int) (plugins.Reader, error) {
	t := s.tables[member]
	plan := *t.Plan
	plan.Logged = nil
	return t.NewReader(&plan)
}

// Close implements plugins.GroupSource.
func (s *source) Close() (err error) {
	for _, reader := range []plugins.Reader{s.reader, s.holder} {
		if reader != nil {
			job.Close("reader", reader, &err)
		}
	}
	*s = source{tables: s.tables}
	return err
}
