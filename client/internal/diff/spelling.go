package diff

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// targetSpeller lets the server of a target spell the texts of its source. It connects only for a type that needs it.
type targetSpeller struct {
	source, target tableread.Table
	reader         plugins.Reader
	speller        *sqlread.Speller // nil unless the reader is one of SQL
}

// respell returns the texts of the source as the server of the target spells them, for rowdiff.Options.Respell.
func (s *targetSpeller) respell(ctx context.Context, from, to plugins.Column, texts *plugins.Vector) (*plugins.Vector, error) {
	if s.target.Sketch == nil {
		return texts, nil
	}
	isOneSystem := s.source.Options.Spec.Reader.Plugin == s.target.Options.Spec.Reader.Plugin
	if isOneSystem && sqlddl.SameType(from.SourceType, to.SourceType) {
		return texts, nil
	}
	if s.reader == nil {
		reader, err := s.target.NewReader()
		if err != nil {
			return nil, err
		}
		s.reader = reader
		if shared := abilities.OfReader(reader).SQL; shared != nil {
			s.speller = shared.Shared().NewSpeller()
		}
	}
	if s.speller == nil {
		return texts, nil
	}
	return s.speller.Respell(ctx, to, texts)
}

func (s *targetSpeller) close() {
	if s.reader != nil {
		_ = s.reader.Close() // it has only read
	}
}
