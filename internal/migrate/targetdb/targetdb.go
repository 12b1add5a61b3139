// Package targetdb opens the SQL database that a job writes, for work that needs neither a plan nor a writer: a cut-over,
// weft retire, suspended triggers and sequences.
package targetdb

import (
	"errors"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrNoDatabase says that the target of a job is no SQL database.
var ErrNoDatabase = errors.New("the target is no SQL database")

// Open returns the database of a job with one table. It does no I/O. The caller closes the result.
func Open(spec *job.Spec, registry *plugins.Registry, run string, log *slog.Logger) (*sqldb.Database, error) {
	config, setup, err := spec.WriterSetup(registry, run, nil, log)
	if err != nil {
		return nil, err
	}
	opener, isDatabase := config.(sqldb.Opener)
	if !isDatabase {
		return nil, ErrNoDatabase
	}
	return opener.OpenDatabase(setup)
}

// With calls use with the database of a job with one table, and closes that database.
func With(spec *job.Spec, registry *plugins.Registry, run string, log *slog.Logger, use func(*sqldb.Database) error) (err error) {
	db, err := Open(spec, registry, run, log)
	if err != nil {
		return err
	}
	defer job.Close("database", db, &err)
	return use(db)
}
