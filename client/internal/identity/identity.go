// Package identity says to which job a run belongs. Names are easily equal, so a saved job is known by its file. A record
// carries that identity through a rename, and ends it when a new job takes the file name.
//
// Positions, ledgers and replication slots do not depend on it. They belong to a name together with a source and a target.
// So a lost record, a copy or another checkout never reloads or skips a row.
package identity

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Identity describes a job, or the job of a stored run. It is comparable.
type Identity struct {
	job.Origin
	Name string
	// Route stands for the source and the target; see route.Between. It is empty for a job file that does not load.
	Route string
	// RelativeFile is set if File is unknown, and a command has named that file without its whole path. It is the
	// end of that path, from a slash on.
	RelativeFile string

	hasDefaultName bool
}

// Of returns the identity of a loaded or a stored job.
func Of(spec *job.Spec) Identity {
	i := Identity{Origin: spec.Origin, Name: spec.Name, Route: route.Between(spec), hasDefaultName: spec.Route != ""}
	if i.File != "" {
		return i
	}
	argument, _, _ := strings.Cut(spec.Arguments, " -p ")
	switch file := strings.Trim(argument, "'"); {
	case file == "", strings.HasPrefix(file, "<("), isDescriptor(file):
	case filepath.IsAbs(file):
		i.File = filepath.Clean(file)
	default:
		i.RelativeFile = filepath.Clean("/" + file)
	}
	return i
}

// IsRunOf reports whether the stored job of a run is a loaded one, perhaps before an edit or a rename.
func IsRunOf(stored, spec *job.Spec) bool { return Of(spec).Has(Of(stored)) }

// SharesState is Identity.SharesState for two jobs.
func SharesState(stored, spec *job.Spec) bool { return Of(spec).SharesState(Of(stored)) }

// SharesState reports whether two jobs have the same name, source and target. They then have one position and one
// replication slot, also if one is a copy of the other. An unknown route is no evidence of that.
func (i Identity) SharesState(other Identity) bool {
	return i.Name == other.Name && i.Route == other.Route && i.Route != ""
}

// Key is the same in all runs of a saved job. It is empty for a command.
func (i Identity) Key() string { return cmp.Or(i.JobID, i.TeamFile, i.File) }

// Has reports whether a run belongs to the job. It may look at the disk.
func (i Identity) Has(run Identity) bool {
	if run.File == "" && run.TeamFile != "" && i.TeamFile != "" {
		run.File = i.teamFolder() + run.TeamFile
	}
	switch {
	case i.Key() == "" && run.Key() == "": // the name that a user gives to commands joins them
		return i.SharesState(run) || i.Name == run.Name && !run.hasDefaultName
	case i.Key() == "":
		return i.SharesState(run)
	case i.Key() == run.Key():
		return !i.isOfOtherTeam(run)
	case run.Key() == "":
		return i.hasRunWithoutFile(run)
	case run.File == i.FirstFile && run.File != "": // the folder had no team then, or the record is lost
		return run.TeamFile == "" || i.JobID == ""
	case !i.SharesState(run):
		return false
	}
	return i.isOtherPathOf(run.File) || !i.isNew() && run.hasLostItsFile()
}

// isNew reports whether weft has created the job's file. No earlier file is then the same job.
func (i Identity) isNew() bool { return i.JobID != "" && i.FirstFile == "" }

func (i Identity) teamFolder() string { return strings.TrimSuffix(i.File, i.TeamFile) }

// isOfOtherTeam tells the files of one name in two job folders apart. A folder that has moved is the same one.
func (i Identity) isOfOtherTeam(run Identity) bool {
	if i.TeamFile == "" || run.TeamFile == "" || i.teamFolder() == run.teamFolder() {
		return false
	}
	return !isGone(run.teamFolder()) && !isSameFile(i.teamFolder(), run.teamFolder())
}

// hasRunWithoutFile is Has for the run of a command, and for one with only a relative path.
func (i Identity) hasRunWithoutFile(run Identity) bool {
	if run.RelativeFile == "" {
		return i.SharesState(run)
	}
	hasFolder := filepath.Dir(run.RelativeFile) != "/"
	return strings.HasSuffix(i.FirstFile, run.RelativeFile) && i.Name == run.Name && (hasFolder || i.SharesState(run))
}

func (i Identity) isOtherPathOf(file string) bool { return file != i.File && isSameFile(file, i.File) }

// hasLostItsFile reports whether the file of a run has moved without weft, as with mv, or is on another machine.
func (i Identity) hasLostItsFile() bool {
	return i.File != "" && isGone(i.File) && (i.TeamFile == "" || !isRenamed(i))
}

// isDescriptor reports whether a path names an open file of a process, such as a pipe.
func isDescriptor(path string) bool {
	return path == "/dev/stdin" || strings.HasPrefix(path, "/dev/fd/") || strings.HasPrefix(path, "/proc/")
}

func isGone(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func isSameFile(a, b string) bool {
	first, err1 := os.Stat(a)
	second, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(first, second)
}
