package client

import (
	"os"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
)

// Draft is a job file that somebody edits who must not see its secrets. They get a JobText with a mark such as
// ***hidden-1*** for each secret in clear text, and with plain line ends. The Draft keeps the rest. It puts a secret
// back only in its old place, and only while its reader or writer names the same server. That also holds for the
// references that the file had. A Draft is safe for concurrent use.
type Draft struct {
	draft *draft.Draft
}

// NewDraft returns a job that lacks its source and its target. As with BuildCopy, it takes all tables and refuses a
// target that has rows.
func (c *Client) NewDraft() (*Draft, *JobText) {
	d, text := draft.New(c.env)
	return &Draft{d}, publicJobText(text)
}

// OpenDraft returns the draft of a file with this content, and the text to show. The content may have mistakes.
func (c *Client) OpenDraft(file string, content []byte) (*Draft, *JobText, error) {
	d, text, err := draft.Open(c.env, file, content)
	if err != nil {
		return nil, nil, exported(err)
	}
	return &Draft{d}, publicJobText(text), nil
}

// Read takes a text from the person who edits. It hides the secrets that are new in it.
func (d *Draft) Read(text string) *JobText { return publicJobText(d.draft.Read(text)) }

// Reveal returns a text with its secrets. Never show the result.
func (d *Draft) Reveal(t *JobText) ([]byte, error) {
	result, err := d.draft.Reveal(&t.text)
	return result, exported(err)
}

// File returns the name under which the draft was opened or saved. It is empty for a new job.
func (d *Draft) File() string { return d.draft.File() }

// Findings returns the mistakes, warnings and notes of a text. name is that of its file. It connects to nothing.
func (d *Draft) Findings(name string, t *JobText) []Diagnostic {
	return d.draft.Findings(name, &t.text)
}

// Load is Client.Load for a text with hidden secrets.
func (d *Draft) Load(name string, t *JobText) (*Job, error) {
	result, err := d.draft.Load(name, &t.text)
	return publicJob(result), exported(err)
}

// Variable is one that a job uses. The Value of a secret one is always empty.
type Variable struct {
	Name, Value     string
	IsSet, IsSecret bool
}

// Variables lists the variables of a text, and their values.
func (d *Draft) Variables(t *JobText) []Variable {
	return convertAll(d.draft.Variables(&t.text), publicVariable)
}

// SetParam gives a variable a value. An empty one removes it.
func (d *Draft) SetParam(name, value string) { d.draft.SetParam(name, value) }

// Params returns the values of the variables that a text uses, also the secret ones.
func (d *Draft) Params(t *JobText) map[string]string { return d.draft.Params(&t.text) }

// Outline is Client.LoadOutline for a text with hidden secrets.
func (d *Draft) Outline(name string, t *JobText) (*Outline, error) {
	result, err := d.draft.Outline(name, &t.text)
	return publicOutline(result), exported(err)
}

// Stored returns the content of the file when it was opened or saved, with its secrets.
func (d *Draft) Stored() []byte { return d.draft.Stored() }

// IsSaved reports whether the draft's file had this text when it was opened or saved.
func (d *Draft) IsSaved(t *JobText) bool { return d.draft.IsSaved(&t.text) }

// Save writes a text with its secrets to a file in a folder, all at once. It refuses the draft's own file if that has
// changed on disk, and any other file that exists, with an error that is an fs.ErrExist. The file keeps its
// mode. The text may have mistakes.
func (d *Draft) Save(folder *os.Root, file string, t *JobText) error {
	return exported(d.draft.Save(folder, file, &t.text))
}

// Commands are the ways to run a job file without the editor. They have no secrets.
type Commands struct {
	// Run and Submit are command lines for a POSIX shell.
	Run, Submit string
	// Airflow is a task in Python, and Oozie an action of a workflow.
	Airflow, Oozie string
}

// Commands returns the ways to run a text once it is saved at a path. The value of a secret variable becomes "...".
func (d *Draft) Commands(path string, t *JobText) Commands {
	return Commands(d.draft.Commands(path, &t.text))
}

// SetSecret sets a secret for the server that the text names now. A reference or a variable is written as it is. Any
// other value goes into a new file in the folder secrets of Options.StateDir, which only the user can read. The file
// of a password that is replaced before Save is removed.
func (d *Draft) SetSecret(t *JobText, path JobPath, value string) error {
	return exported(d.draft.SetSecret(&t.text, jobtext.Path(path), value))
}

// ForgetPasswords removes the secrets of a reader or a writer if a change has given it another server. That does not
// protect a job that takes its host from a variable: each value of the variable gets the password.
func (d *Draft) ForgetPasswords(before, after *JobText) (removed bool, err error) {
	removed, err = d.draft.ForgetPasswords(&before.text, &after.text)
	return removed, exported(err)
}

func publicVariable(v draft.Variable) Variable { return Variable(v) }
