package rowdiff

import (
	"bytes"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// respelled returns a batch of the source with its texts in the spelling of the target. It leaves b unchanged. columns has
// the normalizers of the key and the values.
func (c *comparison) respelled(ctx context.Context, b *plugins.Batch, columns []*normalizer) (*plugins.Batch, error) {
	view := *b
	view.Columns = slices.Clone(b.Columns)
	for i, p := range slices.Concat(c.Key, c.Values) {
		from, to := c.Sides[Source].Columns[p[Source]], c.Sides[Target].Columns[p[Target]]
		if from.Kind != plugins.KindString || to.Kind != plugins.KindString || columns[i].list != nil {
			continue
		}
		texts := &b.Columns[p[Source]]
		spelled, err := c.Respell(ctx, from, to, texts)
		if err != nil {
			return nil, err
		}
		view.Columns[p[Source]] = *spelled
		columns[i].hasRespelled = columns[i].hasRespelled || spelled != texts
	}
	return &view, nil
}

// uuidDigits is the length of a UUID without its dashes.
const uuidDigits = 32

// withDashes returns the usual text of a UUID that has only its digits. It returns any other text as it is.
func withDashes(text []byte) []byte {
	if len(text) != uuidDigits || len(bytes.Trim(text, "0123456789abcdef")) > 0 {
		return text
	}
	return bytes.Join([][]byte{text[:8], text[8:12], text[12:16], text[16:20], text[20:]}, []byte("-"))
}
