package postgresql

import (
	"slices"
	"strings"
)

// This file has the SQL that weft advises for publishing tables. It must keep them writable. The server refuses UPDATE
// and DELETE in a published table that has no replica identity, or whose identity has a column that is not published.

// The values of attgenerated. No publication has virtual columns.
const (
	storedColumn  = "s"
	virtualColumn = "v"
)

const publishStored = "(publish_generated_columns = stored)"

func (m member) hasIdentity() bool { return m.IsFull || m.Identity != nil }

// needsGenerated reports whether the server demands that generated columns of a kind are published. A table without a
// replica identity counts as one with a full identity.
func (l *changeLog) needsGenerated(m member, kind string) bool {
	for name, generated := range m.Generated {
		if generated == kind && (m.Identity == nil || slices.Contains(m.Identity, name)) {
			return l.version >= generatedPublicationVersion
		}
	}
	return false
}

// publishable returns loggedTable.publishable. Listing a partitioned table also publishes its future partitions. They
// inherit a primary key, but no other replica identity.
func (l *changeLog) publishable(members []member) (names []string) {
	for _, m := range members {
		if m.whyNotOrdinary() != "" { // a published columnar table refuses even INSERT
			return nil
		}
		if m.Kind == "p" {
			continue
		}
		if !m.hasIdentity() || l.needsGenerated(m, virtualColumn) {
			return nil
		}
		names = append(names, m.Name)
	}
	root := members[0]
	if root.PrimaryKey != "" && (root.Identity != nil || !root.IsDeferred) && l.version >= rootPublicationVersion {
		return []string{root.Name}
	}
	return names
}

// createPublication returns the statement that publishes those inspected tables for which it is harmless.
func (l *changeLog) createPublication(name string) string {
	var names []string
	for _, t := range l.tables {
		names = append(names, t.publishable...)
	}
	slices.Sort(names)
	return "CREATE PUBLICATION " + quote(name) + pick(names == nil, "", " FOR TABLE ") + strings.Join(names, ", ") +
		pick(l.version >= generatedPublicationVersion, " WITH "+publishStored, "")
}

// whyUnpublished says how to publish a table; "" if the publication has all its rows.
func (l *changeLog) whyUnpublished(members []member) string {
	var statements, names []string
	var lacksStored bool
	for _, m := range members {
		switch {
		case m.Kind == "p" || m.IsPublished:
			continue
		case l.needsGenerated(m, virtualColumn):
			return "it is not published. With its virtual column, publishing would make UPDATE fail. " +
				"It first needs a primary key as its replica identity"
		case !m.hasIdentity():
			statements = append(statements, "ALTER TABLE "+m.Name+" REPLICA IDENTITY FULL")
		}
		names = append(names, m.Name)
		lacksStored = lacksStored || l.needsGenerated(m, storedColumn) && !m.PublishesStored
	}
	if names == nil {
		return ""
	}
	why, alter := "it is not published. ", "ALTER PUBLICATION "+quote(l.publication)
	if len(members) > 1 { // a summary joins texts that differ only in names, and this SQL fits no other table
		why += "Each of its partitions or children needs its own statements; -o json has them for all tables. "
	}
	if lacksStored {
		why += "The publication needs a new option for it, which is a gap for its other tables. "
		statements = append(statements, alter+" SET "+publishStored)
	}
	statements = append(statements, alter+" ADD TABLE "+strings.Join(names, ", "))
	return why + "Its owner can run: " + strings.Join(statements, "; ")
}

// fullIdentityHarmsQuery takes a table. It says whether some publication may leave out one of its columns.
const fullIdentityHarmsQuery = `SELECT EXISTS (SELECT FROM pg_publication p WHERE (pubupdate OR pubdelete) AND (
	EXISTS (SELECT FROM pg_publication_rel r WHERE prpubid = p.oid AND prrelid = %[1]s AND to_jsonb(r)->>'prattrs' IS NOT NULL)
	OR to_jsonb(p)->>'pubgencols' IS NOT NULL AND EXISTS (SELECT FROM pg_attribute g WHERE attrelid = %[1]s
		AND to_jsonb(g)->>'attgenerated' NOT IN ('', to_jsonb(p)->>'pubgencols'))))`
