package client

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
)

// A job file that names no version of pseudonyms has the first one. A command has no file that could tell its age. So it
// keeps the version of its earlier runs, also of those with another date in the target. It gets the newest one if it has had none.

// NewestPseudonyms is the version of the results of mask_unique that a new job should have.
const NewestPseudonyms = transform.NewestPseudonyms

// PseudonymsOfCommand returns the version that a local run of a copy would take. name is [Copy.Name], and argument is
// [LoadOptions.Argument].
func (c *Client) PseudonymsOfCommand(ctx context.Context, name, argument string) (version int, err error) {
	op := c.begin("")
	defer op.end(&err)
	return op.localPseudonyms(ctx, &job.Spec{Name: name, Arguments: argument})
}

func (op *operation) localPseudonyms(ctx context.Context, command *job.Spec) (int, error) {
	root, err := local.New(op.Session, op.client.stateDir).Root(ctx)
	if err != nil {
		return 0, err
	}
	return pseudonymsIn(ctx, root, command)
}

// pseudonymsIn returns one version for all tables of a command, because they may be joined.
func pseudonymsIn(ctx context.Context, root checkpoint.Root, command *job.Spec) (int, error) {
	earlier, err := root.Pseudonyms(ctx, command.SeriesName())
	if earlier == 0 && err == nil && nightlyNumbers().MatchString(command.Arguments) {
		earlier, err = root.PseudonymsOfNamesakes(ctx, command)
	}
	if err != nil {
		return 0, fmt.Errorf("find the pseudonyms of earlier runs: %w", err)
	}
	return cmp.Or(earlier, NewestPseudonyms), nil
}

// withLocalPseudonyms returns the job as a local run would get it.
func (op *operation) withLocalPseudonyms(ctx context.Context, spec *job.Spec) (*job.Spec, error) {
	if !spec.IsCommand() || !spec.HasOpenPseudonyms() {
		return spec, nil
	}
	version, err := op.localPseudonyms(ctx, spec)
	return spec.WithPseudonyms(version), err
}

// choosePseudonyms gives a command its version. A run that exists keeps its own.
func (s *starter) choosePseudonyms(ctx context.Context) error {
	if !s.Spec.IsCommand() || !s.Spec.HasOpenPseudonyms() {
		return nil
	}
	version, err := pseudonymsIn(ctx, s.root, s.Spec)
	if err == nil && !s.isNew {
		var stored *job.Spec
		if stored, err = s.storedSpec(ctx); err == nil && (stored.HasChosenPseudonyms || stored.HasOpenPseudonyms()) {
			version = stored.Pseudonyms()
		}
	}
	s.Spec = s.Spec.WithPseudonyms(version)
	return backend.IgnoreMissing(err)
}

// withPseudonymsOfTarget gives the source of a comparison the version in the record of its target, or else the newest one.
func withPseudonymsOfTarget(ctx context.Context, source *job.Spec, p tablePair) (_ *job.Spec, err error) {
	if !source.HasOpenPseudonyms() {
		return source, nil
	}
	newest := source.WithPseudonyms(NewestPseudonyms)
	if p.isMissing || p.newWriter == nil {
		return newest, nil
	}
	writer, err := p.newWriter()
	if writer == nil {
		return newest, err
	}
	defer job.Close("writer", writer, &err)
	recorded, _, err := tablesync.KnownColumns(ctx, writer)
	return source.WithPseudonyms(cmp.Or(recorded.Pseudonyms(), NewestPseudonyms)), err
}

func (b *copyBuilder) callsUniqueMask() bool {
	var all transform.Step
	for _, t := range b.transforms {
		for _, c := range t.columns {
			all.Columns = append(all.Columns, transform.Computed{Expression: fmt.Sprint(c.value)})
		}
	}
	return len(b.MaskKey)+len(b.HMACKeys) > 0 && transform.Steps{all}.CallsUniqueMask()
}
