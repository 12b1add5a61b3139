package hive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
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
	maps.Copy(settings, jobsetting.FlattenHadoopConfig(w.HadoopConfig))
	if w.Metastore != "" { // the server of the site may have other tables
		settings["hive.metastore.uris"] = w.Metastore
	}
	s, err := w.open(ctx, w.JDBCURL, w.Username, w.Password, settings)
	if errors.Is(err, hiveserver.ErrNoAddress) {
		return nil, w.fatal(plugins.ReasonConfig, serverHint, "%s; that needs HiveServer2, but %w (jdbcUrl)", why, err)
	}
	return s, err
}

// inSession calls use with a session of HiveServer2.
func (w *writer) inSession(ctx context.Context, why string, use func(*hiveserver.Session) error) error {
	s, err := w.session(ctx, why)
	if err != nil {
		return err
	}
	defer func() { _ = s.Close() }() // only the answers count
	return use(s)
}

func execAll(ctx context.Context, s *hiveserver.Session, statements ...string) error {
	for _, statement := range statements {
		if _, err := s.Exec(ctx, statement); err != nil {
			return fmt.Errorf("%.200s: %w", strings.Join(strings.Fields(statement), " "), err)
		}
	}
	return nil
}

// checkServer refuses a job that needs HiveServer2 and cannot log in to it.
func (w *writer) checkServer(ctx context.Context, d *definition) error {
	if err := w.refuseScripts(); err != nil {
		return err
	}
	nothing := func(*hiveserver.Session) error { return nil }
	switch {
	case d.IsStaged:
		return w.inSession(ctx, whyStaged, nothing)
	case len(w.config.PreSQL)+len(w.config.PostSQL) > 0:
		return w.inSession(ctx, whyStatements, nothing)
	}
	return nil
}

// readingSession opens a session in the database of the job's query.
func (r *reader) readingSession(ctx context.Context, why string) (*hiveserver.Session, error) {
	s, err := r.session(ctx, why)
	if err != nil || r.config.Query == "" || r.Database == "" {
		return s, err
	}
	if _, err := s.Exec(ctx, "USE "+quoteName(r.Database)); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}
