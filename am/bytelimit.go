package am

import (
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// warnOfByteLimit warns once when speed.byte slows a job of DataX. That value alone does not slow DataX, so few users expect it.
func (m *Master) warnOfByteLimit(snap *tracker.Snapshot) {
	setting := &m.o.Spec.Setting
	if m.hasNamedByteLimit || m.o.Spec.Dialect != plugins.DialectDataX || setting.BytesPerSecond == 0 || snap.LimitedBy != timeline.SpeedLimit {
		return
	}
	if setting.RowsPerSecond > 0 && snap.RowsPerSecond/float64(setting.RowsPerSecond) > snap.BytesPerSecond/float64(setting.BytesPerSecond) {
		return // the limit of the rows slows it
	}
	m.hasNamedByteLimit = true
	m.o.Log.Warn(phrase.ByteLimit(setting.BytesPerSecond), "subject", "speed", "hint", phrase.ByteLimitHint(plugins.DialectDataX))
}
