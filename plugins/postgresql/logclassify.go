package postgresql

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The log has no statements, so only the catalog can show that a table has kept its values. A new file is harmless
// after VACUUM FULL, CLUSTER and SET TABLESPACE, which move the rows as they are. Any other rewrite is by ALTER TABLE. That
// may have computed new values with USING, or have made the table unlogged for a while.

var _ changelog.DDLClassifier = (*changeLog)(nil)

// fileNotes describe the file of a table or a partition. changelog.Mark.Notes has them by the names of their facts.
type fileNotes struct {
	// Lineage is equal before and after a rewrite only if ALTER TABLE has not made it; "" if nothing shows that.
	Lineage string `json:"lineage,omitempty"`
	// Horizon is the oldest transaction that had not ended.
	Horizon int64 `json:"horizon"`
	// LastColumn is the highest number that a column has had. It is 0 if it is unknown.
	LastColumn int `json:"last_column,omitempty"`
}

// lineageQuery gives fileNotes.Lineage for the table c, which a publication may list as r. ALTER TABLE replaces the TOAST
// table, which the others keep. A listed table cannot become unlogged, and USING updates the row of its column.
const lineageQuery = `CASE WHEN reltoastrelid <> 0 THEN 'toast ' || reltoastrelid WHEN r.oid IS NOT NULL THEN
	(SELECT md5(array_agg(a.xmin::text ORDER BY attnum)::text) FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0) END`

// ClassifyDDL implements changelog.DDLClassifier.
func (l *changeLog) ClassifyDDL(ctx context.Context, t cdc.Table, part *changelog.Part, earlier changelog.Mark) (v changelog.DDLClassification, err error) {
	j := &classification{members: l.tables[t].members, part: part, earlier: earlier.State.Facts, harmless: map[string]bool{},
		signs: gapSigns{described: l.tables[t].described}}
	for name := range j.members[0].Columns {
		if _, existed := j.earlier[name]; !existed {
			j.added = append(j.added, name)
		}
	}
	notes, earlierNotes := map[string]fileNotes{}, map[string]fileNotes{}
	_ = json.Unmarshal(earlier.Notes, &earlierNotes) // without notes no rewrite is harmless
	for _, m := range j.members {
		notes[fileFact(m)] = fileNotes{m.Lineage, m.Horizon, m.LastColumn}
		if m.isStranger(j.earlier) {
			j.signs.strangers = append(j.signs.strangers, m.OID)
		}
		if err := l.classifyFile(ctx, j, m, earlierNotes); err != nil {
			return v, err
		}
	}
	j.signs.strangers = withDescendants(j.members, j.signs.strangers)
	j.classifyAddedColumns()
	v.IsReadable = j.classifyEarlierColumns()
	v.Dropped = j.dropped
	v.Harmless, v.FollowsGap = j.harmless, j.signs.follow
	if len(j.earlier) > 0 && part.GapSince(earlier.State, j.harmless) == "" {
		v.Gap = cmp.Or(j.classifyExcusedFiles(earlierNotes, l.tables[t].truncations), j.findPassingColumn(earlierNotes))
	}
	v.Notes, err = json.Marshal(notes)
	return v, err
}

// isStranger reports whether a member has had a life outside of the table since the earlier facts. Its membership begins
// with its id, and that of a partition goes on with the version of its attachment.
func (m member) isStranger(earlier map[string]cdc.Fact) bool {
	before, existed := earlier[membershipFact(m)]
	if !existed {
		return !m.isBornInside()
	}
	identity := strings.Fields(m.Membership)[:pick.If(m.IsRoot, 1, 2)]
	return !strings.HasPrefix(before.Digest+" ", strings.Join(identity, " ")+" ")
}

// classification is the state of one ClassifyDDL.
type classification struct {
	members []member
	part    *changelog.Part
	earlier map[string]cdc.Fact
	// added names the facts of the new columns, and dropped those of the columns that are gone and cannot have been renamed.
	added, dropped []string

	hasNewFile, mayHaveNewValues bool
	harmless                     map[string]bool
	signs                        gapSigns
}

func (l *changeLog) classifyFile(ctx context.Context, j *classification, m member, earlierNotes map[string]fileNotes) (err error) {
	name := fileFact(m)
	before, existed := j.earlier[name]
	if before.Digest == m.File {
		return nil
	}
	// A rewrite also stores the default of a new column in each row, and makes the catalog forget it.
	if notes, ok := earlierNotes[name]; ok && len(j.added) == 0 && !j.part.IsTruncated {
		j.harmless[name], err = l.hasMovedRows(ctx, m, notes)
	}
	j.hasNewFile = true
	j.mayHaveNewValues = j.mayHaveNewValues || !j.harmless[name]
	if existed && !j.harmless[name] && !j.part.IsTruncated {
		j.signs.rewrites = append(j.signs.rewrites, m.Altered)
	}
	return err
}

// classifyExcusedFiles looks at the files that the facts accept: those of new partitions, and all after a TRUNCATE. A bulk
// load often continues with SET UNLOGGED, and ends with SET LOGGED. A table that the publication names cannot do that.
func (j *classification) classifyExcusedFiles(earlierNotes map[string]fileNotes, truncations []string) (gap string) {
	for _, m := range j.members {
		name := fileFact(m)
		if m.IsListed || m.hasFirstFile() || j.earlier[name].Digest == m.File || j.harmless[name] {
			continue
		}
		// A rewrite changes the rows of the table and of all its indexes in pg_class. So one row from a TRUNCATE rules out a later rewrite.
		versions := append([]string{strconv.FormatUint(uint64(m.Altered), 10)}, m.IndexesAltered...)
		isFromTruncate := slices.ContainsFunc(versions, func(transaction string) bool { return slices.Contains(truncations, transaction) })
		if lineage := earlierNotes[name].Lineage; lineage != "" {
			isFromTruncate = lineage == m.Lineage
		}
		if !isFromTruncate && !m.HasIndexInNextFile {
			return m.Name + " may have been rewritten after it was created or truncated, as by SET LOGGED. " +
				"A publication that lists it by name rules that out"
		}
	}
	return ""
}

// findPassingColumn looks for a column that was added and dropped since the mark. The catalog has lost its name, so its
// values in the log could be taken for those of a new column.
func (j *classification) findPassingColumn(earlierNotes map[string]fileNotes) (gap string) {
	root := j.members[0]
	before := earlierNotes[fileFact(root)].LastColumn
	if before == 0 || len(j.added) == 0 || j.part.Changes == 0 || root.LastColumn-before <= len(j.added) {
		return ""
	}
	return "a column was added and dropped again, so the values of a new column in the log may belong to that one"
}

// classifyAddedColumns accepts a column that has got its default later. That has given no row a value.
func (j *classification) classifyAddedColumns() {
	for _, fact := range j.added {
		name := strings.TrimPrefix(fact, columnFact)
		hasValues := func(m member) bool { return slices.Contains(m.Filled, name) || m.Generated[name] != "" }
		j.harmless[fact] = !j.hasNewFile && !slices.ContainsFunc(j.members, hasValues)
		if !j.harmless[fact] && !j.part.Facts[fact].IsBlank {
			j.signs.added = append(j.signs.added, name)
		}
	}
}

// searchedRows limits the search for an old row.
const searchedRows = 100_000

// hasMovedRows reports whether the new file of a member is known to have the rows of the old one. ALTER TABLE gives all
// rows the id of its transaction, so one older row rules it out. Ids wrap around, and are compared by their distance.
func (l *changeLog) hasMovedRows(ctx context.Context, m member, before fileNotes) (isMoved bool, _ error) {
	if m.Lineage != "" && m.Lineage == before.Lineage {
		return true, nil
	}
	err := l.scan(ctx, fmt.Sprintf("SELECT EXISTS (SELECT FROM (SELECT xmin AS writer FROM ONLY %s LIMIT %d) searched "+
		"WHERE (writer::text::bigint - %d) & 4294967295 > txid_snapshot_xmax(txid_current_snapshot()) - %[3]d)", m.Name, searchedRows, before.Horizon), &isMoved)
	if sqlState(err) == insufficientPrivilege {
		return false, nil
	}
	return isMoved, err
}

// The ids of the types whose values have one spelling. Each integer holds those before it.
var (
	textTypeIDs    = []int{25, 1043}
	integerTypeIDs = []int{21, 23, 20}
)

// classifyEarlierColumns accepts a change between varchar and text; a change of a value would show in the file. It reports
// whether the rows in the log can be written with the current columns. They only lack the values of dropped ones.
func (j *classification) classifyEarlierColumns() (isReadable bool) {
	isReadable = true
	for fact, before := range j.earlier {
		name, isColumn := strings.CutPrefix(fact, columnFact)
		if !isColumn {
			continue
		}
		was := parseColumnDigest(before.Digest)
		now, exists := j.part.Facts[fact]
		if !exists && len(j.added) == 0 {
			j.dropped = append(j.dropped, fact)
		}
		if !exists {
			isReadable = isReadable && len(j.added) == 0 // otherwise it may have been renamed
			if was.generated == "" {                     // the log may never have had the others
				j.signs.dropped = append(j.signs.dropped, name)
			}
			continue
		}
		is := parseColumnDigest(now.Digest)
		isSameColumn := was.number == is.number && was.generated == is.generated
		isText := slices.Contains(textTypeIDs, was.typeID) && slices.Contains(textTypeIDs, is.typeID)
		rank := slices.Index(integerTypeIDs, was.typeID)
		isWideInteger := rank >= 0 && rank <= slices.Index(integerTypeIDs, is.typeID)
		isUnchanged := was.typeID == is.typeID && (!j.mayHaveNewValues || before.Version == now.Version) // the digest lacks the scale
		j.harmless[fact] = isSameColumn && isText && !j.mayHaveNewValues
		isReadable = isReadable && isSameColumn && (isText || isWideInteger || isUnchanged)
	}
	return isReadable
}

// columnDigest is the parsed digest in the fact of a column.
type columnDigest struct {
	number, typeID int
	generated      string
}

func parseColumnDigest(digest string) (c columnDigest) {
	_, _ = fmt.Sscan(digest, &c.number, &c.typeID, &c.generated) // the last part may be missing
	return c
}
