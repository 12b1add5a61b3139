package kafka

import (
	"context"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

// sampledRecords is how many records at each end of a partition show the fields of a topic.
const sampledRecords = 500

// listedFields returns the columns of the job that come from the value of a record.
func (r *reader) listedFields() (names []string) {
	for _, c := range r.config.Column {
		if !isOfRecord(plugins.Column{Name: c.Name}) && !slices.Contains(r.config.Key, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// checkFields is plugins.SourceInfo.CheckFields.
func (r *reader) checkFields(ctx context.Context) error {
	listed := r.listedFields()
	if listed == nil || r.Format == formatText {
		return nil
	}
	if r.Format == formatAvro {
		known, err := r.avroColumns(ctx)
		if err != nil {
			return err
		}
		return r.checkFieldsAmong(known)
	}
	ctx, cancel := context.WithTimeout(ctx, fieldpath.SearchTime)
	defer cancel()
	return r.refuseTypos(r.findTypos(ctx, listed))
}

// checkFields is plugins.SourceInfo.CheckFields.
func (r *changesReader) checkFields(ctx context.Context) error {
	if r.topic.config.Changes == changesByKey {
		return r.topic.checkFields(ctx)
	}
	known, err := r.knownColumns(ctx)
	if err != nil {
		return err
	}
	return r.topic.checkFieldsAmong(known)
}

// checkFieldsAmong compares the fields of the job with those of a schema.
func (r *reader) checkFieldsAmong(known []plugins.Column) error {
	object := map[string]any{}
	for _, c := range known {
		object[c.Name] = nil
	}
	return r.refuseTypos(fieldpath.FindTypos(r.listedFields(), []gjson.Result{gjson.Parse(jsonOf(object))}))
}

func (r *reader) refuseTypos(typos []fieldpath.Typo) error {
	if len(typos) == 0 {
		return nil
	}
	return typos[0].Refusal(r.subject())
}

// findTypos reads the newest and the oldest records of each partition, until it has seen each field. It finds nothing if
// a request fails. The run reports such an error, if it lasts.
func (r *reader) findTypos(ctx context.Context, listed []string) (typos []fieldpath.Typo) {
	first, end, err := r.bounds(ctx)
	if err != nil || r.findLeaders(ctx) != nil {
		return nil
	}
	missing := listed
	for i, to := range end.next {
		newest := span{int32(i), max(first.of(i), to-sampledRecords), to}
		oldest := span{int32(i), first.of(i), min(first.of(i)+sampledRecords, newest.From)}
		for _, s := range []span{newest, oldest} {
			sample, err := r.fetchObjects(ctx, s)
			missing = fieldpath.Missing(missing, sample)
			if err != nil || len(missing) == 0 {
				return nil
			}
			typos = append(typos, fieldpath.FindTypos(listed, sample)...)
		}
	}
	return slices.DeleteFunc(typos, func(t fieldpath.Typo) bool { return !slices.Contains(missing, t.Listed) })
}

// fetchObjects returns the JSON values that one request brings from a span.
func (r *reader) fetchObjects(ctx context.Context, s span) (objects []gjson.Result, _ error) {
	if s.From >= s.To {
		return nil, nil
	}
	if err := r.fetch(ctx, &s); err != nil {
		return nil, err
	}
	for _, record := range r.fetched {
		if isJSON(record.Value) {
			objects = append(objects, gjson.ParseBytes(record.Value))
		}
	}
	r.fetched = nil
	return objects, nil
}
