package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Of two rows with one key, an upsert keeps only one. Mostly the catalogue of the source rules that out. If it does not,
// the run reads the source once before it writes.

// keyScanTimeout limits the search for duplicate keys, which only one process does.
const keyScanTimeout = 10 * time.Minute

var mergeHint = remedy.Hint("If any one of such rows will do, add %s", remedy.Setting("mergeDuplicateKeys", "true"))

// checkDuplicateKeys refuses a run in which chance would decide which row of a key stays. The plan has its splits.
func checkDuplicateKeys(ctx context.Context, o Options, plan *job.Plan, key upsertKey) (_ []plugins.Finding, err error) {
	isOldJob := o.Spec.Dialect == plugins.DialectDataX || o.Spec.Dialect == plugins.DialectFlinkX
	mayMerge := !key.isOfSync && (isOldJob || o.Spec.Setting.MergeDuplicateKeys)
	if len(key.columns) == 0 || mayMerge {
		return nil, nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if key.isOfSync && abilities.OfReader(reader).Replayer != nil { // its changes are reduced to one row for each key
		return nil, nil
	}
	source, isQuery, err := definitionOf(ctx, abilities.OfReader(reader), plan)
	if err != nil {
		return nil, err
	}
	doubt := key.doubt(source, plan)
	isTable := source != nil && !isQuery && abilities.OfReader(reader).SQL != nil
	plan.MayHaveVersions = isTable && !key.isOfSync && !sqlddl.IsUnique(source, plan.Columns, key.columns)
	if plan.MayHaveVersions {
		plan.UndeclaredKey = &job.UpsertKey{Columns: key.columns, Caseless: key.caseless}
	}
	info := plugins.SourceInfoOf(reader)
	supersedes := info.OrderHint != ""
	if doubt == "" || source == nil && info.ReadsFile == nil && !supersedes {
		return nil, nil
	}
	if isQuery && databaseOf(reader).MayHaveEffects() {
		if key.isOfSync {
			return nil, nil
		}
		return askAboutUnsearchedKeys(o, mergeHint, doubt+", and the query may change data, so weft cannot search it first")
	}
	supersedes = supersedes && !key.isOfSync
	plan.KeepsOrder = supersedes
	if supersedes && len(plan.Splits) <= 1 {
		return nil, nil
	}
	if !o.ScansKeys {
		return keyFinding(plugins.Note, "", "%s, so the run first searches the source for rows with one key", doubt), nil
	}
	if o.Spec.AnswerTo(question.UnsearchedKeys) != "" { // the plan that has asked has done the search
		return askAboutUnsearchedKeys(o, mergeHint, doubt)
	}

	if o.Log != nil {
		o.Log.Info("searching the source for rows with one key, because " + doubt)
	}
	scan := keyScan{reader: reader, plan: plan, key: key, zone: o.Spec.Setting.Zone, lastOfSplit: supersedes}
	found, err := scan.findDuplicates(ctx, time.Now().Add(keyScanTimeout))
	if errors.Is(err, errExport) {
		found.isPartial = true
	} else if err != nil {
		return nil, fmt.Errorf("search the source for rows with one key: %w", err)
	}
	if key.isOfSync {
		return nil, refuseRepeats(found, doubt, key.hint(source, plan))
	}
	if supersedes {
		return checkOrder(o, found, remedy.Of(info.OrderHint, info.OrderAdvice))
	}
	// The rows of files have an order, which one slot keeps. The last row of a key is then the one that is meant.
	isOrdered := source == nil && (len(plan.Splits) == 1 || o.Spec.Setting.Channel <= 1)
	plan.KeepsOrder = isOrdered && (found.conflicts > 0 || found.isPartial)
	switch {
	case found.conflicts > 0 && !isOrdered:
		hint := remedy.Hint("%s. %s", key.hint(source, plan), mergeHint)
		refusal := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonRepeatedKey,
			Err: fmt.Errorf("the target would lose %s, because different rows have one key there, such as %s: %s",
				phrase.Plural(found.conflicts, "row"), found.example, doubt)}).WithAdvice(hint)
		return nil, question.RepeatedKeys.About("", doubt).Counting(int64(found.conflicts), 0).Mark(refusal)
	case found.isPartial && !isOrdered:
		return askAboutUnsearchedKeys(o, mergeHint, doubt+", and weft could not search all rows")
	case found.isPartial: // a repeated key would not stop this run either
		weaker.Report(o.Log, weaker.UnsearchedKeys)
		return keyFinding(plugins.Warn, mergeHint, "%s, and weft could not search all rows; the target keeps the last row of each key", doubt), nil
	case found.repeats > 0:
		return keyFinding(plugins.Warn, mergeHint, "the source repeats a key in %s, such as %s; the target keeps the last row of each key",
			phrase.Plural(found.repeats, "row"), found.example), nil
	case o.Start != nil:
		return keyFinding(plugins.Warn, mergeHint, "%s, so a row may replace a different one of an earlier run", doubt), nil
	}
	return nil, nil
}

// askAboutUnsearchedKeys stops an upsert that may lose rows, until a person has answered.
func askAboutUnsearchedKeys(o Options, hint plugins.Advice, why string) ([]plugins.Finding, error) {
	const loss = "%s; of rows with one key the target keeps only one"
	isAnswered := o.Spec.AnswerTo(question.UnsearchedKeys) != ""
	if !isAnswered && o.mayAsk() {
		return nil, question.UnsearchedKeys.About("").Mark(fault.Fatal(plugins.ReasonRepeatedKey, hint, loss, why))
	}
	if weaker.Report(o.Log, weaker.UnsearchedKeys); isAnswered {
		return nil, nil
	}
	return keyFinding(plugins.Warn, hint, loss, why), nil
}

// refuseRepeats also counts equal rows, as the commit of a sync does. That commit finds what a partial search has missed.
func refuseRepeats(found duplicates, doubt string, hint plugins.Advice) error {
	if found.repeats == 0 {
		return nil
	}
	return fault.Fatal(plugins.ReasonRepeatedKey, hint, "several rows of the source have one key in the target, such as %s: %s", found.example, doubt)
}

// hint says how each row gets a key of its own.
func (k upsertKey) hint(source *plugins.Definition, plan *job.Plan) plugins.Advice {
	switch {
	case source == nil && k.isOfSync:
		return remedy.Hint("name a key that is unique in all rows, with %s", remedy.Key)
	case source == nil:
		return remedy.Hint("name a key that is unique in all rows, or add %s to keep the last row of each key", remedy.Slots.To("1"))
	case !sqlddl.IsUnique(source, plan.Columns, k.columns):
		return remedy.Hint("name a key that is unique in all rows; for merged tables, add %s or source_schema() to it", remedy.Column.To("shard=source_table()"))
	case k.join != nil:
		return remedy.Hint("write into a new table, and join the parts of its key with a separator that no value contains")
	}
	return remedy.Hint("give the key of the target a type and a collation that keep these values apart")
}

// dependsOnOrder reports whether the same rows may give another result in another order. Of two rows with one key, an upsert
// keeps the later one, and an insert makes it dirty.
func dependsOnOrder(spec *job.Spec, writer *abilities.Writer, key upsertKey) bool {
	target := plugins.TargetInfoOf(writer)
	return len(key.columns) > 0 && !key.isOfSync || target.DependsOnOrder || target.Delivery.ChecksKeys && spec.Setting.ErrorLimit.Record != 0
}

// checkOrder refuses a key that has different last rows in two splits. Splits run in any order.
func checkOrder(o Options, found duplicates, orderHint plugins.Advice) ([]plugins.Finding, error) {
	hint := remedy.Hint("%s. %s", orderHint, mergeHint)
	switch {
	case found.conflicts > 0:
		refusal := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonRepeatedKey,
			Err: fmt.Errorf("an older row could replace a newer one, because several partitions have rows with one key, such as %s", found.example)}).
			WithAdvice(hint)
		return nil, question.RepeatedKeys.About("").Counting(int64(found.conflicts), 0).Mark(refusal)
	case found.isPartial:
		return askAboutUnsearchedKeys(o, hint, "weft could not search all rows, so an older row of another partition may stay")
	}
	return nil, nil
}

func keyFinding[H remedy.Text](severity plugins.Severity, hint H, format string, args ...any) []plugins.Finding {
	return []plugins.Finding{plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, Key: "writeMode",
		Text: fmt.Sprintf(format, args...)}.WithAdvice(remedy.AsAdvice(hint))}
}

// definitionOf returns the definition of the source. That of a query or a keyed store has at most a key. It is nil for files
// and topics, whose rows have an order, and for a source that may not be read twice.
// isQuery says that the source is an SQL database whose catalogue does not describe the rows.
// It returns only the errors that may pass. After another one no key is known: an account may read a table but not its catalogue.
func definitionOf(ctx context.Context, reader *abilities.Reader, plan *job.Plan) (_ *plugins.Definition, isQuery bool, _ error) {
	if plan.Definition != nil {
		return plan.Definition, false, nil
	}
	unknown := &plugins.Definition{Columns: make([]plugins.ColumnDefinition, len(plan.Columns))}
	isSQL := reader.SQL != nil
	if reader.Definer != nil {
		source, err := reader.Definer.Define(ctx)
		if err != nil {
			return unknown, isSQL, ifPassing(err)
		} else if source != nil {
			return source, false, nil
		}
	}
	switch info := plugins.SourceInfoOf(reader); {
	case info.FindUniqueKey != nil:
		key, err := info.FindUniqueKey(ctx)
		if err != nil { // without a key, the run searches the rows
			return unknown, isSQL, ifPassing(err)
		}
		unknown.Key = key
	case info.UniqueKey != nil:
		unknown.Key = info.UniqueKey()
	case !isSQL:
		return nil, false, nil
	}
	return unknown, isSQL, nil
}

// ifPassing returns an error if another try may not meet it, and otherwise nil.
func ifPassing(err error) error {
	if retry.MayPass(err) {
		return err
	}
	return nil
}

// upsertKey has the answers of a plugins.Upserter.
type upsertKey struct {
	columns, caseless []int
	// join is nil if different values give different keys.
	join plugins.JoinKeys
	// isOfSync says that the commit would refuse a repeated key, whatever the settings are.
	isOfSync bool
}

// upsertKeyOf returns no key for a sync that reads only changes. A sync does that only if the key is unique in its source.
func upsertKeyOf(writer *abilities.Writer, sync *tablesync.Planner, plan *job.Plan) upsertKey {
	key := upsertKey{isOfSync: sync.HasIDs()}
	readsChanges := plan.IsByLog || plan.RecentBy != ""
	if key.isOfSync && (readsChanges || !plugins.TargetInfoOf(writer).Sync.Table.HasKey) {
		return upsertKey{}
	}
	if writer.KeyJoiner != nil {
		key.join = writer.KeyJoiner.JoinedKeys()
	}
	if writer.Upserter != nil {
		key.columns, key.caseless = writer.Upserter.UpsertKey()
	}
	if key.isOfSync && key.columns == nil {
		key.columns = sync.Key()
	}
	return key
}

// doubt says why different rows of the source may have one key in the target; "" if they cannot.
func (k upsertKey) doubt(source *plugins.Definition, plan *job.Plan) string {
	if source == nil || !sqlddl.IsUnique(source, plan.Columns, k.columns) {
		var names []string
		for _, i := range k.columns {
			names = append(names, plan.Columns[i].Name)
		}
		return fmt.Sprintf("no key of the source makes (%s) unique", strings.Join(names, ", "))
	}
	if k.join != nil {
		return "the target can make one key of different values"
	}
	for _, i := range k.columns {
		switch from, to := plan.Columns[i], plan.Target[i]; {
		case from.Untyped && !to.Untyped:
			return fmt.Sprintf("the key column %q has no type in the source", from.Name)
		case from.Kind == plugins.KindString && to.Kind != plugins.KindString && to.Kind != plugins.KindBytes,
			from.Kind == plugins.KindTimestamp && to.Kind == plugins.KindDatetime: // a zone may repeat an hour
			return fmt.Sprintf("the key column %q changes from %s to %s", from.Name, from.Kind, to.Kind)
		case slices.Contains(k.caseless, i) && sqlddl.IsCaseSensitive(source, plan.Columns, i):
			return fmt.Sprintf("the key column %q ignores case only in the target", from.Name)
		}
	}
	return ""
}
