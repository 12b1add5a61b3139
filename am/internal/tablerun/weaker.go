package tablerun

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// lossySettings are the settings of plugins that allow a loss.
type lossySettings struct {
	WithNoLock json.RawMessage `json:"withNoLock"`
	Session    json.RawMessage `json:"session"`
	FastLoad   json.RawMessage `json:"fastLoad"`
	WAL        json.RawMessage `json:"walFlag"`
}

// lossySettingsOf returns none if the side has another plugin.
func lossySettingsOf(side job.Side, plugin string) (s lossySettings) {
	if side.Plugin == plugin {
		_ = json.Unmarshal(side.Config, &s) // the plugin has decoded them already
	}
	return s
}

// Jobs of other tools may write a boolean as a text.
var (
	trueValue   = lazyregexp.New(`(?i)^"?true"?$`)
	falseValue  = lazyregexp.New(`(?i)^"?false"?$`)
	rowSecurity = lazyregexp.New(`(?i)\brow_security\W+(to\W+)?(on|true|yes|1|default)\b|\breset\s+row_security\b`)
)

// weakerSettings lists the settings that have allowed a loss in the run of a table.
func weakerSettings(spec *job.Spec, registry *plugins.Registry, changes *plugins.Changes) (ways weaker.List) {
	ways.AddIf(spec.Setting.Consistency == plugins.ConsistencyNone, weaker.NoConsistency)
	ways.AddIf(trueValue().Match(lossySettingsOf(spec.Reader, "sqlserver").WithNoLock), weaker.NoLock)
	ways.AddIf(rowSecurity().Match(lossySettingsOf(spec.Reader, "postgresql").Session), weaker.RowSecurity)
	ways.AddIf(trueValue().Match(lossySettingsOf(spec.Writer, "elasticsearch").FastLoad), weaker.FastLoad)
	ways.AddIf(falseValue().Match(lossySettingsOf(spec.Writer, "hbase").WAL), weaker.NoWAL)
	ways.AddIf(spec.AcceptDeleted, weaker.AcceptDeleted)
	ways.AddIf(spec.Setting.MergeDuplicateKeys && changes == nil, weaker.MergedKeys) // a sync ignores it
	if changes != nil && changes.Updated+changes.Deleted > 0 {
		settings := plan.RecentSettings(spec, registry)
		ways.AddIf(settings.TakeOver, weaker.TakeOver)
		ways.AddIf(settings.AllowMassDelete && changes.Deleted > 0, weaker.MassDelete)
	}
	return ways
}
