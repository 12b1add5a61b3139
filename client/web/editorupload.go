package web

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"unicode"
	"unicode/utf8"
)

const (
	// uploadsFolder is in the job folder. It is hidden, so that no upload is taken for a job.
	uploadsFolder = ".uploads"
	// maxUploads limits the size of all uploads. That of one is limited like any body.
	maxUploads = 1 << 30
	// uploadIDLength is the number of hexadecimal digits that name the folder of one job's uploads.
	uploadIDLength = 12
)

// isUploadID reports whether id names the upload folder of a draft. It is false for a saved job; see uploadcopy.go.
func isUploadID(id string) bool {
	return strings.Contains(id, "-") && uploadsOf("/"+uploadsFolder+"/"+id) == id
}

// uploadID names the folder that takes the uploads of the draft.
func (e *editor) uploadID() string {
	read := uploadsOf(e.text.String())
	if isUploadID(read) {
		return read
	}
	sum := sha256.Sum256([]byte(e.id))
	own := hex.EncodeToString(sum[:])[:uploadIDLength]
	return cmp.Or(read, own) + "-" + own
}

// uploadedFiles returns the names of the uploads that the draft reads.
func (e *editor) uploadedFiles() []string {
	if id := uploadsOf(e.text.String()); id != "" {
		return e.uploadsIn(id)
	}
	return nil
}

// unloadPrefix before the name of an upload is the action that removes it.
const unloadPrefix = "unload:"

// removeUpload takes a file from the draft. A saved job keeps it until the draft is saved.
func (e *editor) removeUpload(name string) error {
	if !slices.Contains(e.uploadedFiles(), name) {
		return e.refusal(http.StatusBadRequest, "editor.unchanged", "")
	}
	turn := stateOf[uploading](e.Server)
	turn.Lock()
	defer turn.Unlock()
	text, id := e.text.String(), e.uploadID()
	if err := e.beginUploads(id); err != nil {
		return err
	}
	e.text = e.draft.Read(withUploads(text, uploadsOf(text), id))
	stateOf[recent[*knownSource]](e.Server).forget()
	return e.jobs.Remove(filepath.Join(uploadsFolder, id, name))
}

// isUploadName refuses paths, patterns, and the names that a reader passes over.
func isUploadName(name string) bool {
	return name != "" && len(name) <= 200 && utf8.ValidString(name) && name[0] != '.' && name[0] != '_' &&
		!strings.ContainsAny(name, `/\*?{}$,`) && !strings.ContainsFunc(name, unicode.IsControl)
}

// uploading lets one upload at a time count and write.
type uploading struct{ sync.Mutex }

// upload stores the body as a file, all at once. It replaces an upload of that name in the folder of the draft.
func (c *call) upload() error {
	id, name := c.r.PathValue("id"), c.r.URL.Query().Get("name")
	if !isUploadID(id) || !isUploadName(name) {
		return c.refusal(http.StatusBadRequest, "upload.badName", "upload.badNameHint", name)
	}
	content, err := io.ReadAll(c.r.Body)
	if err != nil {
		return err
	} else if len(content) == 0 {
		return c.refusal(http.StatusBadRequest, "upload.empty", "", name)
	}
	turn := stateOf[uploading](c.Server)
	turn.Lock()
	defer turn.Unlock()
	if c.uploadedBytes()+int64(len(content)) > maxUploads {
		return c.refusal(http.StatusRequestEntityTooLarge, "upload.full", "", filepath.Join(c.jobs.Name(), uploadsFolder))
	}
	if err := c.writeUpload(id, name, content); err != nil {
		return c.refusal(http.StatusBadRequest, "upload.failed", "", name, err.Error())
	}
	stateOf[recent[*knownSource]](c.Server).forget() // the list of tables has changed
	return nil
}

func (c *call) writeUpload(id, name string, content []byte) error {
	if err := c.beginUploads(id); err != nil {
		return err
	}
	folder := filepath.Join(uploadsFolder, id)
	temporary := filepath.Join(folder, "."+rand.Text())
	defer c.jobs.Remove(temporary)
	if err := c.jobs.WriteFile(temporary, content, 0o600); err != nil {
		return err
	}
	return c.jobs.Rename(temporary, filepath.Join(folder, name))
}

func (c *call) uploadedBytes() (sum int64) {
	files, _ := fs.Glob(c.jobs.FS(), uploadsFolder+"/*/*") // the pattern is valid
	for _, file := range files {
		if info, err := c.jobs.Lstat(file); err == nil {
			sum += info.Size() / int64(max(info.Sys().(*syscall.Stat_t).Nlink, 1)) // folders share their files
		}
	}
	return sum
}
