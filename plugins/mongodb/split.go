package mongodb

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/plugins"
)

// idRange is a split. Its bounds are documents with only _id. They are places in the index, because a condition such
// as $gte matches only values of its own type.
type idRange struct {
	From   []byte `json:"from,omitempty"`
	Before []byte `json:"before,omitempty"`
	// UUID identifies the collection. It is nil if the split has no order, and so no positions.
	UUID []byte `json:"uuid,omitempty"`
	// UsesFilterIndex says that the server finds the documents by another index, and then sorts them by _id.
	UsesFilterIndex bool `json:"filter_index,omitempty"`
}

func byID(direction int) bson.M { return bson.M{idField: direction} }

// Splits implements plugins.Splitter. It walks once through the index of _id.
func (r *reader) Splits(ctx context.Context, want int) (list []plugins.Split, _ error) {
	c, err := r.existing(ctx)
	if err != nil {
		return nil, err
	}
	if !isPlain(c) || c.UUID == nil {
		return []plugins.Split{{Label: r.Collection, Rows: -1, Data: []byte("{}")}}, nil
	}
	if hasIndex, err := r.hasFilterIndex(ctx); err != nil {
		return nil, err
	} else if hasIndex {
		data, err := json.Marshal(idRange{UUID: c.UUID.Data, UsesFilterIndex: true})
		return []plugins.Split{{Label: r.Collection + ", by an index of the query", Rows: -1, Data: data}}, err
	}
	count, err := r.collection.EstimatedDocumentCount(ctx)
	if err != nil {
		return nil, r.failure("count", err)
	}
	step := count/int64(max(want, 1)) + 1
	part := idRange{UUID: c.UUID.Data}
	for {
		if len(list) < want-1 {
			o := options.FindOne().SetHint(byID(1)).SetSort(byID(1)).SetProjection(byID(1)).SetSkip(step)
			if part.From != nil {
				o.SetMin(bson.Raw(part.From))
			}
			if part.Before, err = r.first(ctx, o); err != nil {
				return nil, err
			}
			if part.Before != nil && isMaxKey(part.Before) {
				part.Before = nil
			}
		}
		data, err := json.Marshal(part)
		if err != nil {
			return nil, err
		}
		label := fmt.Sprintf("%s, part %d", r.Collection, len(list)+1)
		list = append(list, plugins.Split{ID: len(list), Label: label, Rows: min(step, count), Data: data})
		if part.Before == nil {
			return list, nil
		}
		part.From, part.Before = part.Before, nil
	}
}

// hasFilterIndex reports whether the server would rather sort what another index finds, than walk through that of _id.
func (r *reader) hasFilterIndex(ctx context.Context) (bool, error) {
	if !r.SelectsInSQL() {
		return false, nil
	}
	filter, err := r.config.filter(r.setup.Zone)
	if err != nil {
		return false, err
	}
	find := bson.D{{Key: "find", Value: r.Collection}, {Key: "filter", Value: filter}, {Key: "sort", Value: byID(1)}, {Key: "allowDiskUse", Value: true}}
	explained, err := r.collection.Database().RunCommand(ctx, bson.D{{Key: "explain", Value: find}, {Key: "verbosity", Value: "queryPlanner"}},
		options.RunCmd().SetReadPreference(r.preference)).Raw()
	if err != nil {
		return false, r.failure("plan the query of", err)
	}
	return namesOtherIndex(explained.Lookup("queryPlanner", "winningPlan")), nil
}

// namesOtherIndex searches the stages of a plan.
func namesOtherIndex(stage bson.RawValue) bool {
	if stage.Type != bson.TypeEmbeddedDocument && stage.Type != bson.TypeArray {
		return false
	}
	if name, ok := bson.Raw(stage.Value).Lookup("indexName").StringValueOK(); ok {
		return name != "_id_"
	}
	parts, _ := bson.Raw(stage.Value).Values() // the server has sent it
	return slices.ContainsFunc(parts, namesOtherIndex)
}

func isMaxKey(document bson.Raw) bool { return document.Lookup(idField).Type == bson.TypeMaxKey }
