package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseOwnTable refuses a job that writes into the table that it reads. An overwrite would remove the source, and the next run
// would read the output of this one.
//
// It knows only what the two servers tell this account. So it does not see through functions, triggers, tables on other
// servers, logical replication, indirect replicas, other members of a cluster, or a view whose definition is hidden. Oracle,
// SQL Server and file servers are not recognized at a second address. Each table of a job is checked only against its own target.
func refuseOwnTable(ctx context.Context, o Options, made *Result, writer *abilities.Writer) (err error) {
	plan := made.Plan
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	target := plugins.TargetInfoOf(writer)
	written, tie, err := sharedTable(ctx, o.Spec, abilities.OfReader(reader), writer)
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
		return nil
	}
	if o.Spec.Reader.Plugin != o.Spec.Writer.Plugin {
		return nil
	}
	overlap, err := sqlconn.FindOverlap(ctx, reader, writer)
	if err != nil {
		return fmt.Errorf("compare source and target: %w", err)
	}
	return refuseOverlap(o, made, target, overlap)
}

// refuseOverlap does the same for a source that reaches the target through views, partitions or a query.
func refuseOverlap(o Options, made *Result, target plugins.TargetInfo, overlap sqlconn.Overlap) error {
	warn := func(text, hint string) {
		made.Findings = append(made.Findings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonConfig, Key: "table", Text: text, Hint: hint})
	}
	if overlap.Tie == sqlconn.Independent {
		if overlap.HiddenView != "" {
			warn("the account may not see the definition of view "+overlap.HiddenView+", so weft cannot tell whether source and target share rows",
				"grant SHOW VIEW in MySQL, or VIEW DEFINITION in SQL Server")
		}
		return nil
	}
	text := fmt.Sprintf("the job reads %s, and through a view, a partition or a query the rows of %s, which is where it writes", overlap.Name, target.Target.Name)
	hint := "write to another table"
	if overlap.Tie == sqlconn.Replicated {
		hint += "; to restore this one from the replica, pause the replication first"
	}
	if harmsOwnRows(o, target, overlap) && (o.Spec.IsStrict() || disturbsOwnSource(target)) {
		return ownSourceError(hint, text)
	}
	if overlap.Use > sqltext.Consulted {
		warn(text+": it may read its own rows again", "")
	} else if overlap.IsAggregated && target.Delivery.IsDirect() && !removesAll(o, target) && o.Spec.Setting.Consistency != plugins.ConsistencySnapshot {
		made.Plan.KeepsOrder = true // see readInOneSplit
	}
	return nil
}

// harmsOwnRows reports whether a run would double or lose rows of a target that it reads. A query may read its target on
// purpose: to find where it continues, or to compute new rows.
func harmsOwnRows(o Options, target plugins.TargetInfo, overlap sqlconn.Overlap) bool {
	switch {
	case overlap.Use == sqltext.Copied && !overlap.IsOwnQuery:
		return true
	case removesAll(o, target):
		emptiesFirst := target.Delivery.Empties == plugins.EmptiesInPrepare
		return emptiesFirst || !overlap.IsUnfiltered
	}
	return overlap.Use == sqltext.Copied && !target.Sync.IsOn && !onlyUpserts(target)
}

func removesAll(o Options, target plugins.TargetInfo) bool {
	if target.Sync.IsOn {
		return RecentSettings(o.Spec, o.Registry).Deletes != rowsync.Keep
	}
	return target.Removal.Extent == plugins.RemovesAll
}

// onlyUpserts reports whether a writer removes nothing, and leaves a row once if it writes it twice.
func onlyUpserts(target plugins.TargetInfo) bool {
	return target.Delivery.WritesByKey() && target.Removal.Extent == ""
}

// readInOneSplit joins the splits of a source such as "id > (select max(id) from target)". The rows of one split would
// raise that maximum for the others.
func readInOneSplit(ctx context.Context, reader *abilities.Reader, plan *job.Plan) (err error) {
	splitter := reader.Splitter
	if splitter == nil || !plan.KeepsOrder || len(plan.Splits) < 2 {
		return nil
	}
	if plan.SourceKey == "" && plan.RecentBy == "" { // only the first reader knows the range of the other runs
		if plan.Splits, err = splitter.Splits(ctx, 1); err != nil || len(plan.Splits) < 2 {
			return err
		}
	}
	return ownSourceError(remedy.Hint("remove that condition, and use %s", remedy.Incremental),
		fmt.Sprintf("the source depends on a maximum or a count of the target, which each of its %d splits would change for the others: rows would be lost", len(plan.Splits)))
}

// refuseOwnFiles does the same for files and keyed stores, which only the splits identify.
func refuseOwnFiles(ctx context.Context, o Options, plan *job.Plan) (err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	if err := readInOneSplit(ctx, abilities.OfReader(reader), plan); err != nil {
		return err
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	source, target := plugins.SourceInfoOf(reader), plugins.TargetInfoOf(writer)
	if err := refuseSharedLocation(ctx, source, target, plan.Splits); err != nil {
		return err
	}
	return refuseOwnStore(ctx, o.Spec, source, abilities.OfWriter(writer), plan.Splits)
}

// refuseOwnStore refuses a job that adds the rows of a store to it again.
func refuseOwnStore(ctx context.Context, spec *job.Spec, source plugins.SourceInfo, writer *abilities.Writer, splits []plugins.Split) error {
	if writer.StoreWriter == nil || spec.Reader.Plugin != spec.Writer.Plugin {
		return nil
	}
	var harm, hint string
	switch {
	case !onlyUpserts(plugins.TargetInfoOf(writer)):
		harm = "each row would be there twice"
		hint = "write to another target, or give the rows their ids"
	case writer.KeyExtender != nil && writer.KeyExtender.ExtendsSourceKey() && spec.Filter() == "":
		harm = "it could read the rows under their new keys, and copy them once more"
		hint = "write to another target, or let the reader's query or range leave out the new rows"
	default:
		return nil
	}
	written, err := writer.StoreWriter.WrittenStore(ctx)
	if err != nil || written == "" {
		return err
	}
	for _, s := range splits {
		read, err := source.Locations(s)
		if err != nil {
			return fmt.Errorf("compare source and target: %w", err)
		}
		if slices.Contains(read, written) {
			return ownSourceError(hint, "the job reads its own target ("+s.Label+"): "+harm)
		}
	}
	return nil
}

func ownSourceError[H remedy.Text](hint H, text string) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonOwnSource, Op: "compare source and target",
		Err: errors.New(text)}).WithAdvice(remedy.AsAdvice(hint))
}

// sharedTable finds a written table whose changes reach the source.
func sharedTable(ctx context.Context, spec *job.Spec, reader *abilities.Reader, writer *abilities.Writer) (plugins.Resource, sqlconn.Tie, error) {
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
	if !target.Delivery.IsDirect() {
		return target.Delivery.Empties == plugins.EmptiesInPrepare || target.Removal.Statements != ""
	}
	return !onlyUpserts(target)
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
