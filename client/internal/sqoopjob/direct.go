package sqoopjob

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// IsDirect reports whether the command is no job, such as eval, list-tables or an export with --call. It then has no Text,
// and [RunDirectly] runs it.
func (s *Job) IsDirect() bool { return s.translated.Direct != nil }

// Answer is the result of a command of Sqoop that is no job.
type Answer struct {
	Columns []string    `json:"columns"`
	Rows    [][]*string `json:"rows"`
	// Changed counts the rows that a statement has changed, or that an export has sent.
	Changed int64 `json:"changed_rows"`
	// Text is what Sqoop prints.
	Text string `json:"-"`
}

// RunDirectly sends the statements of a command to its database.
func RunDirectly(ctx context.Context, env *operation.Env, built *Job) (_ *Answer, err error) {
	op := env.Begin("")
	defer op.End(&err)
	if !built.IsDirect() {
		return nil, apierror.Usage("sqoop", "", "the command is a job")
	}
	op.Secrets = built.Secrets
	site := *built.site
	site.op = op
	run := site.sendStatements
	if built.translated.Direct.IsReadByReader {
		run = site.readAnswer
	}
	answer, err := run(ctx, built.translated)
	if err != nil {
		return nil, err
	}
	return &Answer{Columns: answer.Names, Rows: answer.Rows, Changed: answer.Changed, Text: built.translated.Direct.Print(answer)}, nil
}

// refuseSettingsOfRun refuses what a command without a run would ignore, such as preSql.
func (s *sqoopSite) refuseSettingsOfRun() error {
	for _, pair := range s.Writer {
		if key, _, _ := strings.Cut(pair, "="); len(loginSettings([]string{pair})) == 0 && key != "checkpointTable" {
			return apierror.Usage("--writer "+key, "remove it", "this command sends its statements without a run")
		}
	}
	return nil
}

func (s *sqoopSite) sendStatements(ctx context.Context, j *sqoop.Job) (a sqldb.Answer, err error) {
	writer, err := s.openWriter(ctx, j.Writer, j.Setting)
	if err != nil {
		return a, err
	}
	defer job.Close("writer", writer, &err) // the server then rolls back what is open
	database := writer.(sqldb.Evaluator)
	for _, statement := range j.Direct.Setup {
		if _, err := database.Evaluate(ctx, statement); err != nil {
			return a, err
		}
	}
	if j.Direct.ForRow == nil {
		a, err = database.Evaluate(ctx, j.Direct.Statement)
	} else {
		a, err = s.sendRows(ctx, j, database)
	}
	if err == nil {
		_, err = database.Evaluate(ctx, j.Direct.End)
	}
	return a, err
}

// sendRows sends one statement for each row of the source. It leaves its transaction open.
func (s *sqoopSite) sendRows(ctx context.Context, j *sqoop.Job, database sqldb.Evaluator) (a sqldb.Answer, err error) {
	if _, err := database.Evaluate(ctx, "BEGIN"); err != nil {
		return a, err
	}
	_, err = s.eachRow(ctx, j, func(row [][]byte) error {
		a.Changed++
		if _, err := database.Evaluate(ctx, j.Direct.ForRow(row)); err != nil {
			return fmt.Errorf("row %d: %w", a.Changed, err)
		}
		return nil
	})
	return a, err
}

func (s *sqoopSite) readAnswer(ctx context.Context, j *sqoop.Job) (a sqldb.Answer, _ error) {
	columns, err := s.eachRow(ctx, j, func(row [][]byte) error {
		texts := make([]*string, len(row))
		for i, value := range row {
			if value != nil {
				texts[i] = new(string(value))
			}
		}
		a.Rows = append(a.Rows, texts)
		return nil
	})
	for _, c := range columns {
		a.Names, a.Widths = append(a.Names, c.Name), append(a.Widths, 0)
	}
	return a, err
}

// eachRow passes all rows of a job's reader. A dirty row is an error.
func (s *sqoopSite) eachRow(ctx context.Context, j *sqoop.Job, visit func([][]byte) error) ([]plugins.Column, error) {
	setting := sqoop.Settings{}
	if zone, ok := j.Setting["timezone"]; ok {
		setting["timezone"] = zone
	}
	side, err := s.describe(ctx, j.Load, setting)
	if err != nil {
		return nil, err
	}
	return side.Columns, side.Read(ctx, func(b *plugins.Batch) (err error) {
		if len(b.Refused) > 0 {
			return fmt.Errorf("a row of the source is dirty: %s", b.Refused[0].Cause)
		}
		for i := 0; i < b.Rows && err == nil; i++ {
			err = visit(textsOfRow(b, i))
		}
		return err
	})
}

// openWriter returns a writer of the database that belongs to no run.
func (s *sqoopSite) openWriter(ctx context.Context, writer sqoop.Side, setting sqoop.Settings) (plugins.Writer, error) {
	alone := *s
	alone.Reader, alone.Setting = nil, nil
	alone.Writer = loginSettings(map[string][]string{"reader": s.Reader, "writer": s.Writer}[s.side])
	if table := valueIn(s.Writer, "checkpointTable"); table != "" {
		alone.Writer = append(alone.Writer, "checkpointTable="+table)
	}
	unused := sqoop.Side{Plugin: "hdfs", Settings: sqoop.Settings{"path": []string{"file:///unused"}, "column": []string{"*"}}}
	text, err := alone.text(&sqoop.Job{Name: "sqoop", Load: sqoop.Load{Reader: unused, Writer: writer}, Setting: setting})
	if err != nil {
		return nil, err
	}
	j, err := jobload.Load(s.op.Env, builtjob.SqoopFile, jobload.Options{Text: text, Secrets: s.built.Secrets})
	if err != nil {
		return nil, err
	}
	open, err := s.op.ResolveSecrets(ctx, j.Spec)
	if err != nil {
		return nil, err
	}
	return open.NewWriter(s.op.Registry, "sqoop", nil, s.op.Log)
}

// LacksCheckpoints implements sqoop.Site.
func (s *sqoopSite) LacksCheckpoints(ctx context.Context, side sqoop.Side) (_ bool, err error) {
	writer, err := s.openWriter(ctx, side, sqoop.Settings{})
	if err != nil {
		return false, err
	}
	defer job.Close("writer", writer, &err)
	return slices.ContainsFunc(writer.(plugins.Checker).Check(ctx), func(f plugins.Finding) bool {
		return f.Key == "checkpointTable" && f.Reason == plugins.ReasonPermission
	}), nil
}
