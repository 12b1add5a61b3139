package hbase

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// splitData is the data of a split.
type splitData struct {
	hbaseclient.Range
	Store string `json:"store"` // see storeOf
}

// Store implements plugins.StoreReader.
func (r *reader) Store(split plugins.Split) string {
	data, _ := dataOf(split) // Open reports a damaged split
	return data.Store
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	client, err := r.connect()
	if err != nil {
		return nil, err
	}
	ranges, err := client.Cut(ctx, r.config.table, r.config.keys, want)
	if err != nil {
		return nil, err
	}
	store, err := r.storeOf(ctx, r.config.table)
	if err != nil {
		return nil, err
	}
	splits := make([]plugins.Split, len(ranges))
	for i, keys := range ranges {
		splits[i] = plugins.Split{ID: i, Label: labelOf(keys), Rows: -1}
		if splits[i].Data, err = json.Marshal(splitData{keys, store}); err != nil {
			return nil, err
		}
	}
	return splits, nil
}

func dataOf(split plugins.Split) (data splitData, err error) {
	if err := json.Unmarshal(split.Data, &data); err != nil {
		return data, fmt.Errorf("read the row keys of %s: %w", split, err)
	}
	return data, nil
}

func labelOf(keys hbaseclient.Range) string {
	var bounds []string
	if len(keys.Start) > 0 {
		bounds = append(bounds, fmt.Sprintf("rowkey >= %.100s", escape(keys.Start)))
	}
	if len(keys.Stop) > 0 {
		bounds = append(bounds, fmt.Sprintf("rowkey < %.100s", escape(keys.Stop)))
	}
	if bounds == nil {
		return "all rows"
	}
	return strings.Join(bounds, " and ")
}
