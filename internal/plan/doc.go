// Package plan makes the job.Plan of a job.Spec: the columns of source and target, the
// end of an incremental run, and the splits. A plan never changes. The first
// ApplicationMaster of a run makes it, and `weft plan` shows it without running the
// job.
//
// steps.go has its steps:
//
//	planSource    the reader describes its columns and keys
//	planWriting   the writer maps them to the target; a sync chooses which rows it reads
//	planReading   the reader finds the end of an increment, and splits its source
//	checkRows     refuses a run that would read its own files, reveal a hidden column, or merge different rows
//	reviseSplits  adds the rows that are read back from the target, and takes faster ways to read
//
// It queries both systems and changes nothing in them. It returns findings; a finding
// with severity Fail means that the job cannot run.
//
//	made, err := plan.Make(ctx, plan.Options{Spec: spec, Run: id, Registry: registry})
package plan
