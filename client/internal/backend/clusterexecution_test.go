package backend

import (
	"context"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// deadApplication has ended without storing a result.
type deadApplication struct {
	ClusterRun
	folder checkpoint.Folder
}

func (a deadApplication) Describe() Description {
	return Description{Run: "r", Folder: a.folder, Application: "application_1_0001"}
}

func (deadApplication) FinalResult(context.Context) (*job.Result, bool, error) {
	return KilledEarly("r", "j", "killed"), false, nil
}

func TestClientStoresTheEndUnlessTheRunWasContinued(t *testing.T) {
	s := NewSession(&Config{Site: &siteconf.Site{}})
	defer s.Close()
	for newest, isStored := range map[string]bool{"application_1_0001": true, "": true, "application_1_0002": false} {
		folder := checkpoint.Folder{FS: local.FS{}, Dir: t.TempDir()}
		if err := NoteSubmission(t.Context(), folder, func(s *checkpoint.Submission) { s.Application = newest }); err != nil {
			t.Fatal(err)
		}
		result, err := connectedRun{ClusterRun: deadApplication{folder: folder}, session: s}.complete(t.Context())
		if err != nil || result.State != job.StateKilled {
			t.Fatalf("newest %q: %+v, %v", newest, result, err)
		}
		if _, err := folder.Result(t.Context()); (err == nil) != isStored {
			t.Errorf("newest %q: want stored %t, got error %v", newest, isStored, err)
		}
	}
}
