package draft

import (
	"errors"
	"os"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/safefile"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Stored returns the content of the file when it was opened or saved, with its secrets.
func (d *Draft) Stored() []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.stored
}

// IsSaved reports whether the draft's file had this text when it was opened or saved.
func (d *Draft) IsSaved(t *jobtext.Text) bool {
	text, found := d.reveal(t)
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.file != "" && len(found) == 0 && safefile.PlainLines(string(d.stored)) == string(text)
}

// Save writes a text with its secrets to a file in a folder, all at once. It refuses the draft's own file if that has
// changed on disk, and any other file that exists, with an error that is an fs.ErrExist. The file keeps its
// mode. The text may have mistakes.
func (d *Draft) Save(folder *os.Root, file string, t *jobtext.Text) error {
	text, err := d.Reveal(t)
	if err != nil {
		return err
	}
	safefile.Saving.Lock()
	defer safefile.Saving.Unlock()
	d.mu.Lock()
	old, isOwn := d.stored, file == d.file
	d.mu.Unlock()
	hasSecrets := len(d.survey(text).Secrets) > 0
	text = safefile.WithLinesOf(old, text)
	if isOwn {
		err = safefile.Replace(folder, file, old, text)
	} else {
		err = safefile.Create(folder, file, text, hasSecrets)
	}
	if _, isRefusal := errors.AsType[*apierror.Error](err); isRefusal {
		return err
	} else if err != nil {
		return apierror.From(errcode.New(errcode.Usage, "save "+file, err), nil)
	}
	d.mu.Lock()
	d.file, d.stored, d.unsaved = file, text, nil
	d.mu.Unlock()
	d.trust(t)
	return nil
}
