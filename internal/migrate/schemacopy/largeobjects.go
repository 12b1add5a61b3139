package schemacopy

import (
	"context"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// No log has the contents of large objects, so only a cut-over copies them. weft replaces and removes those of a target
// only if all have come from its source. One record says so.

// CopyLargeObjects makes the large objects of the target equal to those of the source. It can be repeated.
func CopyLargeObjects(ctx context.Context, o Options, tables []job.Table, isDryRun bool) (result sqlschema.LargeObjects, _ error) {
	err := withLargeObjects(ctx, o, tables, func(s *session, want *object) (err error) {
		known := s.records[want.ID]
		r := sqlschema.LargeObjectRequest{IsDryRun: isDryRun, WithGrants: s.request(nil).WithGrants,
			MayReplace: s.target.byID[want.ID] == nil || known.IsMade && known.Origin == s.source.Origin}
		if r.MayReplace && !isDryRun {
			if err := s.claim(ctx, want); err != nil {
				return err
			}
		}
		result, err = s.system.CopyLargeObjects(ctx, s.reader.QuerySchema, s.writer.QuerySchema, r)
		return err
	})
	return result, err
}

// ClaimLargeObjects takes the job of the way back. It lets a later cut-over replace the large objects of the old database.
func ClaimLargeObjects(ctx context.Context, o Options, tables []job.Table) error {
	return withLargeObjects(ctx, o, tables, func(s *session, want *object) error { return s.claim(ctx, want) })
}

func (s *session) claim(ctx context.Context, want *object) error {
	r := s.recordOf(want)
	r.IsMade, r.Origin = true, s.source.Origin
	return s.records.store(ctx, s.writer, []record{r})
}

// withLargeObjects calls use if the source has any.
func withLargeObjects(ctx context.Context, o Options, tables []job.Table, use func(*session, *object) error) error {
	s := openSession(o, tables)
	if s == nil {
		return nil
	}
	defer s.close()
	if err := s.compare(ctx, tables); err != nil {
		return err
	}
	for _, want := range s.wanted.ordered {
		if want.Kind == sqlschema.KindLargeObjects {
			return use(s, want)
		}
	}
	return nil
}
