package jobfile

import (
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// commonZone returns the zone that a DataX job names in common.column.timeZone, or "".
func (l *loader) commonZone(root *jsontree.Node) string {
	n := root.At("common.column.timeZone")
	if n == nil || l.Dialect != plugins.DialectDataX {
		return ""
	}
	m := wholeHours().FindStringSubmatch(n.Text)
	switch {
	case m == nil:
		return n.Text
	case m[1] == "+":
		return "Etc/GMT-" + m[2] // the zone database has the opposite sign
	}
	return "Etc/GMT+" + m[2]
}

var wholeHours = lazyregexp.New(`^GMT([+-])0?(\d\d??)(?::?00)?$`)

// dataxLimit converts the fraction to percent. Like DataX, it ignores it if there is a
// record limit.
func (l *loader) dataxLimit(n *jsontree.Node, limit job.ErrorLimit) job.ErrorLimit {
	if limit.Percentage < 0 {
		return limit
	}
	at, path := diag.Whole(n.Get("percentage")), settingPath+".errorLimit.percentage"
	if limit.Percentage > 1 {
		l.fail(at, diag.CodeValue, path, fmt.Sprintf("percentage is a fraction from 0 to 1 in DataX jobs, not %v", limit.Percentage),
			fmt.Sprintf("write %v for %v percent", limit.Percentage/100, limit.Percentage))
		return limit
	}
	limit.Percentage *= 100
	if limit.Record >= 0 {
		if limit.Record > 0 { // the limit 0 is as strict as any percentage
			l.note(at, diag.CodeApproximated, plugins.Warn, path, fmt.Sprintf("percentage has no effect together with record %d, as in DataX", limit.Record), "")
		}
		limit.Percentage = -1
	}
	return limit
}

// DataX has two speed limits: core.transport.channel.speed for each channel, and
// job.setting.speed for the job. The first also applies alone. If both are set, their
// quotient is the number of channels, and speed.channel is ignored. Source: DataX's
// JobContainer.adjustChannelNumber and Channel.

// channelLimit returns the limit of each channel, in bytes or rows a second; 0 for none.
func (l *loader) channelLimit(unit string) int64 {
	n := l.core.At("transport.channel.speed." + unit)
	if n == nil {
		return 0
	}
	limit, err := strconv.ParseInt(n.Text, 10, 64)
	if err != nil {
		return 0
	}
	return max(limit, 0)
}

// dataxSpeed combines the limits per channel with the job's limits in the spec.
func (l *loader) dataxSpeed(n *jsontree.Node, channel bool) {
	s := &l.spec.Setting
	channels := int64(0)
	for _, limit := range []struct {
		unit  string
		total *int64
	}{{"byte", &s.BytesPerSecond}, {"record", &s.RowsPerSecond}} {
		each := l.channelLimit(limit.unit)
		if each > 0 && *limit.total > 0 {
			if fit := max(*limit.total/each, 1); channels == 0 || fit < channels {
				channels = fit
			}
		}
	}
	at := diag.NoPlace
	if speed := n.At("speed"); speed != nil {
		at = diag.Begin(speed)
	}
	switch {
	case channels > 0 && l.mayDerive("job.channel", n, "speed"):
		s.Channel = int(min(channels, job.MaxChannel))
		l.note(at, diag.CodeApproximated, plugins.Note, settingPath+".speed",
			fmt.Sprintf("channel is %d, calculated as DataX does from the limits of the job and of each channel", s.Channel), "")
	case channels == 0 && !channel && s.BytesPerSecond+s.RowsPerSecond > 0:
		l.note(at, diag.CodeApproximated, plugins.Note, settingPath+".speed",
			fmt.Sprintf("channel is %d: DataX calculates it from the limit of each channel, and core has none", s.Channel), "set speed.channel")
	}
	if s.BytesPerSecond == 0 {
		s.BytesPerSecond = l.channelLimit("byte") * int64(s.Channel)
	}
	if s.RowsPerSecond == 0 {
		s.RowsPerSecond = l.channelLimit("record") * int64(s.Channel)
	}
}
