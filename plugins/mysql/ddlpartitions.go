package mysql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// The partitions of a table follow those of its source in two steps, and neither removes a row. Before the rows the table
// gets a place for each new value. After them it gets exactly the partitions of the source.

// partitioning is a clause that begins with PARTITION BY. The zero value stands for a table without partitions.
type partitioning struct {
	// method is all that precedes the list of partitions.
	method sqltext.Tokens
	parts  []partition
}

// partition is one of those that a partitioning lists.
type partition struct {
	name string
	// declaration lacks the engine, which is always that of the table, and the folders of the source's server.
	declaration string
	// values has the upper bound of a range, or the values of a list. It is empty for a hash, and for MariaDB's DEFAULT.
	values []string
}

func parsePartitioning(c sqltext.Tokens) (p partitioning) {
	rest := c
	for !rest.IsEmpty() && !rest.HasPrefix("(", "PARTITION") {
		rest = rest.From(1)
	}
	p.method = c.UpTo(rest)
	list, _ := rest.Group()
	for _, item := range list.List() {
		part := partition{name: item.From(1).Name(), declaration: withoutPlacement(item)}
		switch bound := item.From(2); {
		case bound.HasPrefix("VALUES", "LESS", "THAN", "MAXVALUE"):
			part.values = []string{"MAXVALUE"}
		case bound.HasPrefix("VALUES", "LESS"):
			inner, _ := bound.Group()
			part.values = []string{inner.Text()}
		case bound.HasPrefix("VALUES", "IN"):
			inner, _ := bound.Group()
			for _, value := range inner.List() {
				part.values = append(part.values, value.Text())
			}
		}
		p.parts = append(p.parts, part)
	}
	return p
}

// withoutPlacement returns the text of a partition without the options that say where it is stored.
func withoutPlacement(c sqltext.Tokens) string {
	var kept []sqltext.Tokens
	for rest := c; !rest.IsEmpty(); {
		length := 0
		switch {
		case rest.HasPrefix("ENGINE", "="), rest.HasPrefix("TABLESPACE", "="):
			length = 3
		case rest.From(1).HasPrefix("DIRECTORY", "="):
			length = 4
		}
		if length > 0 {
			kept = append(kept, c.UpTo(rest))
			c = rest.From(length)
		}
		rest = rest.From(max(length, 1))
	}
	return strings.TrimSpace(joinClauses(append(kept, c), " "))
}

func (p partitioning) text() string {
	if p.parts == nil {
		return p.method.Text()
	}
	return p.method.Text() + " " + partitionList(p.parts)
}

func partitionList(parts []partition) string {
	texts := make([]string, len(parts))
	for i, part := range parts {
		texts[i] = part.declaration
	}
	return "(" + strings.Join(texts, ", ") + ")"
}

func partitionNames(parts []partition) string {
	names := make([]string, len(parts))
	for i, part := range parts {
		names[i] = part.name
	}
	return quotes.QuoteAll(names)
}

func (p partitioning) is(method string) bool { return p.method.HasPrefix("PARTITION", "BY", method) }

// hasBounds reports whether a row can lack a partition.
func (p partitioning) hasBounds() bool { return p.is("RANGE") || p.is("LIST") }

func (p partitioning) hasMethodOf(other partitioning) bool {
	return p.method.Canonical() == other.method.Canonical()
}

func (p partitioning) equals(other partitioning) bool {
	return p.hasMethodOf(other) && slices.EqualFunc(p.parts, other.parts, partition.equals)
}

func (p partition) equals(other partition) bool {
	return scanShown(p.declaration).Canonical() == scanShown(other.declaration).Canonical()
}

// takesAll reports whether the partition takes each row that the earlier ones refuse.
func (p partition) takesAll() bool {
	return p.values == nil || strings.HasPrefix(p.values[0], "MAXVALUE")
}

func valuesOf(parts []partition) (values []string) {
	for _, part := range parts {
		values = append(values, part.values...)
	}
	return values
}

const removePartitioning = "REMOVE PARTITIONING"

// widenPartitions returns the clause after which a table takes all rows that fit want; "" if it does so now.
func widenPartitions(have, want partitioning) string {
	switch {
	case have.method.IsEmpty(), !have.hasBounds() && have.hasMethodOf(want):
		return ""
	case !have.hasMethodOf(want):
		return removePartitioning
	case slices.ContainsFunc(have.parts, partition.takesAll):
		return ""
	}
	known, added := valuesOf(have.parts), want.parts
	if have.is("RANGE") {
		wanted := valuesOf(want.parts)
		if slices.Contains(known, wanted[len(wanted)-1]) {
			return ""
		}
		last := slices.Index(wanted, known[len(known)-1])
		if last < 0 { // only the server can compare bounds
			return removePartitioning
		}
		added = added[last+1:]
	}
	var parts []partition
	for _, part := range added {
		values := slices.DeleteFunc(slices.Clone(part.values), func(value string) bool { return slices.Contains(known, value) })
		isTaken := slices.ContainsFunc(have.parts, func(old partition) bool { return strings.EqualFold(old.name, part.name) })
		switch {
		case part.values == nil:
			return removePartitioning
		case len(values) == 0:
			continue
		case isTaken || len(values) < len(part.values):
			part.declaration = fmt.Sprintf("PARTITION _weft_%d VALUES %s (%s)", len(have.parts)+len(parts), pick.If(have.is("RANGE"), "LESS THAN", "IN"), strings.Join(values, ","))
		}
		parts = append(parts, part)
	}
	return pick.If(parts == nil, "", "ADD PARTITION "+partitionList(parts))
}

// settlePartitions returns the clauses that give a table exactly the partitions of want. Each needs a statement of its own.
func settlePartitions(have, want partitioning, isEmpty func(partition string) (bool, error)) (clauses []string, _ error) {
	switch {
	case have.equals(want):
		return nil, nil
	case want.method.IsEmpty():
		return []string{removePartitioning}, nil
	case !have.hasMethodOf(want) || !have.hasBounds():
		return []string{want.text()}, nil
	}
	var kept, dropped []partition
	for _, part := range have.parts {
		isUnused := false
		if !slices.ContainsFunc(want.parts, part.equals) {
			var err error
			if isUnused, err = isEmpty(part.name); err != nil {
				return nil, err
			}
		}
		list := pick.If(isUnused, &dropped, &kept)
		*list = append(*list, part)
	}
	rest, isPossible := reorganize(kept, want)
	if !isPossible || kept == nil { // the server copies the table, and refuses a row without a partition
		return []string{want.text()}, nil
	}
	if dropped != nil {
		clauses = append(clauses, "DROP PARTITION "+partitionNames(dropped))
	}
	if rest != "" {
		clauses = append(clauses, rest)
	}
	return clauses, nil
}

// reorganize returns the clause that replaces the partitions in which two lists differ. The new ones must take all values
// of the old ones, because REORGANIZE silently deletes the other rows.
func reorganize(old []partition, want partitioning) (clause string, isPossible bool) {
	next := want.parts
	for len(old) > 0 && len(next) > 0 && old[0].equals(next[0]) {
		old, next = old[1:], next[1:]
	}
	if len(old) == 0 {
		return pick.If(len(next) == 0, "", "ADD PARTITION "+partitionList(next)), true
	}
	covers := func(old, next []partition) bool {
		if len(old) == 0 || len(next) == 0 {
			return false
		}
		needed := valuesOf(pick.If(want.is("RANGE"), old[len(old)-1:], old))
		offered := valuesOf(pick.If(want.is("RANGE"), next[len(next)-1:], next))
		hasDefault := slices.ContainsFunc(slices.Concat(old, next), func(p partition) bool { return p.values == nil })
		return !hasDefault && !slices.ContainsFunc(needed, func(value string) bool { return !slices.Contains(offered, value) })
	}
	for covers(old, next) && old[len(old)-1].equals(next[len(next)-1]) && covers(old[:len(old)-1], next[:len(next)-1]) {
		old, next = old[:len(old)-1], next[:len(next)-1]
	}
	return "REORGANIZE PARTITION " + partitionNames(old) + " INTO " + partitionList(next), covers(old, next)
}
