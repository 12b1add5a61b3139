package elasticsearch

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// conflict is a document that could not be created because its id exists in an index.
type conflict struct {
	item
	index, cause string
}

// conflictsAtOnce is the number of stored documents that one request fetches.
const conflictsAtOnce = 256

// refuseDuplicates makes dirty rows of the conflicts whose stored document differs. An
// equal document counts as written: the row was sent before a fault.
func (b *bulk) refuseDuplicates(ctx context.Context, conflicts []conflict) error {
	for chunk := range slices.Chunk(conflicts, conflictsAtOnce) {
		var wanted []object
		var sent [][]byte
		for _, c := range chunk {
			action, document, _ := bytes.Cut(b.lines[c.start:c.end-1], []byte("\n"))
			address := object{metaIndex: cmp.Or(c.index, b.config.Index), metaID: gjson.GetBytes(action, "create._id").Str}
			if routing := gjson.GetBytes(action, "create.routing"); routing.Exists() {
				address["routing"] = routing.Str
			}
			wanted, sent = append(wanted, address), append(sent, document)
		}
		op := "compare with the documents in index " + b.config.Index
		answer, err := b.client.call(ctx, op, "POST", "/_mget", object{"docs": wanted})
		if err != nil {
			return err
		}
		stored := answer.Get("docs").Array()
		if len(stored) != len(chunk) {
			return classify(op, errOtherServer)
		}
		for i, c := range chunk {
			switch cause := stored[i].Get("error"); {
			case cause.Get("type").Str == "security_exception":
				return classify(op, newServerError(http.StatusForbidden, cause))
			case cause.Exists():
				return classify(op, newServerError(http.StatusServiceUnavailable, cause))
			case stored[i].Get(metaSource).Raw != string(sent[i]):
				b.refused = append(b.refused, plugins.RowError{Index: c.row, Code: plugins.RowDuplicate, Cause: c.cause})
			}
		}
	}
	return nil
}
