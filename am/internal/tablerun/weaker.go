package tablerun

import (
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// weakerSettings lists the settings that have allowed a loss in the run of a table.
func weakerSettings(spec *job.Spec, registry *plugins.Registry, changes *plugins.Changes) (ways weaker.List) {
	ways.AddIf(spec.Setting.Consistency == plugins.ConsistencyNone, weaker.NoConsistency)
	for _, loss := range lossesOf(spec, registry) {
		ways.AddWithMessage(weaker.Code(loss.Code), loss.Message, "")
	}
	ways.AddIf(spec.Permits(question.LoadedRange), weaker.AcceptDeleted)
	ways.AddIf(spec.Setting.MergeDuplicateKeys && changes == nil, weaker.MergedKeys) // a sync ignores it
	if changes != nil && changes.Updated+changes.Deleted > 0 {
		settings := plan.RecentSettings(spec, registry)
		ways.AddIf(settings.TakeOver, weaker.TakeOver)
		ways.AddIf(settings.AllowMassDelete && changes.Deleted > 0, weaker.MassDelete)
	}
	return ways
}

// lossesOf asks the reader and the writer for their settings that allow a loss. It does no I/O.
func lossesOf(spec *job.Spec, registry *plugins.Registry) (losses []plugins.Loss) {
	if reader, err := spec.NewReader(registry, "check", nil, nil); err == nil { // the run has made one before
		losses = append(losses, plugins.SourceInfoOf(reader).Losses...)
		_ = reader.Close() // it has opened nothing
	}
	_ = spec.WithWriter(registry, "check", nil, func(writer plugins.Writer) error { // the run has made one before
		losses = append(losses, plugins.TargetInfoOf(writer).Losses...)
		return nil
	})
	return losses
}
