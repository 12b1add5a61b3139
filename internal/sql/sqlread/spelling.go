package sqlread

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A server may return another text than it has got: the interval '60 minutes' comes back as '01:00:00'. A comparison
// therefore lets the server of the target spell the texts of the source first.

// SpellFunc returns the spelling of the server for each of some texts, which are not NULL. The spelling is nil if the column
// would refuse the text, or would lose a part of its value.
type SpellFunc func(ctx context.Context, texts *plugins.Vector) ([]*string, error)

// SpellingDatabase is a Database with types whose texts have several spellings.
type SpellingDatabase interface {
	// Spelling returns nil for a column that keeps each text as it is. It does no I/O for the usual types of texts.
	Spelling(ctx context.Context, t sqlconn.Table, c plugins.Column) (SpellFunc, error)
}

// Speller gives texts the spelling that they would have in the table of a reader. It only reads. It is not safe for
// concurrent use, and the reader must have no open split.
type Speller struct {
	reader *Reader
	known  map[string]SpellFunc // by the name of the column
}

// NewSpeller returns the Speller of the reader's first table. It does no I/O.
func (r *Reader) NewSpeller() *Speller { return &Speller{reader: r, known: map[string]SpellFunc{}} }

// spellBytes is the size of the texts from which the next text begins a new query.
const spellBytes = 256 << 10

// Respell returns the values of texts in the spelling of a column. It returns texts itself if no value changes.
func (s *Speller) Respell(ctx context.Context, c plugins.Column, texts *plugins.Vector) (*plugins.Vector, error) {
	if c.Kind != plugins.KindString || texts.Kind != plugins.KindString || texts.Nulls == texts.Len() {
		return texts, nil
	}
	op := "ask how the server spells the values of column " + c.Name
	spell, err := s.spellingOf(ctx, c)
	if err != nil {
		return nil, s.reader.db.WrapError(op, err)
	}
	if spell == nil {
		return texts, nil
	}
	changed, err := changedSpellings(ctx, spell, texts)
	if err != nil {
		return nil, s.reader.db.WrapError(op, err)
	}
	return replaceTexts(texts, changed), nil
}

func (s *Speller) spellingOf(ctx context.Context, c plugins.Column) (SpellFunc, error) {
	spell, isKnown := s.known[c.Name]
	db, canSpell := s.reader.db.(SpellingDatabase)
	endpoints := s.reader.Job.Endpoints
	if isKnown || !canSpell || len(endpoints) == 0 || len(endpoints[0].Tables) == 0 {
		return spell, nil
	}
	spell, err := db.Spelling(ctx, endpoints[0].Tables[0], c)
	if err == nil {
		s.known[c.Name] = spell
	}
	return spell, err
}

// changedSpellings maps each text that the server spells in another way to that spelling. It asks once for each text.
func changedSpellings(ctx context.Context, spell SpellFunc, texts *plugins.Vector) (map[string]string, error) {
	changed, isAsked := map[string]string{}, map[string]bool{}
	var asked plugins.Vector
	for row := 0; row < texts.Len(); {
		asked.Reset(plugins.KindString)
		for ; row < texts.Len() && len(asked.Data) < spellBytes; row++ {
			if !texts.IsNull(row) && !isAsked[string(texts.Bytes(row))] {
				isAsked[string(texts.Bytes(row))] = true
				asked.AppendBytes(texts.Bytes(row))
			}
		}
		spellings, err := spell(ctx, &asked)
		if err != nil {
			return nil, err
		}
		for i, spelling := range spellings {
			if spelling != nil && *spelling != string(asked.Bytes(i)) {
				changed[string(asked.Bytes(i))] = *spelling
			}
		}
	}
	return changed, nil
}

func replaceTexts(texts *plugins.Vector, changed map[string]string) *plugins.Vector {
	if len(changed) == 0 {
		return texts
	}
	replaced := new(plugins.Vector)
	replaced.Reset(plugins.KindString)
	for row := range texts.Len() {
		if texts.IsNull(row) {
			replaced.AppendNull()
		} else if spelling, ok := changed[string(texts.Bytes(row))]; ok {
			replaced.AppendString(spelling)
		} else {
			replaced.AppendBytes(texts.Bytes(row))
		}
	}
	return replaced
}
