package mongodb

import (
	"context"
	"slices"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
)

// These limit the documents that show the fields of a collection.
const typoSampleDocuments, typoSampleBytes = 100, 4 << 20

// checkFields is plugins.SourceInfo.CheckFields. It reads whole documents only if the first one misses a field.
func (r *reader) checkFields(ctx context.Context) error {
	columns, err := r.config.columns()
	if err != nil {
		return err
	}
	columns = slices.DeleteFunc(columns, isWholeDocument)
	if len(columns) == 0 {
		return nil
	}
	var listed []string
	for _, c := range columns {
		listed = append(listed, c.Name)
	}
	filter, err := r.config.filter(r.setup.Zone)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, fieldpath.SearchTime)
	defer cancel()
	first := r.sampleAsJSON(ctx, filter, projectionOf(columns), 1)
	if first == nil || len(fieldpath.Missing(listed, first)) == 0 {
		return nil
	}
	for _, typo := range fieldpath.FindTypos(listed, r.sampleAsJSON(ctx, filter, nil, typoSampleDocuments)) {
		hasField := bson.M{typo.Listed: bson.M{"$exists": true}}
		if r.sampleAsJSON(ctx, hasField, projectionOf(nil), 1) == nil {
			return typo.Refusal("collection " + r.namespace())
		}
	}
	return nil
}

// sampleAsJSON returns the first documents of a filter. It returns those that have arrived if the query fails or times out.
func (r *reader) sampleAsJSON(ctx context.Context, filter any, projection bson.D, limit int64) (sample []gjson.Result) {
	find := options.Find().SetLimit(limit)
	if projection != nil {
		find.SetProjection(projection)
	}
	cursor, err := r.collection.Find(ctx, filter, find)
	if err != nil {
		return nil
	}
	for size := 0; size < typoSampleBytes && cursor.Next(ctx); size += len(cursor.Current) {
		sample = append(sample, gjson.Parse(cursor.Current.String()))
	}
	_ = cursor.Close(ctx) // the server also ends an idle cursor
	return sample
}
