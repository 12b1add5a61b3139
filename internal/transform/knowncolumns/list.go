// Package knowncolumns remembers which columns a source had, and which of them a job has hidden. It finds the new columns
// that may have the values of a hidden one. It does no I/O.
package knowncolumns

import (
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// List is the stored form of a source's columns, in their order. Each has a short hash of its name, and the letter of its
// role. It has nothing that depends on a hidden value.
type List string

// role says what a job has done with a column.
type role byte

const (
	unknown role = 0
	// A trusted column is shown. It was there at first, has proved to be no copy, or has an expression.
	trusted role = 's'
	// These came later and are shown. So far they had no value, only one such as a default, or too few to trust them.
	empty, constant, sparse role = 'e', 'c', 'f'
	// absent is a name that the job hides, but the source lacks.
	absent role = 'a'
	// The roles of hidden columns tell their types.
	hiddenText, hiddenNumber, hiddenTime, hiddenFlag role = 'T', 'N', 'D', 'B'
)

func (r role) isHidden() bool { return r >= 'A' && r <= 'Z' }

func hiddenRole(c plugins.Column) role {
	switch c.Kind {
	case plugins.KindString, plugins.KindBytes, plugins.KindJSON:
		return hiddenText
	case plugins.KindDate, plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		return hiddenTime
	case plugins.KindBool:
		return hiddenFlag
	}
	return hiddenNumber
}

// canHold reports whether the type of a column suits the values of a hidden one.
func canHold(c plugins.Column, hidden role) bool {
	return hiddenRole(c) == hidden || hiddenRole(c) == hiddenText
}

type entry struct {
	hash string
	role role
}

const (
	entryBytes = 5
	cutMark    = "+"
)

func hashOf(name string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(name)))
	return base64.RawURLEncoding.EncodeToString(sum[:3])
}

func (l List) entries() (entries []entry) {
	for ; len(l) >= entryBytes; l = l[entryBytes:] {
		entries = append(entries, entry{string(l[:entryBytes-1]), role(l[entryBytes-1])})
	}
	return entries
}

func listOf(entries []entry) List {
	var text []byte
	for _, e := range entries {
		text = append(append(text, e.hash...), byte(e.role))
	}
	return List(text)
}

// IsWhole reports whether the list exists, and was not cut.
func (l List) IsWhole() bool { return l != "" && !strings.HasSuffix(string(l), cutMark) }

// HidesAny reports whether the list has a hidden column.
func (l List) HidesAny() bool {
	return slices.ContainsFunc(l.entries(), func(e entry) bool { return e.role.isHidden() })
}

// Cut shortens a list. It forgets shown columns first. These count as new afterwards, so no check is lost.
func (l List) Cut(bytes int) List {
	most := max(bytes-len(cutMark), 0) / entryBytes
	entries := l.entries()
	for i := len(entries) - 1; i >= 0 && len(entries) > most; i-- {
		if entries[i].mayBeForgotten() {
			entries = slices.Delete(entries, i, i+1)
		}
	}
	return listOf(entries[:min(len(entries), most)]) + cutMark
}
