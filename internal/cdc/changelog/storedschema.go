package changelog

import (
	"bytes"
	"compress/flate"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StoredSchema describes a source table at the position of a sync. With it, a later run can prove that an ALTER has kept
// all values. The text is a digest, a space, and compressed JSON in Base64. It is "" if the log can give no such proof.
type StoredSchema string

// maxSchemaBytes keeps the record of a table small. A table with a longer description is compared after each ALTER.
const maxSchemaBytes = 12 << 10

type schemaContent struct {
	Facts      map[string]cdc.Fact `json:"facts"`
	UniqueKeys []string            `json:"unique_keys,omitempty"`
	Notes      json.RawMessage     `json:"notes,omitempty"`
}

func schemaDigest(state cdc.TableState) string {
	text, _ := json.Marshal(schemaContent{Facts: state.Facts, UniqueKeys: state.UniqueKeys}) // strings always marshal
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// packers has compressors, because a new one allocates a megabyte.
var packers = sync.Pool{New: func() any {
	packer, _ := flate.NewWriter(nil, flate.BestSpeed) // the level is valid
	return packer
}}

// newStoredSchema returns only the digest for a description that is too long.
func newStoredSchema(state cdc.TableState, notes json.RawMessage) (StoredSchema, error) {
	var packed bytes.Buffer
	packer := packers.Get().(*flate.Writer)
	defer packers.Put(packer)
	packer.Reset(&packed)
	if err := json.NewEncoder(packer).Encode(schemaContent{state.Facts, state.UniqueKeys, notes}); err != nil {
		return "", err
	}
	if err := packer.Close(); err != nil {
		return "", err
	}
	text := base64.RawStdEncoding.EncodeToString(packed.Bytes())
	if len(text) > maxSchemaBytes {
		text = ""
	}
	return StoredSchema(schemaDigest(state) + " " + text), nil
}

// IsOutdated reports whether the catalog has a description that differs from the stored one.
func (s StoredSchema) IsOutdated(now cdc.TableState) bool {
	return len(now.Facts) > 0 && !strings.HasPrefix(string(s), schemaDigest(now))
}

// Mark returns the description in the form that a DDLClassifier takes. It returns false if there is none.
func (s StoredSchema) Mark() (Mark, bool) {
	_, text, _ := strings.Cut(string(s), " ")
	if text == "" {
		return Mark{}, false
	}
	const maxJSONBytes = 8 << 20
	var c schemaContent
	packed := base64.NewDecoder(base64.RawStdEncoding, strings.NewReader(text))
	if json.NewDecoder(io.LimitReader(flate.NewReader(packed), maxJSONBytes)).Decode(&c) != nil {
		return Mark{}, false
	}
	return Mark{State: cdc.TableState{Facts: c.Facts, UniqueKeys: c.UniqueKeys}, Notes: c.Notes}, true
}

// ColumnsMissingIn returns the stored columns that the catalog does not have any more, in the order of their names.
// It ignores case, as most targets do.
func (s StoredSchema) ColumnsMissingIn(now cdc.TableState) (names []string) {
	if !s.IsOutdated(now) {
		return nil
	}
	earlier, _ := s.Mark()
	exists := map[string]bool{}
	for fact := range now.Facts {
		exists[strings.ToLower(fact)] = true
	}
	for fact := range earlier.State.Facts {
		if name, isColumn := strings.CutPrefix(fact, "column "); isColumn && !exists[strings.ToLower(fact)] {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// ClassifyForSync follows the read of a table. It sets Schema and IsAltered, and KeptValues if the schema changes since the
// position have kept all values. stored and storage describe the table at its stored position.
func (p *Part) ClassifyForSync(ctx context.Context, log cdc.Log, t cdc.Table, stored StoredSchema, storage string) error {
	classifier, ok := log.(DDLClassifier)
	if !ok || len(p.Facts) == 0 {
		return nil
	}
	earlier, isKnown := stored.Mark()
	found, err := classifier.ClassifyDDL(ctx, t, p, earlier)
	if err != nil {
		return err
	}
	if p.Schema, err = newStoredSchema(p.TableState, found.Notes); err != nil {
		return err
	}
	p.IsAltered = stored != "" && stored.IsOutdated(p.TableState)
	p.KeptValues = isKnown && found.Gap == "" && (storage == p.Storage || describesFiles(p.Facts)) && p.keepsRowsSince(earlier.State, found)
	return nil
}

// HasColumns reports whether the catalog has had these columns when the log range was taken. KeptValues says nothing about
// a column that was added after that.
func (p *Part) HasColumns(columns []plugins.Column) bool {
	return !slices.ContainsFunc(columns, func(c plugins.Column) bool {
		_, exists := p.Facts["column "+c.Name]
		return !exists && c.Constant == nil
	})
}

// describesFiles reports whether the facts show each change of TableState.Storage.
func describesFiles(facts map[string]cdc.Fact) bool {
	for _, fact := range facts {
		if fact.IsFile {
			return true
		}
	}
	return false
}

// keepsRowsSince differs from the rule of a history in three points:
//
//   - A new partition is a gap. A sync takes the end of the log after its look at the catalog, and has not read the rows of a
//     partition that was created in between.
//   - A unique key that was dropped is a gap, even if it is back. Two rows may have had one key meanwhile.
//   - A dropped column is no gap, because a sync does not need its last values.
func (p *Part) keepsRowsSince(earlier cdc.TableState, found DDLClassification) bool {
	if slices.ContainsFunc(earlier.UniqueKeys, func(key string) bool { return !slices.Contains(p.UniqueKeys, key) }) {
		return false
	}
	for name, fact := range p.Facts {
		if _, existed := earlier.Facts[name]; fact.IsFile && !existed {
			return false
		}
	}
	harmless := map[string]bool{}
	maps.Copy(harmless, found.Harmless)
	for _, name := range found.Dropped {
		harmless[name] = true
	}
	return p.GapSince(earlier, harmless) == ""
}
