package web

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// No upload changes the folder of a saved job, because that job may run, and a copy of its file reads the same folder. A draft
// gets a folder of its own, whose id joins the ids of the job's folder and of the draft with a hyphen. It begins with links to
// the job's files. Saving gives its files to the job.

var uploadsInText = lazyregexp.New(`/\.uploads/([0-9a-f]{12}(-[0-9a-f]{12})?)\b`)

// uploadsOf returns the id of the folder of uploads that a job reads; "" if there is none.
func uploadsOf(text string) string {
	if found := uploadsInText().FindStringSubmatch(text); found != nil {
		return found[1]
	}
	return ""
}

func withUploads(text, from, to string) string {
	return strings.ReplaceAll(text, "/"+uploadsFolder+"/"+from, "/"+uploadsFolder+"/"+to)
}

// uploadsIn returns the names of the files in a folder of uploads.
func (s *Server) uploadsIn(id string) (names []string) {
	entries, _ := fs.ReadDir(s.jobs.FS(), filepath.Join(uploadsFolder, id)) // a missing folder has none
	for _, entry := range entries {
		if isUploadName(entry.Name()) && entry.Type().IsRegular() {
			names = append(names, entry.Name())
		}
	}
	return names
}

// beginUploads creates the folder of a draft, unless it exists.
func (s *Server) beginUploads(id string) error {
	if _, err := s.jobs.Lstat(filepath.Join(uploadsFolder, id)); err == nil {
		return nil
	}
	ofJob, _, _ := strings.Cut(id, "-")
	return s.mirrorUploads(ofJob, id)
}

// mirrorUploads gives a folder exactly the files of another one. No file is ever changed in its place, so links will do.
func (s *Server) mirrorUploads(from, to string) error {
	names, folder := s.uploadsIn(from), filepath.Join(uploadsFolder, to)
	err := s.jobs.MkdirAll(folder, 0o700)
	for i := 0; i < len(names) && err == nil; i++ {
		temporary := filepath.Join(folder, "."+rand.Text())
		if err = s.jobs.Link(filepath.Join(uploadsFolder, from, names[i]), temporary); err == nil {
			err = s.jobs.Rename(temporary, filepath.Join(folder, names[i]))
			_ = s.jobs.Remove(temporary) // it is only left if both names were one file
		}
	}
	for _, name := range s.uploadsIn(to) {
		if err == nil && !slices.Contains(names, name) {
			err = s.jobs.Remove(filepath.Join(folder, name))
		}
	}
	return err
}

// saveWithUploads calls save, after it has changed a text so that it reads uploads of its own.
func (c *call) saveWithUploads(d *draft.Draft, file string, text *jobtext.Text, save func() error) error {
	read := uploadsOf(text.String())
	ofJob, _, isOfDraft := strings.Cut(read, "-")
	if _, err := c.jobs.Lstat(filepath.Join(uploadsFolder, read)); read == "" || err != nil || !isOfDraft && d.File() == file {
		return save()
	}
	turn := stateOf[uploading](c.Server)
	turn.Lock()
	defer turn.Unlock()
	isShared, err := c.isReadByOtherJob(ofJob, file)
	if err != nil {
		return err
	}
	if !isShared && !isOfDraft {
		return save()
	}
	own, isNew := ofJob, isShared || d.File() != file || uploadsOf(string(d.Stored())) != ofJob
	if isNew {
		own = newUploadID()
		err = c.mirrorUploads(read, own)
	}
	before := *text
	*text = *d.Read(withUploads(text.String(), read, own))
	if err == nil {
		err = save()
	}
	if isWritten := isNew && uploadsOf(string(d.Stored())) == own; err != nil && !isWritten {
		*text = before
		if isNew {
			err = errors.Join(err, c.jobs.RemoveAll(filepath.Join(uploadsFolder, own)))
		}
		return err
	}
	if !isNew {
		err = c.mirrorUploads(read, own)
	}
	if isOfDraft && err == nil {
		err = c.jobs.RemoveAll(filepath.Join(uploadsFolder, read))
	}
	stateOf[recent[*knownSource]](c.Server).forget()
	return err
}

func newUploadID() string {
	id := make([]byte, uploadIDLength/2)
	rand.Read(id)
	return hex.EncodeToString(id)
}

// isReadByOtherJob reports whether any job file but one names a folder of uploads.
func (c *call) isReadByOtherJob(id, except string) (isRead bool, _ error) {
	err := team.WalkJobFiles(c.ctx, c.jobs.FS(), func(name string) {
		if info, err := c.jobs.Stat(name); isRead || name == except || err != nil || !info.Mode().IsRegular() || info.Size() > maxBody {
			return
		}
		text, _ := c.jobs.ReadFile(name) // a file that cannot be read does not run
		isRead = strings.Contains(string(text), "/"+uploadsFolder+"/"+id)
	})
	return isRead, err
}
