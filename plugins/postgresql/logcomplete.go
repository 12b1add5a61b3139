package postgresql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// This file decides whether all rows of a table have passed the log. It accepts only what is known to be complete.

// accessMethodQuery names the access method of the table c, unless its handler is that of the heap. Version 11 has no other.
const accessMethodQuery = `SELECT amname FROM pg_am WHERE oid = c.relam AND relkind = 'r' AND amhandler::text <> 'heap_tableam_handler'`

// extensionQuery names an extension that has taken over the table c. Citus records that for each table with shards. A
// table that an extension has only created has another kind of dependency.
const extensionQuery = `SELECT extname FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
	WHERE classid = 'pg_class'::regclass AND objid = c.oid AND refclassid = 'pg_extension'::regclass AND deptype <> 'e' LIMIT 1`

// whyNotOrdinary returns "" only for a permanent heap that no extension manages, and for the parent of partitions.
func (m member) whyNotOrdinary() string {
	subject := pick.If(m.IsRoot, "the table", "its partition "+m.Name)
	switch {
	case m.IsChild:
		return "other tables inherit from it"
	case m.Kind != "r" && m.Kind != "p":
		return pick.If(m.IsRoot, "a view or a foreign table has no log", subject+" is a foreign table, which has no log")
	case !m.IsPermanent:
		return subject + " is unlogged"
	case m.AccessMethod != "":
		return subject + " has the access method " + m.AccessMethod + ", and only heap is known to log all rows"
	case m.Extension != "":
		return "the extension " + m.Extension + " manages " + subject + ", and may keep its rows elsewhere"
	}
	return ""
}

// whyUnlogged returns a reason that publishing the member would not remove.
func (m member) whyUnlogged() string {
	switch why := m.whyNotOrdinary(); {
	case why != "":
		return why
	case m.IsDetaching:
		return "its partition " + m.Name + " is half detached"
	case m.IsRoot && m.HasPolicy:
		return "row-level security hides rows, which the log would show"
	case m.IsFiltered:
		return "the publication has only some of its rows or columns"
	case m.Kind == "p" && m.IsPublished:
		return "the publication has publish_via_partition_root, which hides a truncated partition"
	}
	return ""
}

// whyUnpublished returns "" if the publication has each member that has rows.
func whyUnpublished(members []member) string {
	at := slices.IndexFunc(members, func(m member) bool { return m.Kind != "p" && !m.IsPublished })
	switch {
	case at < 0:
		return ""
	case slices.ContainsFunc(members, func(m member) bool { return m.IsPublished }):
		return "its partition " + members[at].Name + " is not published"
	}
	return "it is not published"
}

// isBornInside reports whether a member was created as a partition of its parent, and was published from then on. The
// parent itself may have been attached later.
func (m member) isBornInside() bool {
	// The route has the transaction that created the partition, unless the partition has moved into a published schema.
	return m.IsCreatedAsPartition && (m.Route == "" || slices.Contains(strings.Fields(m.Route), m.Attached))
}

// hasFirstFile reports whether a member was never rewritten. Otherwise it may have got rows while it was unlogged.
func (m member) hasFirstFile() bool {
	return m.Kind == "p" || m.File == strconv.FormatUint(uint64(m.OID), 10)
}

// withAncestors adds all partitioned tables above some members to their object ids.
func withAncestors(members []member, isChosen func(member) bool) map[uint32]bool {
	parents, found := map[uint32]uint32{}, map[uint32]bool{}
	for _, m := range members {
		parents[m.OID] = m.Parent
	}
	for _, m := range members {
		if isChosen(m) {
			for id := m.OID; id != 0 && !found[id]; id = parents[id] {
				found[id] = true
			}
		}
	}
	return found
}

// withDescendants returns some object ids, and those of all partitions below them.
func withDescendants(members []member, ids []uint32) []uint32 {
	for i := 0; i < len(ids); i++ {
		for _, m := range members {
			if m.Parent == ids[i] && !slices.Contains(ids, m.OID) {
				ids = append(ids, m.OID)
			}
		}
	}
	return ids
}
