package plan

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// RequireEmpty applies the setting requireEmptyTarget to a run that has written nothing yet. An incremental run that
// continues after a value may find rows. A back-fill has its own check.
func RequireEmpty(ctx context.Context, spec *job.Spec, plan *job.Plan, writer plugins.Writer) error {
	read := plan.Range()
	if !spec.Setting.RequireEmptyTarget || spec.Range != nil || read != nil && read.From != "" || plan.StartLocation != "" {
		return nil
	}
	finder, ok := plugins.As[plugins.RowFinder](writer)
	if !ok {
		return fatal(plugins.ReasonConfig, "the job has requireEmptyTarget, but the writer %s cannot tell whether its target has rows", spec.Writer.Plugin)
	}
	target, err := finder.FindRows(ctx)
	if err != nil || target == "" {
		return err
	}
	hint := "nothing was changed; weft copy takes --append, --replace or --upsert, and a job can drop requireEmptyTarget. weft resume continues a run that has failed"
	if read != nil {
		hint = "nothing was changed; the first incremental run reads all rows. Say up to where the target has them: --after VALUE for weft copy, startLocation in a job"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonExists, Hint: hint, Err: fmt.Errorf("%s is not empty", target)}
}
