package postgresql

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// rangeBound matches the range of a partition by one column, if its bounds are numbers or times.
var rangeBound = lazyregexp.New(`^FOR VALUES FROM \((?:MINVALUE|'?([-+\d:. ]+)'?)\) TO \((?:MAXVALUE|'?([-+\d:. ]+)'?)\)$`)

// partitioningOf returns cdc.TableState.Partitioning. members begins with the root.
func partitioningOf(members []member) *cdc.Partitioning {
	root := members[0]
	if root.Kind != "p" || len(members) > cdc.MaxPartitions {
		return nil
	}
	digest := func(values ...any) string { return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%v", values))) }
	p := &cdc.Partitioning{Column: root.RangeColumn, Rest: digest(root.Storage, slices.Sorted(maps.Values(root.Types)))}
	hasRows := withAncestors(members, func(m member) bool { return !m.IsEmpty })
	for _, m := range members[1:] {
		part := cdc.Partition{Name: strconv.FormatUint(uint64(m.OID), 10), Digest: digest(m.Storage, m.Route),
			HasOnlyLoggedRows: m.isBornInside() && m.hasFirstFile() || !hasRows[m.OID], IsEmpty: m.IsEmpty}
		if bounds := rangeBound().FindStringSubmatch(m.Bound); bounds != nil && m.Parent == root.OID && p.Column != "" {
			part.HasRange, part.From, part.To = true, bounds[1], bounds[2]
		}
		p.Parts = append(p.Parts, part)
	}
	return p
}

// stranger is a relation that Inspect has not seen, and the transaction in which the server has described it.
type stranger struct {
	oid         uint32
	transaction string
}

// noteStranger follows the description of a relation. A read with an end needs no check, because a stream inspects its
// tables after that end.
func (s *readLoop) noteStranger(oid uint32) {
	if s.isEndless && s.relations[oid] == nil && slices.ContainsFunc(s.tables, func(t *loggedTable) bool { return t.members[0].Kind == "p" }) {
		s.strangers = append(s.strangers, stranger{oid, s.change.Transaction})
	}
}

// refuseNewPartitions gives a gap to each table to which a stranger belongs now. Its changes must not be passed over.
func (s *readLoop) refuseNewPartitions(ctx context.Context) error {
	for _, r := range s.strangers {
		if err := s.log.AwaitTransactions(ctx, []string{r.transaction}); err != nil { // it may have created the relation
			return err
		}
		var ancestors string
		err := s.log.scan(ctx, fmt.Sprintf("WITH RECURSIVE above (id) AS (SELECT %d::oid UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = id) "+
			"SELECT string_agg(id::text, ' ') FROM above", r.oid), &ancestors)
		if err != nil {
			return err
		}
		for i, t := range s.tables {
			if slices.Contains(strings.Fields(ancestors), strconv.FormatUint(uint64(t.members[0].OID), 10)) {
				s.sink.Gap(i, "it has just got a new partition")
			}
		}
	}
	s.strangers = nil
	return nil
}
