package csvreader

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Some files have ", " between their fields, but leave the space out before an empty field. A job must treat these spaces
// alike in all its files. Otherwise "AB" and " AB" become two keys.

// choosesSpaces reports whether the inference decides about the spaces after a delimiter.
func (s *sampler) choosesSpaces(format textfile.Format) bool {
	return s.found.FieldDelimiter != "" && format.Delimiter > " " && !format.Loose && s.config.CSVReader["trimWhitespace"] == nil
}

// hadSpacedDelimiter reports whether the earlier files had a space after this delimiter.
func (s *sampler) hadSpacedDelimiter(mark string) bool {
	return s.earlier.FieldDelimiter != mark && strings.TrimSpace(s.earlier.FieldDelimiter) == mark
}

// hasStraySpaces reports whether a format would leave spaces in the values of a file that belong to its delimiters.
func (s *sampler) hasStraySpaces(head []byte, format textfile.Format) bool {
	if !s.choosesSpaces(format) || strings.HasSuffix(format.Delimiter, " ") || s.keepsSpaces {
		return false
	}
	spacing := infer.SpacingOf(head, format)
	return spacing == infer.AlwaysSpaced || spacing != infer.NeverSpaced && s.hadSpacedDelimiter(format.Delimiter)
}

// findSpaces follows the choice of the delimiter in the first file. It keeps or drops the spaces, as the earlier files did.
func (s *sampler) findSpaces(name string, head []byte, format textfile.Format) {
	s.spacedDelimiter, s.keepsSpaces = "", false
	if !s.choosesSpaces(format) {
		return
	}
	mark := strings.TrimSpace(format.Delimiter)
	switch {
	case s.earlier.KeepsSpaces && s.earlier.FieldDelimiter == mark:
		if mark != format.Delimiter {
			s.noteEarlier("fieldDelimiter", mark)
		}
		s.found.FieldDelimiter, s.keepsSpaces = mark, true
	case mark != format.Delimiter:
	case s.hasStraySpaces(head, format):
		s.spacedDelimiter = mark + " "
		s.trimValues("spaces follow the delimiters of " + name)
	case s.hadSpacedDelimiter(mark): // a file without any space changes nothing for the next ones
		s.spacedDelimiter = s.earlier.FieldDelimiter
	default:
		s.keepsSpaces = infer.SpacingOf(head, format) == infer.MostlySpaced
	}
}
