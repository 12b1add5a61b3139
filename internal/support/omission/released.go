package omission

import (
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// The plans of weft 0.6.0 and the definitions of other modules' plugins have only the texts of their omissions. This file
// is the only code that searches these texts.

// releasedSubjects has the first words of the texts of weft 0.6.0. They must not follow later changes of the messages.
// The first match counts.
var releasedSubjects = []struct {
	words   string
	kind    Kind
	hasName bool
}{
	{"primary key", PrimaryKey, false},
	{"child tables: their rows are read as those of the parent", ChildRows, false},
	{"index ", Index, true},
	{"foreign key ", ForeignKey, true},
	{"check constraint ", Check, true},
	{"column ", Column, true},
	{"type of column ", Type, true},
	{"collation of column ", Collation, true},
	{"default of column ", Default, true},
	{"expression of column ", Expression, true},
	{"counter of column ", Sequence, true},
	{"NOT NULL of ", NotNull, true},
	{"type of", Type, false},
	{"collation of", Collation, false},
	{"default of", Default, false},
	{"counter of", Sequence, false},
}

// readReleased returns the omission that a text describes. A name ends at the first colon, unless it is likelyName, which
// may contain colons.
func readReleased(text, likelyName string) plugins.Omission {
	for _, subject := range releasedSubjects {
		rest, isMatch := strings.CutPrefix(text, subject.words)
		if !isMatch {
			continue
		}
		name, why, _ := strings.Cut(rest, ":")
		if after, isLikely := strings.CutPrefix(rest, likelyName+":"); isLikely {
			name, why = likelyName, after
		}
		o := plugins.Omission{Kind: subject.kind, Text: text}
		if subject.hasName {
			o.Name, o.Why = name, strings.TrimPrefix(why, " ")
		}
		return o
	}
	return Note(text)
}
