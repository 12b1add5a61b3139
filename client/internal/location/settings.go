package location

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/keyvalue"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// KnownSettings describes the settings of the location's plugin.
func (l *Location) KnownSettings() []plugins.Setting {
	return jsonconfig.Flatten(jsonconfig.DescribeSide(l.Provider, l.Side), "")
}

// Has reports whether the plugin has a setting with this very name.
func (l *Location) Has(key string) bool {
	return slices.ContainsFunc(l.KnownSettings(), func(s plugins.Setting) bool { return s.Key == key && !s.Ignored })
}

// SetAll applies the keys of --reader or --writer. These may replace the defaults of the URL, but no value of another flag.
func (l *Location) SetAll(pairs []string) error {
	isFixed := func(key string, value any) bool {
		ofURL, isOfURL := l.defaults[key]
		return !isOfURL || jobtext.Format(ofURL, "") != jobtext.Format(value, "") || keyvalue.ChoosesRows(key, value)
	}
	return (&keyvalue.Editor{Flag: "--" + l.Side, Known: l.KnownSettings(), IsFixed: isFixed}).SetAll(l.Settings, pairs)
}

// SetDefault stores a setting that a key of the user may replace.
func (l *Location) SetDefault(key string, value any) {
	l.Settings[key], l.defaults[key] = value, value
}

// Object returns the reader or the writer of a job file.
func (l *Location) Object() jobtext.Object {
	o := jobtext.Object{{Key: "name", Value: l.Provider.Name}}
	if l.Name != "" {
		o = append(o, jobtext.Member{Key: "connection", Value: l.Name})
	}
	order := slices.Concat(l.URLs.ServerKeys, []string{"username", "password", "database"})
	for _, s := range l.KnownSettings() {
		order = append(order, s.Key)
	}
	if len(l.Settings) == 0 {
		return o
	}
	return append(o, jobtext.Member{Key: "parameter", Value: jobtext.Ordered(l.Settings, order)})
}

// Block returns the Object of the location with a line for each setting.
func (l *Location) Block() jobtext.Block {
	b := jobtext.Block(l.Object())
	if parameter, ok := b[len(b)-1].Value.(jobtext.Object); ok {
		b[len(b)-1].Value = jobtext.Block(parameter)
	}
	return b
}

// AsSide returns the settings of a location with those of its connection.
func (l *Location) AsSide() job.Side {
	settings := plugins.Settings{"url": l.Connection.URL}
	maps.Copy(settings, l.Connection.Settings())
	maps.Copy(settings, l.Settings)
	return job.Side{Plugin: l.Provider.Name, Config: json.RawMessage(jobtext.Format(settings, ""))}
}

// SidesOf returns the AsSide of each location.
func SidesOf(locations []*Location) (sides []job.Side) {
	for _, l := range locations {
		sides = append(sides, l.AsSide())
	}
	return sides
}
