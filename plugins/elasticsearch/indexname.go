package elasticsearch

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// indexName is the writer's setting index: a name, or prefix{column|pattern}suffix.
type indexName struct {
	prefix, column, suffix string
	pattern                *textfile.DatePattern
}

func parseIndexName(text string) (n indexName, err error) {
	prefix, rest, dated := strings.Cut(text, "{")
	if !dated || strings.HasPrefix(text, "<") {
		return indexName{prefix: text}, checkIndexName(text)
	}
	inside, suffix, closed := strings.Cut(rest, "}")
	column, pattern, both := strings.Cut(inside, "|")
	if !closed || !both || prefix == "" || strings.Contains(suffix, "{") {
		return n, errors.New("must have the form name-{column|yyyy.MM.dd}")
	}
	n = indexName{prefix: prefix, column: column, suffix: suffix}
	if n.pattern, err = textfile.NewDatePattern(pattern); err != nil {
		return n, fmt.Errorf("has a wrong %w", err)
	}
	return n, checkIndexName(n.example())
}

// checkIndexName accepts only the name of exactly one index. In a URL, other texts could
// select many indices or another API call.
func checkIndexName(name string) error {
	switch {
	case name == "":
		return errors.New("is empty")
	case name[0] == '<':
		return errors.New("uses date math, which can name another index when the run is resumed; put the date in with a variable")
	case len(name) > 255:
		return errors.New("is longer than 255 bytes")
	case strings.ContainsAny(name, `\/*?"<>|,#:`) || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' }):
		return errors.New(`must not contain a space or any of \ / * ? " < > | , : #`)
	case strings.ContainsAny(name[:1], "_-+") || name == "." || name == "..":
		return errors.New("must not begin with _, - or +, and must not be . or two dots")
	}
	return nil
}

func (n indexName) dated() bool { return n.pattern != nil }

// wildcard matches all indices that the job can write.
func (n indexName) wildcard() string {
	if !n.dated() {
		return n.prefix
	}
	return n.prefix + "*" + n.suffix
}

// example is the name of one index that the job can write.
func (n indexName) example() string {
	if !n.dated() {
		return n.prefix
	}
	return string(n.append(nil, time.Unix(0, 0).UTC()))
}

func (n indexName) append(dst []byte, t time.Time) []byte {
	return append(n.pattern.AppendTime(append(dst, n.prefix...), t), n.suffix...)
}

// matches says that the job can write an index of this name. The wildcard also finds others.
func (n indexName) matches(name string) bool {
	if !n.dated() {
		return true
	}
	_, ok := n.pattern.Append(nil, []byte(strings.TrimSuffix(strings.TrimPrefix(name, n.prefix), n.suffix)), false)
	return ok
}
