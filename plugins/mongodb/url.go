package mongodb

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

const srvScheme = "mongodb+srv"

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	place, parameters, _ := strings.Cut(r.URL, "?")
	u, err := naming.ParseURL(place, r.Path)
	if err != nil {
		return a, err
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil {
		return a, err
	}
	if u.Host == "" || len(names) == 0 || len(names) > 2 {
		return a, errors.New("the URL has hosts, a database and at most a collection, and then its parameters")
	}
	if _, err := parseParameters(parameters); err != nil {
		return a, err
	}
	a.Database, a.Table = names[0], append(names, "")[1]
	a.Settings = plugins.Settings{"address": strings.Split(u.Host, ","), "database": a.Database}
	if u.Scheme == srvScheme {
		a.Settings["srv"] = true
	}
	if parameters != "" {
		a.Settings["parameters"] = parameters
	}
	if name := cmp.Or(a.Table, r.Table); name != "" {
		a.Settings["collection"] = name
	}
	if u.User != "" {
		a.Settings["username"], a.Login = u.User, u.User+"@"+u.Host
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil, plugins.LoadReplace: {"truncate": true},
			plugins.LoadUpsert: {"writeMode": modeUpsert}, plugins.LoadSync: {"writeMode": modeSync}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"idColumn": columns} }
		a.TakesDocuments = true
	}
	return a, nil
}

// driverParameters are those that the driver follows.
var driverParameters = strings.Fields(`appname authmechanism authsource compressors connecttimeoutms directconnection heartbeatfrequencyms
	localthresholdms maxstalenessseconds readconcernlevel readpreference readpreferencetags replicaset retryreads retrywrites
	serverselectiontimeoutms srvmaxhosts srvservicename ssl tls tlscafile tlscertificatekeyfile tlsdisableocspendpointcheck tlsinsecure
	zlibcompressionlevel`)

// overruledParameters change no row. weft waits for a majority, and has its own connections and timeouts.
var overruledParameters = strings.Fields(`j journal maxconnecting maxidletimems maxlifetimems maxpoolsize minpoolsize safe servermonitoringmode
	sockettimeoutms timeoutms tlsusesystemca w waitqueuemultiple waitqueuetimeoutms wtimeoutms`)

// The parameters that the driver lacks.
const anyCertificate, anyHostName = "tlsallowinvalidcertificates", "tlsallowinvalidhostnames"

var mechanisms = []string{"SCRAM-SHA-256", "SCRAM-SHA-1", "PLAIN", "MONGODB-X509"}

// parseParameters returns those that count, with their names in lower case. No error shows a value, which may be a secret.
func parseParameters(text string) (url.Values, error) {
	values := url.Values{}
	for pair := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '&' || r == ';' }) {
		name, escaped, _ := strings.Cut(pair, "=")
		value, err := url.PathUnescape(escaped)
		switch key := strings.ToLower(name); {
		case err != nil:
			return nil, fmt.Errorf("the parameter %.40s is not percent-encoded", name)
		case key == "authmechanism" && strings.EqualFold(value, "DEFAULT"), slices.Contains(overruledParameters, key):
		case key == "authmechanism" && !slices.Contains(mechanisms, strings.ToUpper(value)):
			return nil, errors.New("authMechanism is none of " + strings.Join(mechanisms, ", "))
		case key == anyCertificate, key == anyHostName, slices.Contains(driverParameters, key):
			values.Add(key, value)
		default:
			return nil, fmt.Errorf("the parameter %.40s is not supported", name)
		}
	}
	return values, nil
}
