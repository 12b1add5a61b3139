package web

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// jobOfRun returns the job file of a run, or nil if that is not certain. canRepeat says that starting the file does what
// the run did, apart from later edits.
func (s *Server) jobOfRun(spec *job.Spec) (file *listedFile, canRepeat bool) {
	run := *identityOf(spec)
	isOwner := func(f listedFile) bool { return f.Summary != nil && f.identity.Has(run) }
	var found listedFile
	if name, isInside := strings.CutPrefix(run.File, s.jobs.Name()+"/"); isInside { // the list of files may be older than the run
		found = s.listFile(name, listedFile{})
	}
	if !isOwner(found) {
		owners := slices.DeleteFunc(slices.Clone(s.jobFiles().items), func(f listedFile) bool { return !isOwner(f) })
		if len(owners) != 1 {
			return nil, false
		}
		if found = s.listFile(owners[0].File, owners[0]); !isOwner(found) {
			return nil, false
		}
	}
	return &found, found.CanStart() && !strings.Contains(spec.Arguments, " -p ") && spec.Range == nil
}
