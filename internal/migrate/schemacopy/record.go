package schemacopy

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
)

// record is a row of sqlschema.RecordTable. It is stored before its object is made, so a kill loses no object.
type record struct {
	sqlschema.ID
	// Origin is Listing.Origin of the source that the object has come from. Between systems it is the name of the job.
	Origin string `json:"origin,omitempty"`
	IsMade bool   `json:"made,omitempty"`
	// Source and Target are digests of two definitions that mean the same. They are empty while the object is changed.
	Source string `json:"source,omitempty"`
	Target string `json:"target,omitempty"`
	// Basis is a digest of the source's columns on which the object was made.
	Basis string `json:"basis,omitempty"`
	Memo  string `json:"memo,omitempty"`
	// Parts is set only for a table. It is a digest of the columns, indexes and constraints that its last run has found.
	Parts string `json:"parts,omitempty"`
	// Failure is why the last run could not make the definition with the digest Failed.
	Failure string `json:"failure,omitempty"`
	Failed  string `json:"failed,omitempty"`

	// schema has the table with this row.
	schema string
}

// records are those of a target. A missing one is the zero value.
type records map[id]record

func loadRecords(ctx context.Context, target sqlschema.Target, schemas []string) (records, error) {
	all := records{}
	for _, schema := range schemas {
		texts, err := target.LoadObjectRecords(ctx, schema)
		if err != nil {
			return nil, err
		}
		for key, text := range texts {
			r := record{schema: schema}
			if err := json.Unmarshal([]byte(text), &r); err != nil {
				return nil, sqlconn.Fatal("read "+schema+"."+sqlschema.RecordTable, plugins.ReasonChanged, "delete the row", "the row %s is damaged: %w", key, err)
			}
			all[r.ID] = r
		}
	}
	return all, nil
}

// store writes the changed records. It removes those that say nothing any more.
func (all records) store(ctx context.Context, target sqlschema.Target, next []record) error {
	bySchema := map[string]map[string]string{}
	for _, r := range next {
		old, isStored := all[r.ID]
		isEmpty := !r.IsMade && r.Failure == "" && r.Parts == ""
		if r == old || isEmpty && !isStored {
			continue
		}
		text, err := json.Marshal(r)
		if err != nil {
			return err
		}
		all[r.ID] = r
		if isEmpty {
			text = nil
			delete(all, r.ID)
		}
		if bySchema[r.schema] == nil {
			bySchema[r.schema] = map[string]string{}
		}
		bySchema[r.schema][digest(r.Kind, r.Name)] = string(text)
	}
	for _, schema := range slices.Sorted(maps.Keys(bySchema)) {
		if err := target.StoreObjectRecords(ctx, schema, bySchema[schema]); err != nil {
			return err
		}
	}
	return nil
}

// forget removes the records of a job. It drops the table of records in each of some schemas that has no other.
func (all records) forget(ctx context.Context, target sqlschema.Target, schemas []string, isOfJob func(record) bool) error {
	var forgotten []record
	isShared := map[string]bool{}
	for _, r := range all {
		if isOfJob(r) {
			forgotten = append(forgotten, record{ID: r.ID, schema: r.schema})
		} else {
			isShared[r.schema] = true
		}
	}
	for _, schema := range schemas {
		if isShared[schema] {
			continue
		}
		if err := target.DropObjectRecords(ctx, schema); err != nil {
			return err
		}
	}
	return all.store(ctx, target, slices.DeleteFunc(forgotten, func(r record) bool { return !isShared[r.schema] }))
}
