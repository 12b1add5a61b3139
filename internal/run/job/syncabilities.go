package job

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// SyncInfoOf says what a sync into the URLs of a plugin can do. It is zero if they have no such mode. The abilities depend
// on no job, so it asks a writer for the plugin's example of a URL. It does no I/O, and the functions of its result must
// not be called.
func SyncInfoOf(registry *plugins.Registry, p plugins.Plugin) (_ plugins.SyncInfo, err error) {
	if p.URLs == nil {
		return plugins.SyncInfo{}, nil
	}
	url, _, _ := strings.Cut(p.URLs.Example, ", ")
	address, err := p.URLs.Locate(plugins.URLRequest{URL: url, Writes: true, User: "user"})
	if err != nil {
		return plugins.SyncInfo{}, fmt.Errorf("the example of a URL of %s: %w", p.Name, err)
	}
	mode, canSync := address.Modes[plugins.LoadSync]
	if !canSync {
		return plugins.SyncInfo{}, nil
	}
	settings := plugins.Settings{}
	maps.Copy(settings, address.Settings)
	maps.Copy(settings, mode)
	if address.Login != "" {
		settings["password"] = "example"
	}
	spec := Spec{Dialect: plugins.DialectNative, Writer: Side{Plugin: p.Name}}
	if address.Plugin != "" {
		spec.Writer.Plugin = address.Plugin
	}
	if spec.Writer.Config, err = json.Marshal(settings); err != nil {
		return plugins.SyncInfo{}, err
	}
	writer, err := spec.NewWriter(registry, "example", nil, nil)
	if err != nil {
		return plugins.SyncInfo{}, fmt.Errorf("the example of a URL of %s: %w", p.Name, err)
	}
	defer Close("writer", writer, &err)
	return plugins.TargetInfoOf(writer).Sync, nil
}

// SyncGroup has the targets that share their abilities. Each is named by the first scheme of its URLs.
type SyncGroup struct {
	plugins.SyncAbilities
	Schemes []string
}

// SyncGroups lists the targets of a sync.
func SyncGroups(list []plugins.Plugin) (groups []SyncGroup, _ error) {
	registry, err := plugins.NewRegistry(list...)
	if err != nil {
		return nil, err
	}
	places := map[plugins.SyncAbilities]int{}
	isListed := map[*plugins.URLs]bool{}
	for _, p := range registry.List() {
		info, err := SyncInfoOf(registry, p)
		if err != nil {
			return nil, err
		}
		if !info.IsOn || isListed[p.URLs] {
			continue
		}
		isListed[p.URLs] = true
		at, ok := places[info.SyncAbilities]
		if !ok {
			at = len(groups)
			places[info.SyncAbilities] = at
			groups = append(groups, SyncGroup{SyncAbilities: info.SyncAbilities})
		}
		groups[at].Schemes = append(groups[at].Schemes, p.URLs.Schemes[0])
	}
	return groups, nil
}
