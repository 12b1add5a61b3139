// Package pseudonyms chooses the version of the results of mask_unique for a command.
package pseudonyms

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
)

// A job file that names no version of pseudonyms has the first one. A command has no file that could tell its age. So it
// keeps the version of its earlier runs, also of those with another date in the target. It gets the newest one if it has had none.

// OfCommand returns the version that a local run of a copy would take. name is that of its job, and argument is
// jobload.Options.Argument.
func OfCommand(ctx context.Context, env *operation.Env, name, argument string) (version int, err error) {
	op := env.Begin("")
	defer op.End(&err)
	return localPseudonyms(ctx, op, &job.Spec{Name: name, Arguments: argument})
}

func localPseudonyms(ctx context.Context, op *operation.Op, command *job.Spec) (int, error) {
	root, err := local.New(op.Session, op.Env.StateDir).Root(ctx)
	if err != nil {
		return 0, err
	}
	return VersionIn(ctx, root, command)
}

// VersionIn returns one version for all tables of a command, because they may be joined.
func VersionIn(ctx context.Context, root checkpoint.Root, command *job.Spec) (int, error) {
	earlier, err := root.Pseudonyms(ctx, command.SeriesName())
	if earlier == 0 && err == nil && route.NightlyNumbers().MatchString(command.Arguments) {
		earlier, err = root.PseudonymsOfNamesakes(ctx, command)
	}
	if err != nil {
		return 0, fmt.Errorf("find the pseudonyms of earlier runs: %w", err)
	}
	return cmp.Or(earlier, transform.NewestPseudonyms), nil
}

// AsInLocalRun returns the job as a local run would get it.
func AsInLocalRun(ctx context.Context, op *operation.Op, spec *job.Spec) (*job.Spec, error) {
	if !spec.IsCommand() || !spec.HasOpenPseudonyms() {
		return spec, nil
	}
	version, err := localPseudonyms(ctx, op, spec)
	return spec.WithPseudonyms(version), err
}
