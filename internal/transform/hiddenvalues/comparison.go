package hiddenvalues

import (
	"hash/maphash"
	"strings"
	"unicode"
)

const (
	// Fewer matches than leastMatches occur by chance, and so do those of less than one value in leastShare: a few people are
	// named like a colour or a town.
	leastMatches, leastShare = 3, 10
	// leastBytes is the length from which a value counts in a column of another name.
	leastBytes = 5
	// codeDigits tell a phone number, an account or a hash from a name with a number.
	codeDigits = 5
)

// form tells secrets of one kind, although no value is equal.
type form int

const (
	plainWords form = iota
	mailAddress
	code
	forms
)

func formOf(value string) form {
	digits := 0
	for _, r := range value {
		if unicode.IsDigit(r) {
			digits++
		}
	}
	switch {
	case strings.Contains(value, "@"):
		return mailAddress
	case digits >= codeDigits:
		return code
	}
	return plainWords
}

// formCount has the number of values of each form.
type formCount [forms]int

func (c formCount) isUsual(f form) bool {
	return c[f] > 0 && leastShare*c[f] >= c[plainWords]+c[mailAddress]+c[code]
}

// Index has the hashes of the values of some hidden columns, which the caller numbers. Once it is filled, any number of
// goroutines may compare shown columns with it.
type Index struct {
	seed    maphash.Seed
	entries map[uint64]entry
	// long counts the different values of each column that have leastBytes.
	long  map[int]int
	forms formCount
}

// entry describes a hidden value, with the first column that has it.
type entry struct {
	column int32
	// isWord says that the value is one plain word, and isShort that it lacks leastBytes.
	isWord, isShort bool
}

// NewIndex returns an empty Index.
func NewIndex() *Index {
	return &Index{seed: maphash.MakeSeed(), entries: map[uint64]entry{}, long: map[int]int{}}
}

// hash ignores where the words end, so that 555-0100 equals 5550100.
func (x *Index) hash(words []string) uint64 { return maphash.String(x.seed, strings.Join(words, "")) }

// Add takes a value of a hidden column.
func (x *Index) Add(column int, value string) {
	words := Words(value)
	if len(words) == 0 {
		return
	}
	hash, form := x.hash(words), formOf(value)
	x.forms[form]++
	if _, isKnown := x.entries[hash]; isKnown {
		return
	}
	e := entry{column: int32(column), isWord: len(words) == 1 && form == plainWords, isShort: len(words) == 1 && len(words[0]) < leastBytes}
	if x.entries[hash] = e; !e.isShort {
		x.long[column]++
	}
}

// IsEmpty reports whether the hidden columns have no value.
func (x *Index) IsEmpty() bool { return len(x.entries) == 0 }

// Comparison looks for the hidden values in one shown column.
type Comparison struct {
	*Index
	values map[uint64]bool
	shown  formCount
	// found has the hidden values that are a shown one, or that have several words and are inside one.
	found map[uint64]bool
	// words has the hidden words inside short values, as a first name is in a full name. withWords counts these values.
	words     map[uint64]bool
	withWords int
}

// Compare returns a Comparison that has no shown value yet.
func (x *Index) Compare() *Comparison {
	return &Comparison{Index: x, values: map[uint64]bool{}, found: map[uint64]bool{}, words: map[uint64]bool{}}
}

// AddShown takes a value of the shown column.
func (c *Comparison) AddShown(value string) {
	words := Words(value)
	whole := c.hash(words)
	if len(words) == 0 || c.values[whole] {
		return
	}
	c.values[whole] = true
	c.shown[formOf(value)]++
	hasWord := false
	for phrase := range Phrases(words) {
		hash := c.hash(phrase)
		switch e, isHidden := c.entries[hash]; {
		case !isHidden:
		case hash == whole || !e.isWord:
			c.found[hash] = true
		case len(words) <= mostWords && !e.isShort:
			c.words[hash], hasWord = true, true
		}
	}
	if hasWord {
		c.withWords++
	}
}

// HasShownValues is false if the shown column is empty.
func (c *Comparison) HasShownValues() bool { return len(c.values) > 0 }

// Origin returns a hidden column of which the shown one has so many values that it is no chance. It serves columns of any name.
func (c *Comparison) Origin() (column int, isCopied bool) {
	matches := map[int]int{}
	for hash := range c.found {
		if e := c.entries[hash]; !e.isShort {
			matches[int(e.column)]++
		}
	}
	for hash := range c.words {
		if 2*c.withWords >= len(c.values) && !c.found[hash] {
			matches[int(c.entries[hash].column)]++
		}
	}
	for other, count := range matches {
		isEnough := count >= max(min(leastMatches, c.long[other]), min(c.long[other], len(c.values))/leastShare)
		if isEnough && (!isCopied || other < column) {
			column, isCopied = other, true
		}
	}
	return column, isCopied
}

// Verdict is the result of a Comparison for a column that has the name of the hidden ones.
type Verdict int

// The verdicts.
const (
	// Unknown says that one of the columns has no value.
	Unknown Verdict = iota
	// Unrelated columns share only their name.
	Unrelated
	// SameForm says that both columns have e-mail addresses, or codes such as phone numbers.
	SameForm
	// Copied says that the shown column has hidden values.
	Copied
)

// Verdict follows the last value. The name is evidence itself, so one value of several words is enough.
func (c *Comparison) Verdict() Verdict {
	hasPhrase := false
	for hash := range c.found {
		hasPhrase = hasPhrase || !c.entries[hash].isWord
	}
	haveBoth := func(f form) bool { return c.shown.isUsual(f) && c.forms.isUsual(f) }
	switch {
	case !c.HasShownValues() || c.IsEmpty():
		return Unknown
	case hasPhrase || len(c.found) >= leastMatches || leastShare*len(c.found) >= len(c.values):
		return Copied
	case haveBoth(mailAddress) || haveBoth(code):
		return SameForm
	}
	return Unrelated
}
