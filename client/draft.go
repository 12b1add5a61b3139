package client

import (
	"os"

	"github.com/weft-hadoop/weft/client/internal/draft"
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
	return &Draft{d}, &JobText{*text}
}

// OpenDraft returns the draft of a file with this content, and the text to show. The content may have mistakes.
func (c *Client) OpenDraft(file string, content []byte) (*Draft, *JobText, error) {
	d, text, err := draft.Open(c.env, file, content)
	if err != nil {
		return nil, nil, asError(err)
	}
	return &Draft{d}, &JobText{*text}, nil
}

// Read takes a text from the person who edits. It hides the secrets that are new in it.
func (d *Draft) Read(text string) *JobText { return &JobText{*d.draft.Read(text)} }

// SetLocation points the "reader" or the "writer" to a URL or a named connection, as CopyOptions has them. The old login
// is removed. If the plugin stays the same, so do its other settings. Otherwise a new target must be empty.
// password may be empty. After an error the text may be partly changed.
func (d *Draft) SetLocation(t *JobText, side, where, password string) error {
	return asError(d.draft.SetLocation(&t.text, side, where, password))
}

// SetSecret sets a secret for the server that the text names now. A reference or a variable is written as it is. Any
// other value goes into a new file in the folder secrets of Options.StateDir, which only the user can read. The file
// of a password that is replaced before Save is removed.
func (d *Draft) SetSecret(t *JobText, path JobPath, value string) error {
	return asError(d.draft.SetSecret(&t.text, path, value))
}

// Findings returns the mistakes, warnings and notes of a text. name is that of its file. It connects to nothing.
func (d *Draft) Findings(name string, t *JobText) []Diagnostic {
	return d.draft.Findings(name, &t.text)
}

// Load is [Client.Load] for a text with hidden secrets.
func (d *Draft) Load(name string, t *JobText) (*Job, error) {
	return jobOf(d.draft.Load(name, &t.text))
}

// Reveal returns a text with its secrets. Never show the result.
func (d *Draft) Reveal(t *JobText) ([]byte, error) { return withError(d.draft.Reveal(&t.text)) }

// Save writes a text with its secrets to a file in a folder, all at once. It refuses the draft's own file if that has
// changed on disk, and any other file that exists, with an error that is an fs.ErrExist. The file keeps its
// mode. The text may have mistakes.
func (d *Draft) Save(folder *os.Root, file string, t *JobText) error {
	return asError(d.draft.Save(folder, file, &t.text))
}
