package paimon

import (
	"context"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A streaming job of Paimon reads the sequence numbers and the hash index of a bucket once, and keeps them in memory. It does
// so for the buckets of its last commit however long it is idle, and it never notices the rows of another writer. Its later
// update of a key could lose against weft's older row, or go into a second dynamic bucket. So weft does not write a partition
// that such a job may have open.

// streamingProperty is the property in which each snapshot of weft repeats the streaming jobs. So the search for them ends at
// weft's last snapshot, and they stay known when their own snapshots expire.
const streamingProperty = "weft.streaming"

// streamingJob describes the last rows that a streaming job has committed.
type streamingJob struct {
	Time       int64    `json:"timeMillis"`
	Partitions [][]byte `json:"partitions"`
}

// streamingJobs returns the jobs that may have buckets open, by their commit users. A streaming job numbers its commits. A
// batch job, and a stream at its end, commit with the largest number.
func (v *view) streamingJobs(ctx context.Context) (jobs map[string]streamingJob, err error) {
	jobs = map[string]streamingJob{}
	if !v.hasKey() {
		return jobs, nil
	}
	isSeen := map[string]bool{}
	s := v.snapshot
	for s.ID != 0 && !strings.HasPrefix(s.User, markPrefix) {
		if s.Identifier == math.MaxInt64 {
			isSeen[s.User] = true
		} else if !isSeen[s.User] && s.Kind == kindAppend && s.DeltaRows > 0 {
			isSeen[s.User] = true
			if jobs[s.User], err = v.streamingJobOf(ctx, s); err != nil {
				return nil, err
			}
		}
		if s, err = v.readSnapshot(ctx, v.snapshotFile(s.ID-1)); err != nil {
			return nil, err
		}
	}
	var earlier map[string]streamingJob
	if text := s.Properties[streamingProperty]; text != "" && json.Unmarshal([]byte(text), &earlier) != nil {
		return nil, fault.Fatal("", "", "the property %s of %s is damaged", streamingProperty, v.snapshotFile(s.ID))
	}
	maps.DeleteFunc(earlier, func(user string, _ streamingJob) bool { return isSeen[user] })
	maps.Copy(jobs, earlier)
	return jobs, nil
}

func (v *view) streamingJobOf(ctx context.Context, s snapshot) (streamingJob, error) {
	delta, err := v.deltaOf(ctx, s)
	job := streamingJob{Time: s.Time}
	for _, partition := range slices.Sorted(maps.Keys(partitionsOf(delta))) {
		job.Partitions = append(job.Partitions, []byte(partition))
	}
	return job, err
}

func partitionsOf(files []entry) map[string]bool {
	partitions := map[string]bool{}
	for _, e := range files {
		partitions[string(e.Partition)] = true
	}
	return partitions
}

// checkStreamingJobs refuses new files in a partition that a streaming job may have open.
// It knows jobs only by their commits. So a stopped job looks like an idle one, and a job without a commit is not seen.
func (w *writer) checkStreamingJobs(ctx context.Context, v *view, added []entry) error {
	if w.config.OnlyWriter {
		return nil
	}
	jobs, err := v.streamingJobs(ctx)
	isWritten := partitionsOf(added)
	for _, user := range slices.Sorted(maps.Keys(jobs)) {
		if job := jobs[user]; slices.ContainsFunc(job.Partitions, func(p []byte) bool { return isWritten[string(p)] }) {
			return fault.Fatal(plugins.ReasonChanged,
				remedy.Hint("stop that job, and %s with %s. You can start the job again after that run",
					remedy.NewRun, remedy.Writer("onlyWriter", "true")),
				"a streaming job of Paimon (commit user %.50q) wrote to the same partition of %s at %s. If it still runs, it does not see "+
					"weft's rows, and its later changes of their keys can be lost",
				user, w.subject(), time.UnixMilli(job.Time).UTC().Format(time.RFC3339))
		}
	}
	return err
}

// propertiesFor returns the properties of a new snapshot. It forgets the streaming jobs of the partitions that get rows,
// because the user has said that they are stopped.
func (v *view) propertiesFor(ctx context.Context, c snapshotChange) (map[string]string, error) {
	jobs, err := v.streamingJobs(ctx)
	if err != nil {
		return nil, err
	}
	if c.kind != kindCompact {
		isWritten := partitionsOf(c.added)
		for user, job := range jobs {
			job.Partitions = slices.DeleteFunc(job.Partitions, func(p []byte) bool { return isWritten[string(p)] })
			jobs[user] = job
		}
		maps.DeleteFunc(jobs, func(_ string, job streamingJob) bool { return len(job.Partitions) == 0 })
	}
	if len(jobs) == 0 {
		return c.properties, nil
	}
	properties := map[string]string{streamingProperty: string(jsonOf(jobs))}
	maps.Copy(properties, c.properties)
	return properties, nil
}
