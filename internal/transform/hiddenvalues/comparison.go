package hiddenvalues

import (
	"hash/maphash"
	"strings"
	"unicode"
)

const (
	// A comparison has seen enough of the shown column after so many different values, or so many phrases in them.
	enoughValues, enoughPhrases = 100_000, 1_000_000
	// One word may be equal by chance, as a person is named like a colour. It counts from leastWords matches on, or from
	// one value in leastShare.
	leastWords, leastShare = 3, 10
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

// Comparison gets the values of a shown column, and then those of a hidden one.
type Comparison struct {
	seed maphash.Seed
	// values has the hashes of the shown values, and phrases those of the runs of words in them.
	values, phrases map[uint64]bool
	shown, hidden   formCount
	equalWords      map[uint64]bool
	isCopied        bool
}

// NewComparison returns an empty Comparison.
func NewComparison() *Comparison {
	return &Comparison{seed: maphash.MakeSeed(), values: map[uint64]bool{}, phrases: map[uint64]bool{}, equalWords: map[uint64]bool{}}
}

// hash ignores where the words end, so that 555-0100 equals 5550100.
func (c *Comparison) hash(words []string) uint64 {
	return maphash.String(c.seed, strings.Join(words, ""))
}

// AddShown reports whether it takes more values.
func (c *Comparison) AddShown(value string) bool {
	words := Words(value)
	if len(words) > 0 && !c.values[c.hash(words)] {
		c.values[c.hash(words)] = true
		c.shown[formOf(value)]++
		for phrase := range Phrases(words) {
			c.phrases[c.hash(phrase)] = true
		}
	}
	return len(c.values) < enoughValues && len(c.phrases) < enoughPhrases
}

// AddHidden reports whether a further value could change the verdict.
func (c *Comparison) AddHidden(value string) bool {
	words := Words(value)
	if len(words) == 0 {
		return true
	}
	hash, form := c.hash(words), formOf(value)
	c.hidden[form]++
	switch {
	case len(words) > 1 || form != plainWords:
		c.isCopied = c.isCopied || c.phrases[hash]
	case c.values[hash]:
		c.equalWords[hash] = true
		c.isCopied = c.isCopied || len(c.equalWords) >= leastWords || leastShare*len(c.equalWords) >= len(c.values)
	}
	return !c.isCopied
}

// HasShownValues is false if the shown column is empty.
func (c *Comparison) HasShownValues() bool { return len(c.values) > 0 }

// Verdict is the result of a Comparison.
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

// Verdict follows the last value.
func (c *Comparison) Verdict() Verdict {
	haveBoth := func(f form) bool { return c.shown.isUsual(f) && c.hidden.isUsual(f) }
	switch {
	case c.isCopied:
		return Copied
	case c.shown == formCount{} || c.hidden == formCount{}:
		return Unknown
	case haveBoth(mailAddress) || haveBoth(code):
		return SameForm
	}
	return Unrelated
}
