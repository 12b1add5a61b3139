package plan

import (
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// KeepsMoments reports whether a run reads each table as of one moment, by a single connection if need be. A sync by log
// needs no such moment, because it applies the changes that its reads have overlapped.
func KeepsMoments(spec *job.Spec, registry *plugins.Registry) bool {
	settings := RecentSettings(spec, registry)
	return spec.Setting.Consistency == plugins.ConsistencyAuto && !settings.HasLog()
}

// keepMoments precedes the splits.
func keepMoments(o Options, reader *abilities.Reader) {
	if reader.SQL != nil && KeepsMoments(o.Spec, o.Registry) {
		reader.SQL.Shared().KeepMoments()
	}
}
