package identity

import (
	"cmp"
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Record is stored for a job file that weft has created or renamed: in the folder of its team, or else in the state folder.
type Record struct {
	// ID identifies the job across renames. FirstFile is the path that the job had before it got an ID, if any.
	ID        string `json:"id"`
	FirstFile string `json:"first_file,omitempty"`
}

const recordsFolder = "identities"

func newRecord() Record { return Record{ID: strings.ToLower(rand.Text()[:16])} }

func pathInTeam(f team.Folder, file string) string {
	return f.Path(recordsFolder, team.NameFor(file)+".json")
}

func pathInState(stateDir, file string) string {
	return filepath.Join(stateDir, recordsFolder, team.NameFor(file)+".json")
}

// OriginOf returns the origin of the job in a file. It is empty for a pipe, and for a file that does not exist.
func OriginOf(stateDir, file string) job.Origin {
	path, err := filepath.Abs(file)
	if err != nil || isDescriptor(path) {
		return job.Origin{}
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return job.Origin{}
	}
	folder, name, hasTeam := team.FolderOf(path)
	place := pathInState(stateDir, path)
	if hasTeam {
		place = pathInTeam(folder, name)
	}
	r, _ := team.Read[Record](place) // without it the file is the identity, and no row depends on that
	if r.ID == "" {
		r.FirstFile = path
	}
	return job.Origin{File: path, TeamFile: name, JobID: r.ID, FirstFile: r.FirstFile}
}

// Begin gives a new identity to a file that was just created. It leaves a file of a team to its server, which calls Renew.
func Begin(stateDir, file string) error {
	path, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	if _, _, hasTeam := team.FolderOf(path); hasTeam || isGone(stateDir) { // an earlier job of that file has left no run here
		return nil
	}
	return team.Write(pathInState(stateDir, path), newRecord())
}

// Renew gives a new identity to a file of a team, and returns its ID.
func Renew(f team.Folder, file string) (string, error) {
	r := newRecord()
	return r.ID, team.Write(pathInTeam(f, file), r)
}

// RecordOf returns the record with which a job of a team keeps its identity under another file name.
func RecordOf(f team.Folder, file string) (Record, error) {
	r, err := team.Read[Record](pathInTeam(f, file))
	return cmp.Or(r, Record{ID: file, FirstFile: filepath.Join(f.Jobs, file)}), err
}

// Move gives the record of a renamed job to its new file name, and leaves the old name to a new job. It may be repeated.
func Move(f team.Folder, r Record, from, to string) error {
	if err := team.Write(pathInTeam(f, to), r); err != nil {
		return err
	}
	_, err := Renew(f, from)
	return err
}

// isRenamed reports whether the job of a run has left its file name to another job.
func isRenamed(run Identity) bool {
	r, err := RecordOf(team.Folder{Jobs: run.teamFolder()}, run.TeamFile)
	return err != nil || r.FirstFile == "" && r.ID != run.Key()
}
