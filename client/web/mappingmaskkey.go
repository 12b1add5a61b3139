package web

import (
	"crypto/rand"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/transform"
)

// newMaskKey is the name of the key that the wizard creates for a job that has none.
const newMaskKey = "mask"

// offeredKeys returns the names of the keys for which the wizard offers keyed masks.
func offeredKeys(columns *outline.ColumnMap) []string {
	if len(columns.Keys) == 0 {
		return []string{newMaskKey}
	}
	return columns.Keys
}

// addMaskKey gives a job its first key, if an expression is one of the keyed masks that the wizard offers for a column.
// The key is random, and is stored like a password. A job without a key has written no pseudonyms, so it gets the newest ones.
func (m *mapping) addMaskKey(text *jobtext.Text, columns *outline.ColumnMap, expression string) error {
	isKeyed := func(mask jobedit.Mask) bool { return mask.Key != "" && mask.Expression == expression }
	offersIt := func(c outline.MappedColumn) bool {
		return c.Source != nil && slices.ContainsFunc(jobedit.Masks(c.Source.Name, offeredKeys(columns)), isKeyed)
	}
	if len(columns.Keys) > 0 || !slices.ContainsFunc(columns.Columns, offersIt) {
		return nil
	}
	if err := text.Set(jobtext.ContentPath("transform", "pseudonyms"), transform.NewestPseudonyms); err != nil {
		return err
	}
	return m.draft.SetSecret(text, jobtext.ContentPath("transform", "keys", newMaskKey), rand.Text()+rand.Text())
}

// IsKeyed reports whether the column has one of the keyed masks.
func (r columnRow) IsKeyed() bool {
	return slices.ContainsFunc(r.Masks, func(mask jobedit.Mask) bool { return mask.Key != "" && mask.Expression == r.Way })
}
