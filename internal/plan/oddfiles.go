package plan

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A plan has one delimiter, one encoding and one notation for all its files. A file is odd if it can be planned alone, but
// not with the others. The run leaves it out as a bad file, and a later run reads it by itself.

var oddFileHint = remedy.Hint("a file that only differs from the other new ones needs no change: repeat the command, which reads it by itself")

// mayHaveOddFiles is false for the first run, whose files may belong to different tables. It is also false if the user has
// a way to load all files.
func (in *inbox) mayHaveOddFiles(failure error) bool {
	reason := plugins.ReasonOf(failure).General()
	return !in.chosen.IsFirst && (reason == plugins.ReasonConfig || reason == plugins.ReasonSchema) &&
		question.Of(failure) == nil && !remedy.Offers(remedy.OfError(failure), joinByName, remedy.Merge)
}

// fileGroup has files that can be planned together, and the odd ones.
type fileGroup struct {
	paths []string
	odd   []job.BadFile
}

// findOddFiles keeps the files that go with the first one. It keeps others if those are more, unless the order counts.
func (s *badFileSearch) findOddFiles(ctx context.Context, paths []string) ([]job.BadFile, error) {
	var first, second fileGroup
	if err := s.gather(ctx, &first, paths); err != nil || s.o.inbox.isOrdered || len(first.odd) <= len(first.paths) {
		return first.odd, err
	}
	var others []string
	for _, f := range first.odd {
		others = append(others, f.Path)
	}
	for _, some := range [][]string{others, first.paths} {
		if err := s.gather(ctx, &second, some); err != nil {
			return nil, err
		}
	}
	if len(second.paths) > len(first.paths) {
		return second.odd, nil
	}
	return first.odd, nil
}

// gather adds some files to a group, by bisection. After many odd files it divides no further, which limits the probes.
func (s *badFileSearch) gather(ctx context.Context, g *fileGroup, paths []string) error {
	if len(paths) == 0 || s.o.inbox.isOrdered && len(g.odd) > 0 {
		return nil
	}
	all := slices.Concat(g.paths, paths)
	switch err := s.probe(ctx, all); {
	case err == nil:
		g.paths = all
	case !fault.MayComeFromFile(err) || ctx.Err() != nil:
		return err
	case len(paths) == 1 || len(g.odd) >= mostBadFilesInARow:
		for _, path := range paths {
			cause := strings.TrimPrefix(path, "file://") + " differs from the other new files: " + err.Error()
			g.odd = append(g.odd, BadFileOf(path, cause, plugins.ReasonOf(err), oddFileHint))
		}
	default:
		if err := s.gather(ctx, g, paths[:len(paths)/2]); err != nil {
			return err
		}
		return s.gather(ctx, g, paths[len(paths)/2:])
	}
	return nil
}
