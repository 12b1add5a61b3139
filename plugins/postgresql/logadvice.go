package postgresql

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the SQL that weft advises for publishing tables. It must keep them writable. The server refuses UPDATE
// and DELETE in a published table that has no replica identity, or whose identity has a column that is not published.
//
// So the advice lists tables and partitions one by one, which publishes no later table. And it gives each of them a full
// replica identity first, which is the only one that outlives a dropped primary key.

// The values of attgenerated. No publication has virtual columns.
const (
	storedColumn  = "s"
	virtualColumn = "v"
)

const publishStored = "(publish_generated_columns = stored)"

// virtualColumnCaution gives the reason for a full replica identity, and names the one schema change that it does not outlive.
const virtualColumnCaution = "With REPLICA IDENTITY FULL, the updates and deletes of a published table never fail for lack of a key. " +
	"If you later add a virtual column to such a table, first set REPLICA IDENTITY DEFAULT"

// candidate is a member that the advice may name.
type candidate struct {
	member
	candidateFacts
}

// candidateFacts is a row of candidatesQuery.
type candidateFacts struct {
	ID                                       uint32
	Schema, Table, ParentSchema, ParentTable string
	Account                                  string
	// IsCovered says that the publication has the member without listing it, as soon as that is permanent.
	IsCovered bool
	// OthersPublishAny says that another publication has its updates or deletes, and OthersPublishBoth that one has both.
	OthersPublishAny, OthersPublishBoth bool
	RefersToUnlogged                    bool
}

// candidatesQuery takes object ids, the name of the publication, and a condition that the publication p lists the
// schema of the table a.
const candidatesQuery = `SELECT to_json(described) FROM (SELECT c.oid::bigint AS id, n.nspname AS schema, c.relname AS table,
		parentSchema, parentTable, current_user AS account, isCovered, othersPublishAny, othersPublishBoth,
		` + refersToUnlogged + ` AS refersToUnlogged
	FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
	LEFT JOIN LATERAL (SELECT s.nspname, a.relname FROM pg_inherits JOIN pg_class a ON a.oid = inhparent
		JOIN pg_namespace s ON s.oid = a.relnamespace WHERE inhrelid = c.oid LIMIT 1) parent (parentSchema, parentTable) ON true,
	LATERAL (WITH RECURSIVE above (id) AS (SELECT c.oid UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = id WHERE c.relispartition)
		SELECT bool_or(pubname = %[2]s) AS isCovered, bool_or(pubname <> %[2]s AND (pubupdate OR pubdelete)) AS othersPublishAny,
			bool_or(pubname <> %[2]s AND pubupdate AND pubdelete) AS othersPublishBoth
		FROM above, LATERAL (SELECT relnamespace FROM pg_class WHERE oid = id LIMIT 1) a, pg_publication p
		WHERE puballtables OR %[3]s OR (SELECT true FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = id)) publications
	WHERE c.oid = ANY ('{%[1]s}'::oid[])) described`

// candidatesOf describes the members of some tables, as they stand to a publication. It sends at most one query.
func (l *changeLog) candidatesOf(ctx context.Context, tables []*loggedTable, publication string) ([][]candidate, error) {
	var ids []string
	for _, t := range tables {
		for _, m := range t.members {
			ids = append(ids, fmt.Sprint(m.OID))
		}
	}
	candidates := make([][]candidate, len(tables))
	if ids == nil {
		return candidates, nil
	}
	hasSchema := pick.If(l.version >= schemaPublicationVersion,
		"EXISTS (SELECT FROM pg_publication_namespace WHERE pnpubid = p.oid AND pnnspid = a.relnamespace)", "false")
	rows, err := l.query(ctx, "SELECT set_config('jit', 'off', true); "+
		fmt.Sprintf(candidatesQuery, strings.Join(ids, ","), sqltext.QuoteText(publication), hasSchema))
	if err != nil {
		return nil, err
	}
	facts := map[uint32]candidateFacts{}
	for _, row := range rows {
		var f candidateFacts
		if err := json.Unmarshal([]byte(*row[0]), &f); err != nil {
			return nil, fmt.Errorf("describe the tables that are not published: %w", err)
		}
		facts[f.ID] = f
	}
	for i, t := range tables {
		for _, m := range t.members {
			if f, exists := facts[m.OID]; exists {
				candidates[i] = append(candidates[i], candidate{m, f})
			}
		}
	}
	return candidates, nil
}

// quoted names the candidate for a session with any search_path.
func (c candidate) quoted() string { return quote(c.Schema) + "." + quote(c.Table) }

// hasGenerated reports whether a member has a generated column of a kind, in a server whose publications mind that.
func (l *changeLog) hasGenerated(m member, kind string) bool {
	return l.version >= generatedPublicationVersion && slices.Contains(slices.Collect(maps.Values(m.Generated)), kind)
}

// publishing has the parts of the SQL that publishes some members.
type publishing struct {
	// prepare are the statements that must run before the publication lists the names.
	prepare, names []string
	// needsStored says that the publication must have stored generated columns, be it only those of a later migration.
	needsStored bool
	// whyOnlyKeyed says why a member cannot have a full replica identity. UPDATE then fails while its key is dropped.
	whyOnlyKeyed string
	// lacksKey says that such a member has no key as its replica identity, so UPDATE would fail at once.
	lacksKey bool
}

// publishingOf plans to publish the members that have rows.
func (l *changeLog) publishingOf(members []candidate) (p publishing) {
	for _, c := range members {
		if c.Kind == "p" { // listing it would publish later partitions, which do not inherit a full replica identity
			continue
		}
		hasKey, isFull := c.Identity != nil, c.IsFull
		switch {
		case c.OthersPublishBoth && (hasKey || isFull):
			// A second publication refuses no further write, and the subscribers of the first keep their identity.
		case l.hasGenerated(c.member, virtualColumn):
			p.whyOnlyKeyed = "a virtual column rules out a full replica identity"
			p.lacksKey = p.lacksKey || !hasKey
		case c.OthersPublishAny && hasKey:
			p.whyOnlyKeyed = "a full replica identity may not fit another publication"
		case !isFull:
			p.prepare = append(p.prepare, "ALTER TABLE "+c.quoted()+" REPLICA IDENTITY FULL")
			isFull = true
		}
		if !c.IsPermanent {
			p.prepare = append(p.prepare, "ALTER TABLE "+c.quoted()+" SET LOGGED")
		}
		if !c.IsCovered {
			p.names = append(p.names, c.quoted())
		}
		p.needsStored = p.needsStored || l.version >= generatedPublicationVersion &&
			(isFull || slices.ContainsFunc(c.Identity, func(name string) bool { return c.Generated[name] == storedColumn }))
	}
	return p
}

// statements returns the SQL for an existing publication.
func (p publishing) statements(publication string, hasStored bool) []string {
	var statements []string
	alter := "ALTER PUBLICATION " + quote(publication)
	if p.needsStored && !hasStored {
		statements = append(statements, alter+" SET "+publishStored)
	}
	statements = append(statements, p.prepare...)
	if p.names != nil {
		statements = append(statements, alter+" ADD TABLE "+strings.Join(p.names, ", "))
	}
	return statements
}

// createPublication returns the sentences of a hint that create a publication of those tables for which that is harmless.
func (l *changeLog) createPublication(ctx context.Context, name string) (plugins.Advice, error) {
	var tables []*loggedTable
	for _, t := range l.tables {
		// A published columnar table refuses even INSERT.
		if len(t.members) > 0 && !slices.ContainsFunc(t.members, func(m member) bool { return m.whyNotOrdinary() != "" }) {
			tables = append(tables, t)
		}
	}
	candidates, err := l.candidatesOf(ctx, tables, name)
	if err != nil {
		return remedy.None, err
	}
	var harmless []candidate
	for _, members := range candidates {
		if l.publishingOf(members).whyOnlyKeyed == "" {
			harmless = append(harmless, members...)
		}
	}
	slices.SortFunc(harmless, func(a, b candidate) int { return cmp.Compare(a.quoted(), b.quoted()) })
	harmless = slices.CompactFunc(harmless, func(a, b candidate) bool { return a.OID == b.OID }) // a job may also name a partition
	lead, create := "As the owner of the tables, run: ", "CREATE PUBLICATION "+quote(name)
	if l.version >= generatedPublicationVersion {
		lead = virtualColumnCaution + ". " + lead
		create += " WITH " + publishStored
	}
	statements := append([]string{create}, l.publishingOf(harmless).statements(name, true)...)
	return remedy.Hint("%s%s", lead, remedy.SQL(strings.Join(statements, "; "))), nil
}

// addRemedies sets cdc.TableState.Remedy for the tables that are not in the log.
func (l *changeLog) addRemedies(ctx context.Context, tables []*loggedTable) error {
	tables = slices.DeleteFunc(slices.Clone(tables), func(t *loggedTable) bool { return t.Unlogged == "" || !t.mayBeLogged() })
	candidates, err := l.candidatesOf(ctx, tables, l.publication)
	if err != nil {
		return err
	}
	for i, t := range tables {
		var caution string
		if t.Remedy, caution = l.remedyOf(candidates[i]); caution != "" {
			t.Unlogged += ". " + caution
		}
	}
	return nil
}

// mayBeLogged reports whether each member is an ordinary table, or becomes one by SET LOGGED.
func (t *loggedTable) mayBeLogged() bool {
	return !slices.ContainsFunc(t.members, func(m member) bool {
		m.IsPermanent = m.IsPermanent || m.Kind == "r"
		return m.whyNotOrdinary() != ""
	})
}

// remedyOf returns the SQL or the step that brings a table into the log, and what to know before that.
func (l *changeLog) remedyOf(members []candidate) (remedy, caution string) {
	var missing []candidate
	for _, c := range members {
		switch {
		case c.IsDetaching:
			return "ALTER TABLE " + quote(c.ParentSchema) + "." + quote(c.ParentTable) + " DETACH PARTITION " + c.quoted() + " FINALIZE", ""
		case c.IsRoot && c.HasPolicy:
			return "if the account and the target may have all rows of all tables, run: ALTER ROLE " + quote(c.Account) + " BYPASSRLS", ""
		case c.IsFiltered, c.Kind == "p" && c.IsPublished: // changing the publication would change what its subscribers get
			return "add --reader publication=" + l.publication + "_all; weft then prints the SQL that creates it", ""
		case !c.IsPermanent && c.OthersPublishAny:
			return "", "Another publication would get it once it is permanent"
		case !c.IsPermanent && c.RefersToUnlogged:
			return "first make the unlogged tables permanent to which its foreign keys refer; if they refer back to it, drop those keys meanwhile", ""
		case c.Kind != "p" && !c.IsPublished:
			missing = append(missing, c)
		}
	}
	if missing == nil {
		return "", ""
	}
	p, hasStored := l.publishingOf(missing), missing[0].PublishesStored
	if p.lacksKey {
		return "give it a primary key as its replica identity; weft then prints the SQL that publishes it",
			"Publishing would make UPDATE fail, because " + p.whyOnlyKeyed
	}
	var cautions []string
	remedy = strings.Join(p.statements(l.publication, hasStored), "; ")
	if p.whyOnlyKeyed != "" {
		cautions = append(cautions, "Publishing would make UPDATE fail while its key is dropped, because "+p.whyOnlyKeyed)
		remedy = "only if no schema change updates or deletes rows while it replaces the key: " + remedy
	} else if p.needsStored {
		cautions = append(cautions, virtualColumnCaution)
	}
	if p.needsStored && !hasStored {
		cautions = append(cautions, "The publication needs a new option, which is a gap for its other tables")
	}
	return remedy, strings.Join(cautions, ". ")
}

// fullIdentityHarmsQuery takes a table. It says whether some publication may leave out one of its columns.
const fullIdentityHarmsQuery = `SELECT EXISTS (SELECT FROM pg_publication p WHERE (pubupdate OR pubdelete) AND (
	EXISTS (SELECT FROM pg_publication_rel r WHERE prpubid = p.oid AND prrelid = %[1]s AND to_jsonb(r)->>'prattrs' IS NOT NULL)
	OR to_jsonb(p)->>'pubgencols' IS NOT NULL AND EXISTS (SELECT FROM pg_attribute g WHERE attrelid = %[1]s
		AND to_jsonb(g)->>'attgenerated' NOT IN ('', to_jsonb(p)->>'pubgencols'))))`
