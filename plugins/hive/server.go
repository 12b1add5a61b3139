package hive

import (
	"context"
	"errors"
	"maps"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/support/hadoopconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// OpenSession opens a session of HiveServer2, logged in as the process is unless there is a password. An empty url
// means the server of the site; without one the error is hiveserver.ErrNoAddress. settings are the job's hadoopConfig.
type OpenSession func(ctx context.Context, url, user string, password plugins.Secret, settings map[string]string) (*hiveserver.Session, error)

const serverHint = `name HiveServer2 in the job, "jdbcUrl": "jdbc:hive2://host:10000", or in the site key hive.jdbcUrl`

// session opens a session of HiveServer2, which the caller closes. why says what needs it, for the refusal
// if no server is known: "it is a view".
func (w *warehouse) session(ctx context.Context, why string) (*hiveserver.Session, error) {
	settings := map[string]string{}
	maps.Copy(settings, hadoopconfig.Flatten(w.HadoopConfig))
	if w.Metastore != "" { // the server of the site may have other tables
		settings["hive.metastore.uris"] = w.Metastore
	}
	s, err := w.open(ctx, w.JDBCURL, w.Username, w.Password, settings)
	if errors.Is(err, hiveserver.ErrNoAddress) {
		return nil, w.fatal(plugins.ReasonConfig, serverHint, "%s; that needs HiveServer2, but %w (jdbcUrl)", why, err)
	}
	return s, err
}
