package start

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// A cluster that does not answer may still run a follower. So the state folder has a mark for each follower that was
// submitted from it. The mark stays until the cluster has told a later follower of the job that the run has ended.

// clusterMark says that a follower was submitted to a cluster.
type clusterMark struct {
	Run     string            `json:"run_id"`
	Backend operation.Backend `json:"backend"`
	Staging string            `json:"staging,omitempty"`
	// Spec is the job of the run, without its secrets.
	Spec *job.Spec `json:"job"`

	file string
}

func (s *starter) marksDir() string { return filepath.Join(s.op.Env.StateDir, "cluster-followers") }

// markClusterFollower leaves the mark of a follower that is about to be launched on a cluster.
func (s *starter) markClusterFollower() {
	if !s.at.Backend.IsCluster() || len(s.turns) == 0 { // only a follower takes turns
		return
	}
	s.removeMarks(s.at)
	text, err := json.Marshal(clusterMark{Run: s.Run, Backend: s.at.Backend, Staging: s.at.Staging, Spec: s.Spec.Masked()})
	if err == nil {
		err = os.MkdirAll(s.marksDir(), 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(s.marksDir(), job.ID(s.Run)+".json"), text, 0o600)
	}
	if err != nil { // the home folder of a scheduler may be closed to its jobs
		s.op.Log.Debug("local starts will not know of this run", "err", err)
	}
}

// marksOfJob returns the marks of the job's followers on one kind of cluster. A mark that cannot be read is no evidence.
func (s *starter) marksOfJob(on operation.Backend) (marks []clusterMark) {
	entries, _ := os.ReadDir(s.marksDir()) // most state folders have none
	for _, entry := range entries {
		mark := clusterMark{file: filepath.Join(s.marksDir(), entry.Name())}
		text, err := os.ReadFile(mark.file)
		if err == nil && json.Unmarshal(text, &mark) == nil && mark.Backend == on && mark.Spec != nil && s.isFollowerOfJob(mark.Spec) {
			marks = append(marks, mark)
		}
	}
	return marks
}

// removeMarks forgets the job's followers in a place that has just said that none is active. It does nothing unless the
// start has its turns, because another start may be between its mark and its launch.
func (s *starter) removeMarks(at operation.Place) {
	if len(s.turns) == 0 {
		return
	}
	for _, mark := range s.marksOfJob(at.Backend) {
		if mark.Staging == at.Staging {
			_ = os.Remove(mark.file) // a mark that stays only refuses a start, and the hint names it
		}
	}
}

// refuseUnseenFollower refuses a start that could not ask a cluster to which a follower of its job was submitted.
func (s *starter) refuseUnseenFollower(at operation.Place, failure error) error {
	for _, mark := range s.marksOfJob(at.Backend) {
		if s.repairs(mark.Spec) || s.Spec.IsCommand() && !s.Spec.Repeats() {
			continue
		}
		cause := fmt.Errorf("its run %s may still be active on the cluster, which weft could not ask: %v", mark.Run, failure)
		problem := errcode.New(errcode.Running, "job "+s.Spec.Name, job.Overlap.Mark(cause))
		hint := remedy.Hint("%s; start the job again when the cluster answers. If you know that the run has ended, delete %s first",
			remedy.NothingChanged, mark.file)
		problem.Hint, problem.Advice = hint.Fields()
		return problem
	}
	s.op.Log.Info("weft could not ask whether the job is active elsewhere", "on", at.Backend, "err", failure)
	return nil
}
