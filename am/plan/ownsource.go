package plan

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseOwnTable refuses a job that writes into the table that it reads. An overwrite would remove the source, and the next run
// would read the output of this one.
func refuseOwnTable(ctx context.Context, o Options, made *Result, writer plugins.Writer) (err error) {
	plan := made.Plan
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	target := plugins.TargetInfoOf(writer)
	written, tie, err := sharedTable(ctx, o.Spec, reader, writer)
	if err != nil {
		return fmt.Errorf("compare source and target: %w", err)
	}
	if tie != sqlconn.Independent {
		text, hint := fmt.Sprintf("the job reads table %s, which is where it writes", written), "write to another table"
		if tie == sqlconn.Replicated {
			text = fmt.Sprintf("the job reads a replica of table %s, which is where it writes", written)
			hint += "; to restore this one from the replica, pause the replication first"
		} else if len(written.Schemas) > 0 {
			hint += "; if these are tables of two schemas, name both schemas"
		}
		if o.Spec.IsStrict() || disturbsOwnSource(target) {
			return ownSourceError(hint, text)
		}
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonConfig, Key: "table",
			Text: text + ": it may read its own rows again"})
	}
	return nil
}

// refuseOwnFiles does the same for files and keyed stores, which only the splits identify.
func refuseOwnFiles(ctx context.Context, o Options, plan *job.Plan) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	return refuseSharedLocation(ctx, plugins.SourceInfoOf(reader), plugins.TargetInfoOf(writer), plan.Splits)
}

func ownSourceError(hint, text string) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonOwnSource, Op: "compare source and target", Hint: hint, Err: errors.New(text)}
}

// sharedTable finds a written table whose changes reach the source.
func sharedTable(ctx context.Context, spec *job.Spec, reader plugins.Reader, writer plugins.Writer) (plugins.Resource, sqlconn.Tie, error) {
	if spec.Reader.Plugin != spec.Writer.Plugin {
		return plugins.Resource{}, sqlconn.Independent, nil
	}
	var tables sqlconn.TableComparer
	for _, written := range plugins.ResourcesOf(writer) {
		for _, read := range plugins.ResourcesOf(reader) {
			if read.IsPart && written.IsPart {
				continue
			}
			if tables.Same(ctx, read, written) {
				return written, sqlconn.SameTable, nil
			}
			if tie, err := sqlconn.AskTie(ctx, read, written); tie != sqlconn.Independent || err != nil {
				return written, tie, err
			}
		}
	}
	return plugins.Resource{}, sqlconn.Independent, nil
}

// disturbsOwnSource is false for a writer that changes nothing before its commit, and for one that only changes rows by their key.
func disturbsOwnSource(target plugins.TargetInfo) bool {
	if !target.WritesAtOnce {
		return target.Removal.Statements != ""
	}
	if target.Guarantee == nil || target.Removal.Extent != "" {
		return true
	}
	level, _ := target.Guarantee()
	return level != plugins.EffectivelyOnce
}

// refuseSharedLocation refuses a job that reads files in the folder of its writer, or a store that its writer deletes.
func refuseSharedLocation(ctx context.Context, source plugins.SourceInfo, target plugins.TargetInfo, splits []plugins.Split) error {
	hasFiles, locate := source.ReadsFile != nil, target.DeletedStore
	if hasFiles {
		locate = target.Folder
	}
	if locate == nil || source.Locations == nil {
		return nil
	}
	written, err := locate(ctx)
	if err != nil || written == "" {
		return err
	}
	refuseFile := func(name string) error {
		return ownSourceError("write into another folder", "the job reads "+name+", which is where it writes")
	}
	if hasFiles {
		if isRead, err := source.ReadsFile(written + "part-0"); err != nil {
			return fmt.Errorf("compare source and target: %w", err)
		} else if isRead {
			return refuseFile(written)
		}
	}
	folder := newWrittenFolder(written)
	for _, s := range splits {
		locations, err := source.Locations(s)
		if err != nil {
			return fmt.Errorf("compare source and target: %w", err)
		}
		for _, read := range locations {
			if hasFiles && folder.has(read) {
				return refuseFile(read)
			} else if read == written {
				return ownSourceError("write to another target", "the job would delete its own source ("+s.Label+") before reading it")
			}
		}
	}
	return nil
}
