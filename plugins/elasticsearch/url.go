package elasticsearch

import (
	"cmp"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

var urls = &plugins.URLs{Schemes: []string{"elasticsearch", "elasticsearch+https", "opensearch", "opensearch+https"},
	Example: "elasticsearch://host:9200/index, or elasticsearch+https://user@host:9200/index", ServerKeys: []string{"address", "hosts", "pathPrefix", "tls"}, Locate: locate}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	u, err := naming.ParseURL(r.URL, r.Path)
	if err != nil {
		return a, err
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil {
		return a, err
	}
	if u.Host == "" || len(names) > 1 || strings.Contains(u.Host+u.Path, "?") {
		return a, errors.New("the URL has a host and at most an index; the path of a proxy is the setting pathPrefix")
	}
	protocol := "http://"
	if strings.HasSuffix(u.Scheme, "+https") {
		protocol = "https://"
	}
	a.Settings = plugins.Settings{"address": protocol + strings.ReplaceAll(u.Host, ",", ","+protocol)}
	if a.Table = append(names, "")[0]; a.Table != "" || r.Table != "" {
		a.Settings["index"] = cmp.Or(a.Table, r.Table)
	}
	if u.User != "" {
		a.Settings["username"], a.Login = u.User, u.User+"@"+u.Host
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: {"writeMode": modeCreate},
			plugins.LoadUpsert: {"writeMode": modeUpsert}, plugins.LoadReplace: {"replace": true}, plugins.LoadSync: {"writeMode": modeSync}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"idColumn": columns} }
	}
	return a, nil
}
