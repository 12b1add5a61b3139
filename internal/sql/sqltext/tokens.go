package sqltext

import (
	"slices"
	"strings"
)

// Tokens is a part of a statement, without its comments. The methods that begin with Skip or Read move past the tokens
// that they take. All others leave the list as it is. Words are compared without regard to case.
type Tokens []Token

// Tokens scans a statement.
func (s Syntax) Tokens(sql string) (tokens Tokens) {
	for t := range s.Scan(sql) {
		if t.Kind != Comment {
			tokens = append(tokens, t)
		}
	}
	return tokens
}

// Text returns the part of the statement from the first token to the last, as it is written.
func (s Tokens) Text() string {
	if len(s) == 0 {
		return ""
	}
	first, last := s[0], s[len(s)-1]
	return first.statement[first.Offset : last.Offset+len(last.Text)]
}

// IsEmpty reports whether no token is left.
func (s Tokens) IsEmpty() bool { return len(s) == 0 }

// IsUnterminated reports whether a quote or a comment has no end.
func (s Tokens) IsUnterminated() bool {
	return slices.ContainsFunc(s, func(t Token) bool { return t.Kind == Unterminated })
}

// Index returns the place of the first token that is one of the words, or -1.
func (s Tokens) Index(words ...string) int {
	return slices.IndexFunc(s, func(t Token) bool { return t.is(words...) })
}

// Has reports whether any token is one of the words.
func (s Tokens) Has(words ...string) bool { return s.Index(words...) >= 0 }

// Begins reports whether the first token is one of the words.
func (s Tokens) Begins(words ...string) bool { return len(s) > 0 && s[0].is(words...) }

// HasPrefix reports whether the list begins with all the words, in their order.
func (s Tokens) HasPrefix(words ...string) bool {
	return len(s) >= len(words) && slices.EqualFunc(s[:len(words)], words, func(t Token, word string) bool { return t.is(word) })
}

// From returns the list without its first n tokens. It may have fewer.
func (s Tokens) From(n int) Tokens { return s[min(n, len(s)):] }

// UpTo returns the tokens that precede rest, which is an end of the list.
func (s Tokens) UpTo(rest Tokens) Tokens { return s[:len(s)-len(rest)] }

// Cut splits the list before the first of the words that stands outside of parentheses. from is empty if there is none.
func (s Tokens) Cut(words ...string) (before, from Tokens) {
	depth := 0
	for i, t := range s {
		if t.Text == ")" {
			depth--
		}
		if depth <= 0 && t.is(words...) {
			return s[:i], s[i:]
		}
		if t.Text == "(" {
			depth++
		}
	}
	return s, nil
}

// Group returns the content of the first parentheses, and what follows them.
func (s Tokens) Group() (inner, rest Tokens) {
	_, from := s.Cut("(")
	inner, rest = from.Cut(")")
	return inner.From(1), rest.From(1)
}

// Items splits the list at the commas outside of parentheses. It returns one item more than there are commas.
func (s Tokens) Items() (items []Tokens) {
	for {
		item, rest := s.Cut(",")
		items = append(items, item)
		if rest.IsEmpty() {
			return items
		}
		s = rest[1:]
	}
}

// List splits the list at the commas outside of parentheses. It leaves out an empty item at the end.
func (s Tokens) List() []Tokens {
	items := s.Items()
	if last := len(items) - 1; items[last].IsEmpty() {
		return items[:last]
	}
	return items
}

// SplitBefore cuts a list of attributes before each of the words. The word that follows NOT, DEFAULT or ON begins nothing.
func (s Tokens) SplitBefore(words ...string) (parts []Tokens) {
	for !s.IsEmpty() {
		first := 1
		if s.Begins("NOT", "DEFAULT", "ON") && !s.From(1).Begins("(") {
			first = 2
		}
		_, rest := s.From(first).Cut(words...)
		parts = append(parts, s.UpTo(rest))
		s = rest
	}
	return parts
}

// Name returns the first token without its quotes. Quotes stay if they are empty, or if a backslash escapes one inside.
func (s Tokens) Name() string {
	if len(s) == 0 {
		return ""
	}
	text := s[0].Text
	if s[0].Kind == Quoted {
		text, _ = Quotes(text[0]).Unquote(text)
	}
	return text
}

// Names returns the name with which each item of a list begins.
func (s Tokens) Names() (names []string) {
	for _, item := range s.List() {
		names = append(names, item.Name())
	}
	return names
}

// Mentions reports whether the list has a name. A string and the name of a function do not count.
func (s Tokens) Mentions(name string) bool {
	for ; !s.IsEmpty(); s = s[1:] {
		isString := s[0].Text[0] == '\''
		isCall := s[0].Kind != Quoted && s.From(1).Begins("(")
		if !isString && !isCall && strings.EqualFold(s.Name(), name) {
			return true
		}
	}
	return false
}

// Canonical is equal for two lists that differ only in spaces, in case, and in the quotes of names.
func (s Tokens) Canonical() string {
	words := make([]string, len(s))
	for i, t := range s {
		words[i] = t.Text
		if t.Text[0] != '\'' {
			words[i] = strings.ToLower(s[i:].Name())
		}
	}
	return strings.Join(words, " ")
}

// Skip takes the first token if it is one of the words, and reports whether it was.
func (s *Tokens) Skip(words ...string) bool {
	if !s.Begins(words...) {
		return false
	}
	s.SkipToken()
	return true
}

// SkipAll takes tokens while they are among the words.
func (s *Tokens) SkipAll(words ...string) {
	for s.Skip(words...) {
	}
}

// SkipToken takes the first token, if there is one.
func (s *Tokens) SkipToken() { *s = s.From(1) }

// ReadGroup takes a part in parentheses, and returns its content. It takes nothing if none begins here, or if it has no end.
func (s *Tokens) ReadGroup() Tokens {
	if !s.Begins("(") {
		return nil
	}
	group, rest := s.Cut(")")
	if rest.IsEmpty() {
		return nil
	}
	*s = rest[1:]
	return group[1:]
}

// ReadName takes a name, and returns it without its quotes. It returns "" at the end of the list.
func (s *Tokens) ReadName() string {
	if s.IsEmpty() {
		return ""
	}
	if parts := (*s)[:1].SplitDots(); len(parts) > 1 {
		*s = slices.Concat(parts, (*s)[1:])
	}
	t := (*s)[0]
	s.SkipToken()
	return t.value()
}

// ReadTable takes the name of a table, and an IF EXISTS or IF NOT EXISTS before it.
func (s *Tokens) ReadTable(defaultSchema string) (schema, name string) {
	s.SkipAll("IF", "NOT", "EXISTS", ".")
	name = s.ReadName()
	if s.Skip(".") {
		return name, s.ReadName()
	}
	return defaultSchema, name
}

// SplitDots returns a copy in which each dot is a token of its own. The scanner takes a name such as 2024db.t for one number.
func (s Tokens) SplitDots() (split Tokens) {
	for _, t := range s {
		for t.Kind == Word && strings.Contains(t.Text, ".") {
			name, rest, _ := strings.Cut(t.Text, ".")
			if name != "" {
				split = append(split, Token{Word, name, t.Offset, t.statement})
			}
			dot := t.Offset + len(name)
			split = append(split, Token{Symbol, ".", dot, t.statement})
			t.Text, t.Offset = rest, dot+1
		}
		if t.Text != "" {
			split = append(split, t)
		}
	}
	return split
}
