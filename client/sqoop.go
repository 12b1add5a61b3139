package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/sqoopjob"
)

// SqoopFile is the file name of a translated job in diagnostics.
const SqoopFile = builtjob.SqoopFile

// SqoopOptions describe a command of Sqoop. They are the arguments and flags of weft sqoop.
type SqoopOptions struct {
	// Args are those of Sqoop, with the content of options files. They begin with a tool, such as import.
	Args []string
	// Backend has the saved jobs.
	Backend Backend
	// RunID is that of the run, if it has one. Each run of an incremental import that is not saved has its own position.
	RunID string
	// IsKept says that the job will be run from a file. It then has one position for all runs, and no check before a merge.
	IsKept bool
	// AppliesDeletes lets --merge-key remove the rows that the source lacks.
	AppliesDeletes bool
	// UTCSession says that the SQL of the command is written for a session of MySQL in UTC.
	UTCSession bool
	// DropsExtraFields lets an export ignore the fields of a line after its last column.
	DropsExtraFields bool
	// Rounds lets an export round the values that have more digits than their columns.
	Rounds bool
	// Reader, Writer and Setting have further settings of the job, each as KEY=VALUE.
	Reader, Writer, Setting []string
	// AskPasswords, if set, returns the password of -P if the environment lacks it, by its variable.
	AskPasswords func(context.Context, []Password) (map[string]string, error)
}

// Sqoop is the job of a command of Sqoop. Pass Text and Secrets to [Client.Load].
type Sqoop struct {
	Copy
	// Secrets has the password by its variable, unless the environment has it.
	Secrets map[string]string

	built *sqoopjob.Job
}

// BuildSqoop returns the job of an import, an export, or job --exec. It asks the database and Hive for their columns, and
// changes nothing. It refuses a merge that would lose rows of its folder.
func (c *Client) BuildSqoop(ctx context.Context, o SqoopOptions) (*Sqoop, error) {
	result, err := sqoopjob.Build(ctx, c.env, o.internal())
	return publicSqoop(result), exported(err)
}

// LastSqoopValue returns the --last-value of the import after a run of a job; "" if it has none.
func (c *Client) LastSqoopValue(ctx context.Context, on Backend, built *Sqoop) (string, error) {
	result, err := sqoopjob.LastValue(ctx, c.env, operation.Backend(on), built.internal())
	return result, exported(err)
}

// IsDirect reports whether the command is no job, such as eval, list-tables or an export with --call. It then has no Text,
// and [Client.RunSqoopDirectly] runs it.
func (s *Sqoop) IsDirect() bool { return s.built.IsDirect() }

// SqoopAnswer is the result of a command of Sqoop that is no job.
type SqoopAnswer struct {
	Columns []string    `json:"columns"`
	Rows    [][]*string `json:"rows"`
	// Changed counts the rows that a statement has changed, or that an export has sent.
	Changed int64 `json:"changed_rows"`
	// Text is what Sqoop prints.
	Text string `json:"-"`
}

// RunSqoopDirectly sends the statements of a command to its database.
func (c *Client) RunSqoopDirectly(ctx context.Context, built *Sqoop) (*SqoopAnswer, error) {
	result, err := sqoopjob.RunDirectly(ctx, c.env, built.internal())
	return (*SqoopAnswer)(result), exported(err)
}

func (o SqoopOptions) internal() sqoopjob.Options {
	return sqoopjob.Options{Args: o.Args, Backend: operation.Backend(o.Backend), RunID: o.RunID, IsKept: o.IsKept,
		AppliesDeletes: o.AppliesDeletes, UTCSession: o.UTCSession, DropsExtraFields: o.DropsExtraFields, Rounds: o.Rounds,
		Reader: o.Reader, Writer: o.Writer, Setting: o.Setting, AskPasswords: internalAsker(o.AskPasswords)}
}

func publicSqoop(built *sqoopjob.Job) *Sqoop {
	if built == nil {
		return nil
	}
	return &Sqoop{Copy: publicCopy(built.Job), Secrets: built.Secrets, built: built}
}

// internal returns the job with the Text and the Secrets as they are now.
func (s *Sqoop) internal() *sqoopjob.Job {
	s.built.Text, s.built.Secrets = s.Text, s.Secrets
	return s.built
}
