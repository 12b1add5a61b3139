package hive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The job's own statements, preSql and postSql. Each commits by itself, so the run notes its beginning and its end.

const (
	whyStatements = "the job has preSql or postSql"
	// doPostSQL runs all of postSql. Its data are the statements.
	doPostSQL = "postSql"
)

var (
	// setsSession matches a statement that only changes the session.
	setsSession = lazyregexp.New(`(?i)^(?:set|reset|use|add|create\s+temporary\s+(?:function|macro))\b`)
	// isRepeatable matches a statement that may be sent again after an interruption. It must neither add nor remove rows: the
	// first one may still wait in Hive, or in a process that seemed dead, and would then remove rows that were written later.
	isRepeatable = lazyregexp.New(`(?i)^(?:alter\s+table\s+\S+\s+add|create|analyze|msck|grant|revoke|select|show)\b`)
)

// naming matches the words of a pattern, followed by the name of the job's table.
func (w *writer) naming(words string) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf("(?i)\\b%s\\s+(?:`?%s`?\\.)?`?%s(?:[`\\s(;]|$)", words, w.database, w.name)) // Validate has checked the names
}

// refuseCreating refuses a preSql that creates the missing table, because weft would have created its own by then.
func (w *writer) refuseCreating() error {
	if !slices.ContainsFunc(w.config.PreSQL.For(w.quotedName()), w.naming(`create\s+(?:\w+\s+)?table(?:\s+if\s+not\s+exists)?`).MatchString) {
		return nil
	}
	return w.fatal(plugins.ReasonNotFound, "run that statement in Hive first", "it does not exist, and weft needs its definition before preSql creates it")
}

// removalByStatements says which rows of the table preSql removes.
func (w *writer) removalByStatements() plugins.Removal {
	statements := w.config.PreSQL.For(w.quotedName())
	if len(statements) == 0 {
		return plugins.Removal{}
	}
	r := sqltext.RemovalBy(statements, sqltext.Table{Schema: w.database, Name: w.name}, '`')
	if slices.ContainsFunc(statements, w.naming(`overwrite\s+(?:into\s+)?table`).MatchString) && r.Extent != plugins.RemovesAll {
		r = plugins.Removal{Extent: plugins.RemovesSome, Statements: strings.Join(statements, "; ")}
	}
	if r.Extent != "" {
		r.Key = "preSql"
	}
	return r
}

// deletesFirst reports whether preSql deletes rows of the table. Jobs use it to load the same day again.
func (w *writer) deletesFirst() bool {
	extent := w.removalByStatements().Extent
	return extent == plugins.RemovesAll || extent == plugins.RemovesSome
}

// withPostSQL adds the operation of postSql to a commit plan.
func (w *writer) withPostSQL(ops []plugins.Op) ([]plugins.Op, error) {
	if len(w.config.PostSQL) == 0 {
		return ops, nil
	}
	data, err := json.Marshal(w.config.PostSQL.For(w.quotedName()))
	return append(ops, plugins.Op{Do: doPostSQL, Label: "run postSql", IsLong: true, Data: data}), err
}

func (w *writer) runPostSQL(ctx context.Context, op plugins.Op) error {
	var statements []string
	if err := json.Unmarshal(op.Data, &statements); err != nil {
		return &plugins.Error{Class: plugins.Bug, Err: err}
	}
	if err := w.addNote(ctx, notePlaced); err != nil {
		return err
	}
	return withHint(w.runStatements(ctx, "postSql", statements), remedy.Hint("all rows are in the table; fix the cause, then %s", remedy.Resume.Of(w.setup.Run)))
}

// runStatements runs those statements of a setting that are not done, in one session in the table's database.
func (w *writer) runStatements(ctx context.Context, key string, statements []string) error {
	if len(statements) == 0 {
		return nil
	}
	return w.inSession(ctx, whyStatements, func(s *hiveserver.Session) error {
		if err := execAll(ctx, s, "USE "+quoteName(w.database)); err != nil {
			return err
		}
		if err := s.ApplyCreateSetting(ctx); err != nil {
			return fmt.Errorf("apply hiveCreateAsExternalLegacy of the URL: %w", err)
		}
		for i, statement := range statements {
			var err error
			if statement = strings.TrimRight(statement, "; \t\r\n"); setsSession().MatchString(sqltext.TrimComments(statement, true)) {
				_, err = s.Exec(ctx, statement)
			} else {
				err = w.runOnce(ctx, s, fmt.Sprint(key, "-", i), statement)
			}
			if err != nil {
				return fmt.Errorf("run %s[%d]: %w", key, i, err)
			}
		}
		return nil
	})
}

// runOnce runs a statement unless it is done. name begins its notes.
func (w *writer) runOnce(ctx context.Context, s *hiveserver.Session, name, statement string) error {
	begun, done := name+".begun", name+".done"
	if isDone, err := w.hasNote(ctx, done); isDone || err != nil {
		return err
	}
	switch err := w.notes.Add(ctx, begun); {
	case !errors.Is(err, fs.ErrExist):
		if err != nil {
			return filesource.Classed("write a note of the run", err)
		}
	case !isRepeatable().MatchString(sqltext.TrimComments(statement, true)):
		return w.fatalWith(plugins.ReasonUnknown, remedy.Hint("wait for its end in Hive. If it has had its effect, rename the file %s to %s; if not, delete that file. Then %s",
			w.notes.Path(begun), path.Base(w.notes.Path(done)), remedy.Resume.Of(w.setup.Run)), "the statement was interrupted, and weft cannot know whether Hive has completed it: %.200s", statement)
	}
	_, err := s.Exec(ctx, statement)
	faultpoint.At("exec.statement.after")
	if failure := (*hiveserver.Error)(nil); errors.As(err, &failure) {
		return errors.Join(err, w.notes.Remove(ctx, begun))
	} else if err != nil {
		return err
	}
	return w.addNote(ctx, done)
}
