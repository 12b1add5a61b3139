package targets

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Scratch is a table that weft doctor --target has taken for its trial.
type Scratch struct {
	// Plugin is the name of its writer.
	Plugin string
	// ReaderKeys names the settings of that plugin's reader.
	ReaderKeys []string

	op     *operation.Op
	writer plugins.Writer
	remove func(context.Context) error
}

// NewScratch makes the target of a job with one table ready for a trial. It refuses a target whose name lacks the mark, which
// is a random text. The caller must call Remove.
func NewScratch(ctx context.Context, env *operation.Env, j *jobload.Job, mark string) (_ *Scratch, err error) {
	s := &Scratch{op: env.Begin("")}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.closeWriter())
			s.op.End(&err)
		}
	}()
	list, err := jobload.TablesOfCall(ctx, s.op, jobload.Call{Job: j, OfTables: j.Spec.HasTables()})
	if err != nil {
		return nil, err
	}
	table := list.Whole
	if !list.IsPlain {
		table = table.ForTable(list.List[0])
	}
	if table.SpecErr != nil {
		return nil, table.SpecErr
	}
	s.Plugin = table.Spec.Writer.Plugin
	plugin, _ := s.op.Registry.Writer(s.Plugin) // the job has been loaded
	for _, setting := range jsonconfig.DescribePlugin(plugin).Reader {
		s.ReaderKeys = append(s.ReaderKeys, setting.Key)
	}
	if s.writer, err = table.Spec.NewWriter(s.op.Registry, mark, nil, s.op.Log); err != nil {
		return nil, err
	}
	target := abilities.OfWriter(s.writer).ScratchTarget
	if target == nil {
		return nil, apierror.Usage("target", "", "plugin %s cannot remove the tables of a trial", s.Plugin)
	}
	if err := requireMark(ctx, s.writer, mark); err != nil {
		return nil, err
	}
	s.remove, err = target.Scratch(ctx, mark)
	return s, err
}

// requireMark refuses a target whose name lacks the mark. That keeps the trial from a table or a folder of the user.
func requireMark(ctx context.Context, writer plugins.Writer, mark string) (err error) {
	info := plugins.TargetInfoOf(writer)
	name := info.Target.Name
	if name == "" && info.Folder != nil {
		if name, err = info.Folder(ctx); err != nil {
			return err
		}
	}
	if strings.Contains(strings.ToLower(name), mark) {
		return nil
	}
	return apierror.Usage("target", "name a schema, a database or a folder. The trial creates its own tables there", "it names one table")
}

// Describe returns the texts of the writer's checks, which name the version of a server.
func (s *Scratch) Describe(ctx context.Context) (text string) {
	if checker := abilities.OfWriter(s.writer).Checker; checker != nil {
		for _, f := range checker.Check(ctx) {
			text += f.Text + "\n"
		}
	}
	return text
}

// Remove drops the table with all that weft has stored about it.
func (s *Scratch) Remove(ctx context.Context) (err error) {
	defer s.op.End(&err)
	defer job.Close("writer", s.writer, &err)
	return s.remove(ctx)
}

func (s *Scratch) closeWriter() error {
	if s.writer == nil {
		return nil
	}
	return s.writer.Close()
}
