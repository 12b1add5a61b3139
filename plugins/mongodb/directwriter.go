package mongodb

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// directWriter sends rows with a key straight to their collection. It also makes the plan of each run.
type directWriter struct {
	*target
	uuid string // of the collection, as Open found it
}

var _ interface {
	plugins.Mapper
	plugins.Committer
	plugins.TargetRecorder
	plugins.RunRereader
} = (*directWriter)(nil)

// Map implements plugins.Mapper.
func (w *directWriter) Map(ctx context.Context, source []plugins.Column) (_ []plugins.Column, found []plugins.Finding, _ error) {
	source, found, err := w.config.mapFields(source)
	if err != nil {
		return nil, nil, err
	}
	if err = w.plan(ctx, source); err == nil {
		source = w.layout.columns
		var expiry []plugins.Finding
		expiry, err = w.planExpiry(ctx)
		found = slices.Concat(found, expiry, w.noteCutTimes())
	}
	if d := w.setup.Definition; d != nil && !w.survey.HadRows {
		omitted := slices.Clone(d.Omitted)
		for _, x := range d.Indexes {
			omitted = append(omitted, "index "+x.Name)
		}
		if len(omitted) > 0 {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Text: "the copy leaves out " + strings.Join(omitted, ", ")})
		}
	}
	if !w.layout.isWhole && slices.ContainsFunc(source, func(c plugins.Column) bool { return c.Name == idField && c.IsInferred }) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "documents",
			Text: "the rows have an _id, but each field gets one inferred type, and a missing one becomes null"}.
			WithAdvice(remedy.Hint("for a file of mongoexport add %s, which keeps all types and replaces whole documents", remedy.Reader("documents", "true"))))
	}
	key := idField
	if w.survey.KeyFields != nil {
		key = strings.Join(w.survey.KeyFields, ", ")
		found = append(found, plugins.Finding{Severity: plugins.Note, Key: "idColumn",
			Text: "rows find their documents by " + key + ", and these keep their _id and their other fields"})
	}
	if err != nil || !w.config.syncs() {
		return slices.Clone(source), found, err
	}
	if _, err := w.config.Sync.FindMark(w.setup.Columns); err != nil {
		return nil, nil, err
	}
	reason, way := rowsync.NoteCompares, "the sync compares the documents of "+w.namespace()+" by their "+key
	if w.survey.IsStaged {
		reason, way = rowsync.NoteReplaces, "the sync replaces all documents of "+w.namespace()+", because the rows have no key"
	}
	found = append(found, plugins.Finding{Severity: plugins.Note, Reason: reason, Key: "writeMode", Text: way})
	return slices.Clone(source), found, nil
}

// Survey implements plugins.TargetRecorder.
func (w *directWriter) Survey(context.Context) (string, error) {
	text, err := json.Marshal(w.survey)
	return string(text), err
}

var _ plugins.Upserter = (*directWriter)(nil)

// UpsertKey lets the plan refuse different rows with one key.
func (w *directWriter) UpsertKey() (key, caseless []int) {
	if w.config.WriteMode != modeUpsert {
		return nil, nil
	}
	return w.layout.keyColumns(), nil
}

// TargetInfo implements plugins.TargetDescriber.
func (w *directWriter) TargetInfo() plugins.TargetInfo { return w.info(w.audit) }

// Open implements plugins.Writer.
func (w *directWriter) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	if err := w.begin(ctx, a); err != nil {
		return nil, err
	}
	if !w.layout.hasID() && w.layout.match == nil {
		w.marker = newIDMarker(w.setup, a)
		w.layout.newID = w.marker.newID
	}
	if w.uuid, err = w.currentUUID(ctx); err == nil && w.uuid == "" {
		err = w.gone()
	}
	return nil, err
}

// Write implements plugins.Writer.
func (w *directWriter) Write(ctx context.Context, b *plugins.Batch) (err error) {
	switch rows := w.encode(b); w.config.WriteMode {
	case modeSync:
		err = w.syncRows(ctx, rows)
	case modeUpsert:
		err = w.upsert(ctx, rows)
	default:
		err = w.insert(ctx, w.collection, rows)
	}
	return cmp.Or(err, w.refused.Err())
}

// Seal implements plugins.Writer. The server has confirmed all documents already.
func (w *directWriter) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	return w.manifest(u, w.uuid), ctx.Err()
}

// Prepare implements plugins.Committer.
func (w *directWriter) Prepare(ctx context.Context) error {
	if err := w.prepare(ctx); err != nil || !w.config.Truncate {
		return err
	}
	return w.once(ctx, "truncated", w.truncate)
}

// Fence implements plugins.Committer. An earlier generation writes the same documents.
func (w *directWriter) Fence(context.Context, int64, []plugins.Attempt) error { return nil }

// Plan implements plugins.Committer. The documents are visible already, but for the postponed ones.
func (w *directWriter) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.audit(ctx, units); err != nil {
		return nil, err
	}
	return w.planPostponed(ctx)
}

// Apply implements plugins.Committer.
func (w *directWriter) Apply(ctx context.Context, op plugins.Op) error {
	if op.Do != opPostponed {
		return nil
	}
	return w.writePostponed(ctx)
}

// Abort implements plugins.Committer. The documents stay. Without its survey, the writer may stand for a run with staged rows.
func (w *directWriter) Abort(ctx context.Context) error {
	if w.setup.Survey != "" {
		return nil
	}
	staged := &stagedWriter{target: w.target}
	if c, err := w.specificationOf(ctx, staged.stagingName()); c == nil {
		return err
	}
	return staged.Abort(ctx)
}

func (w *directWriter) audit(ctx context.Context, units []plugins.Manifest) error {
	if w.config.syncs() { // its record shows a dropped collection
		return nil
	}
	uuid, err := w.currentUUID(ctx)
	isForeign := func(m plugins.Manifest) bool { return m.Store != "" && m.Store != uuid }
	if err == nil && (uuid == "" || slices.ContainsFunc(units, isForeign)) {
		return w.gone()
	}
	return err
}

func (w *directWriter) gone() error {
	return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "collection %s was dropped during the run", w.namespace())
}
