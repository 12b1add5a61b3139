package backend

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// hdfsLocation matches the scheme and authority of an HDFS or ViewFS URI in a job.
var hdfsLocation = lazyregexp.New(`hdfs://[A-Za-z0-9_.:-]+|viewfs://[A-Za-z0-9_.:-]*`)

// Locations returns the file systems, servers of Hive and HBase clusters that a job names. The run needs a token for each. Those
// of the reader and the writer include their settings.
func Locations(spec *job.Spec, registry *plugins.Registry) []hadoop.Location {
	found := slices.Concat(locationsOfSide(spec.Reader, spec.ReaderTraits(registry)), locationsOfSide(spec.Writer, spec.WriterTraits(registry)))
	setting, err := json.Marshal(spec.Setting)
	if err != nil {
		return found // a job that cannot be written was refused before
	}
	found = append(found, locationsIn(setting, nil)...)
	if uris := spec.Setting.Dirty.Metastore; uris != "" {
		found = append(found, metastoreLocation(uris, nil))
	}
	return found
}

func locationsOfSide(side job.Side, traits plugins.Traits) []hadoop.Location {
	var settings struct {
		HadoopConfig map[string]any `json:"hadoopConfig"`
	}
	if json.Unmarshal(side.Config, &settings) != nil {
		settings.HadoopConfig = nil // the plugin says what is wrong with it
	}
	found := locationsIn(side.Config, jobsetting.FlattenHadoopConfig(settings.HadoopConfig))
	if traits.Services == nil {
		return found
	}
	for _, s := range traits.Services(side.Config) {
		switch s.Kind {
		case plugins.ServiceMetastore:
			found = append(found, metastoreLocation(s.Address, s.Settings))
		case plugins.ServiceHiveServer:
			found = append(found, hadoop.HiveServerLocation(s.Address, s.Settings))
		case plugins.ServiceHBase: // a client does not use the HDFS of hbase.rootdir
			return []hadoop.Location{{URI: hadoop.HBaseLocation, Settings: s.Settings}}
		}
	}
	return found
}

// LocationsOf returns the file system of a URI, if it needs tokens.
func LocationsOf(uri string) []hadoop.Location { return locationsIn([]byte(uri), nil) }

// MayUseStores reports whether a run may need an object store: for its job, or for one of these URIs. Only then do its nodes
// get the user's keys.
func MayUseStores(spec *job.Spec, registry *plugins.Registry, uris ...string) bool {
	if spec.ReaderTraits(registry).MayUseObjectStores || spec.WriterTraits(registry).MayUseObjectStores {
		return true
	}
	setting, _ := json.Marshal(spec.Setting) // a job that cannot be written was refused before
	text := strings.ToLower(strings.Join(append([]string{string(spec.Reader.Config), string(spec.Writer.Config), string(setting)}, uris...), " "))
	return slices.ContainsFunc(fsys.ObjectSchemes(), func(scheme string) bool { return strings.Contains(text, scheme+"://") })
}

// metastoreLocation returns the location of a metastore. Empty uris mean that of the site.
func metastoreLocation(uris string, settings map[string]string) hadoop.Location {
	return hadoop.Location{URI: "thrift://" + strings.ReplaceAll(uris, "thrift://", ""), Settings: settings}
}

func locationsIn(text []byte, settings map[string]string) []hadoop.Location {
	names := hdfsLocation().FindAllString(string(text), -1)
	slices.Sort(names)
	var found []hadoop.Location
	for _, name := range slices.Compact(names) {
		found = append(found, hadoop.Location{URI: name, Settings: settings})
	}
	return found
}
