package backend

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/hadoopconfig"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// hdfsLocation matches the scheme and authority of an HDFS or ViewFS URI in a job.
var hdfsLocation = lazyregexp.New(`hdfs://[A-Za-z0-9_.:-]+|viewfs://[A-Za-z0-9_.:-]*`)

// Locations returns the file systems, servers of Hive and HBase clusters that a job names. The run needs a token for each. Those
// of the reader and the writer include their settings.
func Locations(spec *job.Spec) []hadoop.Location {
	var found []hadoop.Location
	for _, s := range []job.Side{spec.Reader, spec.Writer} {
		var side struct {
			HadoopConfig map[string]any `json:"hadoopConfig"`
			HBaseConfig  map[string]any `json:"hbaseConfig"`
			Metastore    string         `json:"metastore"`
			JDBCURL      any            `json:"jdbcUrl"` // a list in some plugins
			Query        any            `json:"query"`
			CatalogType  string         `json:"catalogType"`
			URI          string         `json:"uri"`
			Via          any            `json:"via"`
		}
		if json.Unmarshal(s.Config, &side) != nil {
			side.HadoopConfig = nil // the plugin says what is wrong with it
		}
		if s.Plugin == "hbase" { // a client does not use the HDFS of hbase.rootdir
			found = append(found, hadoop.Location{URI: hadoop.HBaseLocation, Settings: hadoopconfig.Flatten(side.HBaseConfig)})
			continue
		}
		settings := hadoopconfig.Flatten(side.HadoopConfig)
		found = append(found, locationsIn(s.Config, settings)...)
		if s.Plugin == "iceberg" && (strings.HasPrefix(side.URI, "thrift:") || strings.EqualFold(side.CatalogType, "hive")) {
			found = append(found, metastoreLocation(side.URI, settings))
		}
		if s.Plugin == "hive" {
			url, _ := side.JDBCURL.(string)
			query, _ := side.Query.(string)
			if via, _ := side.Via.(string); query == "" && !strings.EqualFold(via, "hiveserver") {
				found = append(found, metastoreLocation(side.Metastore, settings))
			}
			found = append(found, hadoop.HiveServerLocation(url, settings))
		}
	}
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

// LocationsOf returns the file system of a URI, if it needs tokens.
func LocationsOf(uri string) []hadoop.Location { return locationsIn([]byte(uri), nil) }

// MayUseStores reports whether a run may need an object store: for its job, or for one of these URIs. Only then do its nodes
// get the user's keys. A table of Hive or Iceberg may be anywhere.
func MayUseStores(spec *job.Spec, uris ...string) bool {
	setting, _ := json.Marshal(spec.Setting) // a job that cannot be written was refused before
	text := strings.ToLower(strings.Join(append([]string{string(spec.Reader.Config), string(spec.Writer.Config), string(setting)}, uris...), " "))
	return slices.ContainsFunc(fsys.ObjectSchemes(), func(scheme string) bool { return strings.Contains(text, scheme+"://") }) ||
		slices.ContainsFunc([]string{spec.Reader.Plugin, spec.Writer.Plugin}, func(plugin string) bool {
			return plugin == "hive" || plugin == "iceberg" || fsys.IsObjectScheme(plugin)
		})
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
