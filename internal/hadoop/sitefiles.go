package hadoop

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys/s3"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// readSiteFile reads a file such as hive-site.xml from the folder that a variable names, or else from beside Hadoop's
// files. It returns the settings and their file; no settings if there is no such file.
func readSiteFile(lookup hadoopconf.LookupEnv, system, variable, name string) (site *hadoopconf.Conf, file string, _ error) {
	for _, variable := range []string{variable, "HADOOP_CONF_DIR", "YARN_CONF_DIR"} {
		dir, _ := lookup(variable)
		if dir == "" {
			continue
		}
		site, file = hadoopconf.New(lookup), filepath.Join(dir, name)
		if err := site.AddFile(file); err == nil {
			return site, file, nil
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, "", fmt.Errorf("settings of %s (%s): %w", system, variable, err)
		}
	}
	return nil, "", nil
}

// applyHadoopConfig lays a job's hadoopConfig over conf, and returns conf.
func applyHadoopConfig(conf *hadoopconf.Conf, settings map[string]string) *hadoopconf.Conf {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		conf.Set(key, settings[key], s3.JobOrigin)
	}
	return conf
}
