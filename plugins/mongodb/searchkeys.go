package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

var _ rowsync.KeySearcher = (*reader)(nil)

// SearchKeys implements rowsync.KeySearcher.
func (r *reader) SearchKeys(_ context.Context, keys []string) error {
	query, err := bson.MarshalExtJSON(withKeys(keys), true, false)
	r.config.Query = string(query)
	return err
}
