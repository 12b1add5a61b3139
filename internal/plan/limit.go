package plan

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// checkLimit refuses a trial of a job that takes the rows it reads for all that there are. It does no I/O.
func checkLimit(o Options) (err error) {
	if o.Spec.Setting.Limit == 0 {
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	var why string
	switch source := abilities.OfReader(reader).IncrementalReader; {
	case plugins.TargetInfoOf(writer).Sync.IsOn:
		why = "a sync would delete the other rows"
	case source != nil && source.Grows() != "", o.Spec.ReadsHistory(o.Registry):
		why = "the position of the job would pass the other rows"
	case o.Spec.Setting.NewFiles:
		why = "the files would count as loaded without their other rows"
	case o.Spec.Setting.CurrentRows:
		why = "the current rows need the whole history"
	default:
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "try it with a plain weft copy --limit", Err: fmt.Errorf("limit: %s", why)}
}
