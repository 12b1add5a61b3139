package mongodb

import (
	"context"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Check implements plugins.Checker. It looks at the first documents.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	found := r.session.Check(ctx)
	if found[0].Severity != plugins.OK || len(r.config.Column) == 0 || r.tool() != native {
		return found
	}
	columns, first, err := r.firstRows(ctx)
	if err != nil { // the run reports it, if it lasts
		return found
	}
	isField := func(c plugins.Column) bool { return !isWholeDocument(c) }
	return append(found, fieldpath.WarnOfMissing(columns, first, isField, "documents of collection "+r.namespace())...)
}

func (r *reader) firstRows(ctx context.Context) ([]plugins.Column, *plugins.Batch, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	columns, err := r.Describe(ctx)
	if err != nil {
		return nil, nil, err
	}
	sample := &reader{session: r.session, config: r.config, setup: plugins.Setup{Columns: columns, Zone: r.setup.Zone, MaxRowBytes: r.setup.MaxRowBytes}}
	defer sample.closeCursor(ctx)
	if err := sample.open(ctx, idRange{}, nil, nil); err != nil {
		return nil, nil, err
	}
	b := plugins.NewBatch(columns)
	return columns, b, sample.Read(ctx, b)
}

// warnOfLongs says once that JSON loses a type, unless the job has chosen its format. An _id stays the same id.
func (r *reader) warnOfLongs(document bson.Raw) {
	if !r.looksForLongs {
		return
	}
	elements, _ := document.Elements() // the server has sent it
	if slices.ContainsFunc(elements, func(e bson.RawElement) bool {
		return e.Key() != idField && r.isJSON(e.Key()) && hasSmallLong(e.Value())
	}) {
		r.looksForLongs = false
		r.setup.Log.Warn("documents have small numbers of the type long, which would come back from relaxed JSON as ints", "subject", "reader",
			"hint", remedy.Hint("%s keeps all types, and jsonFormat=relaxed ends this warning", remedy.Reader("jsonFormat", "canonical")))
	}
}

// isJSON reports whether a field of the document arrives as JSON.
func (r *reader) isJSON(field string) bool {
	return slices.ContainsFunc(r.setup.Columns, func(c plugins.Column) bool {
		return c.Kind == plugins.KindJSON && (c.Name == documentColumn || fieldpath.Parse(c.Name).Outer()[0] == field)
	})
}
