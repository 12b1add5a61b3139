package plan

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The digest of a source table tells whether a schema change has outdated a plan. It has one part for the columns, one
// for the keys, and one for the rules. It is empty for a source that stores no types, such as a CSV file.

// undescribed is the digest of a source that has answered with an error.
const undescribed = "undescribed"

func digestOf(value any) string {
	text, _ := json.Marshal(value) // the plan has the same values as JSON
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// noteColumns begins the digest of a plan with the answer of describe.
func (o Options) noteColumns(made *Result, columns []plugins.Column, err error) {
	switch {
	case err != nil:
		made.Plan.SourceDigest = undescribed
	case made.hasTypes:
		var parts []any
		for _, c := range columns {
			parts = append(parts, c.Name, c.Kind, c.SourceType, c.Nullable, c.Precision, c.Scale)
		}
		made.Plan.SourceDigest = digestOf(parts)
	}
	o.tellDigest(made.Plan)
}

// noteKeys completes the digest of a plan after Define.
func (o Options) noteKeys(plan *job.Plan, err error) {
	switch d := plan.Definition; {
	case plan.SourceDigest == "":
	case err != nil:
		plan.SourceDigest = undescribed
	case d != nil:
		plan.SourceDigest += digestOf([]any{d.Key, d.Indexes, d.ForeignKeys})
		plan.SourceDigest += digestOf([]any{d.Checks, d.OtherIndexes, d.Options, d.Partitioning})
	}
	o.tellDigest(plan)
}

func (o Options) tellDigest(plan *job.Plan) {
	if o.SourceDigest != nil {
		*o.SourceDigest = plan.SourceDigest
	}
}

// LostColumns names the columns that a plan reads, and that the source no longer has. It returns nil if it cannot tell.
func LostColumns(ctx context.Context, o Options, old *job.Plan) (names []string) {
	if old.SourceDigest == "" {
		return nil
	}
	columns, err := describe(ctx, o, &Result{Plan: &job.Plan{Run: o.Run, Inferred: old.Inferred}})
	if err != nil {
		return nil
	}
	planned := old.Source
	if planned == nil {
		planned = old.Columns
	}
	for _, c := range planned {
		if !slices.ContainsFunc(columns, func(now plugins.Column) bool { return now.Name == c.Name }) {
			names = append(names, c.Name)
		}
	}
	return names
}

// HasSourceChanged reports whether the columns or keys of the source table differ from a digest, or whether the table
// is gone. It returns false if it cannot tell. inferred is job.Plan.Inferred.
func HasSourceChanged(ctx context.Context, o Options, digest string, inferred json.RawMessage) bool {
	if digest == "" {
		return false
	}
	made := &Result{Plan: &job.Plan{Run: o.Run, Inferred: inferred}}
	columns, err := describe(ctx, o, made)
	o.noteColumns(made, columns, err)
	if err == nil && !strings.HasPrefix(digest, made.Plan.SourceDigest) {
		return true
	}
	if err == nil {
		_, err = o.Spec.SetColumns(made.Plan, columns)
	}
	if err == nil {
		made.Plan.Definition, err = Define(ctx, o, made.Plan)
		o.noteKeys(made.Plan, err)
	}
	if err != nil {
		return digest != undescribed && plugins.ReasonOf(err) == plugins.ReasonNotFound
	}
	return !strings.HasPrefix(made.Plan.SourceDigest, digest) // a plan that has failed may have had only the columns
}
