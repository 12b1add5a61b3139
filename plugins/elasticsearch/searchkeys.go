package elasticsearch

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

var _ rowsync.KeySearcher = contentsReader{}

// SearchKeys implements rowsync.KeySearcher.
func (r contentsReader) SearchKeys(_ context.Context, keys []string) (err error) {
	ids := make([]string, len(keys))
	for i, key := range keys {
		ids[i] = addressOf(key).ID
	}
	r.config.Query, err = json.Marshal(object{"ids": object{"values": ids}})
	return err
}
