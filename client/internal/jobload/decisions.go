package jobload

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// SyncPermission lifts a guard of a sync. It is named after its key in the writer's setting sync.
type SyncPermission string

// The permissions.
const (
	PermitTakeOver   SyncPermission = "takeOver"
	PermitMassDelete SyncPermission = "allowMassDelete"
	PermitOldDay     SyncPermission = "replaceOldDay"
	PermitPrune      SyncPermission = "prune"
)

// permissions has the permission that each remedy asks for.
var permissions = map[plugins.RemedyKind]SyncPermission{remedy.TakeOver.Kind: PermitTakeOver, remedy.AllowMassDelete.Kind: PermitMassDelete,
	remedy.ReplaceOldDay.Kind: PermitOldDay, remedy.Prune.Kind: PermitPrune}

// RemedyOfRun is what a hint proposes for one run of the unchanged job.
type RemedyOfRun struct {
	// Words are its flags, as the hint spells them.
	Words string
	// Permissions are for [Job.WithPermission], and Rebuild for [Job.WithRebuild].
	Permissions []SyncPermission
	Rebuild     []string
}

// RemedyOfRunIn returns the first flags of a hint that stand side by side, and that concern one new run. It returns nil if there
// are none. Later ones are a last resort, or have a condition.
func RemedyOfRunIn(hint plugins.Advice) *RemedyOfRun {
	var found RemedyOfRun
parts:
	for _, part := range hint.Parts() {
		r := remedy.Remedy(part.Remedy)
		switch p := permissions[r.Kind]; {
		case p != "" && r.Run == "":
			found.Permissions = append(found.Permissions, p)
		case r.Is(remedy.Rebuild) && r.Value != "":
			found.Rebuild = append(found.Rebuild, r.Value)
		case found.Words == "":
			continue
		case part.Text != " ":
			break parts
		}
		found.Words += part.Text
	}
	if found.Words = strings.TrimSpace(found.Words); found.Words == "" {
		return nil
	}
	return &found
}

// WithPermission returns a copy of the job in which every table that syncs has a permission. The copy does not
// repeat itself, because the guard would stay off in all rounds.
func (j *Job) WithPermission(p SyncPermission) (*Job, error) {
	if known := slices.Sorted(maps.Values(permissions)); !slices.Contains(known, p) {
		return nil, apierror.From(apierror.Usage("permission "+string(p), "", "want one of %v", known), nil)
	}
	once := j.withDecisions(job.Decisions{TakeOver: p == PermitTakeOver, AllowMassDelete: p == PermitMassDelete, ReplaceOldDay: p == PermitOldDay})
	if p == PermitPrune {
		if j.Spec.IsDataOnly() {
			return nil, apierror.From(apierror.Usage("permission "+string(p), "", "a data-only job changes no definition"), nil)
		}
		once.Spec.Setting.Prune = true
	}
	return once, nil
}

func (j *Job) withDecisions(d job.Decisions) *Job {
	once := *j
	once.Spec = new(*j.Spec)
	once.Spec.Setting.Every = 0
	once.Spec.Setting.Decisions = once.Spec.Setting.Decisions.And(d)
	return &once
}

// CheckDecisions refuses the decisions that concern no table of a job.
func CheckDecisions(registry *plugins.Registry, spec *job.Spec, d job.Decisions) error {
	someTable := func(has func(reader, writer *jsontree.Node) bool) bool {
		return slices.ContainsFunc(append([]job.Rule{{}}, spec.Rules...), func(rule job.Rule) bool {
			return has(jobtext.EditedSettings(spec.Reader, rule.Reader), jobtext.EditedSettings(spec.Writer, rule.Writer))
		})
	}
	syncs := someTable(func(_, writer *jsontree.Node) bool { return job.IsSync(writer) })
	isHistory := someTable(func(reader, _ *jsontree.Node) bool { return job.IsHistory(reader) })
	hasPartitions := someTable(func(_, writer *jsontree.Node) bool { return writer.Get("partition") != nil })
	switch {
	case d.AllowMassDelete && !syncs && !mayRemoveRows(registry, spec):
		return apierror.Usage("--allow-mass-delete", "remove it", "the job removes no rows")
	case d.TakeOver && !syncs && !hasPartitions:
		return apierror.Usage("--take-over", "remove it", "the job is no sync, and replaces no partition")
	case d.ReplaceOldDay && !syncs:
		return apierror.Usage("--replace-old-day", "remove it", "the job is no sync")
	case d.OnGap != "" && !((d.OnGap == rowsync.CompareOnGap || d.OnGap == rowsync.SkipGap) && syncs || d.PassesGapOfHistory() && isHistory):
		return apierror.Usage("--on-gap "+d.OnGap, "", "a sync takes compare or skip, and a history restart or skip")
	}
	return nil
}

// mayRemoveRows is also true if the writer cannot be asked yet, as before the tables of the job are known.
func mayRemoveRows(registry *plugins.Registry, spec *job.Spec) bool {
	removal, err := spec.Removal(registry)
	return err != nil || removal.Extent != "" || spec.HasTables()
}

// WithRebuild returns a copy of the job that builds these tables anew. The copy does not repeat itself, because a
// repeated run of the job may still be active.
func (j *Job) WithRebuild(tables ...string) *Job {
	once := *j
	once.Spec = new(*j.Spec)
	once.Spec.Setting.Every = 0
	once.Spec.Setting.Rebuild = slices.Clone(tables)
	return &once
}
