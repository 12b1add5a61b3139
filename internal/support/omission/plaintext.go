package omission

import (
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// A plugin may fill only Definition.Omitted, and so may a stored plan. This file is the only code that searches these texts.

// plainSubjects has the first words of such texts. They must not follow later changes of the messages.
// The first match counts.
var plainSubjects = []struct {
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

// readPlainText returns the omission that a text describes. A name ends at the first colon, unless it is likelyName, which
// may contain colons.
func readPlainText(text, likelyName string) plugins.Omission {
	for _, subject := range plainSubjects {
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
