package sqlmigrate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file finds the index, constraint or type of weft's that has refused a valid row of the source. A duplicate is valid only if the target
// can be stricter than the source. Any other comes from a value that has moved while the source was read.

const whyTooLong = "the source has a value that is too long for it"

// suspects has the indexes and constraints of a table. It reads the catalog only when a refusal needs that.
type suspects struct {
	creator
	// refused is nil unless a Sender has met the rows.
	refused *RefusedRows
	// refuser is the table that has refused the row: the target, or its staging table.
	target, refuser *sqlddl.Table
	isStaging       bool
}

func (m *Migrator) newSuspects(ctx context.Context, isStaging bool) (*suspects, error) {
	cr, err := m.connectCreator(ctx)
	return &suspects{creator: cr, isStaging: isStaging}, err
}

func (s *suspects) load(ctx context.Context) (err error) {
	if s.refuser != nil {
		return nil
	}
	if s.target, err = s.Inspect(ctx, s.Target); err != nil || !s.isStaging {
		s.refuser = s.target
		return err
	}
	s.refuser, err = s.Inspect(ctx, s.LoadTable())
	return err
}

// RefusedRows are the rows of a batch that the table has refused.
type RefusedRows struct {
	sqldb.LoadTarget
	Attempt plugins.Attempt
	Batch   *plugins.Batch
	Rows    []plugins.RowError
}

// BlameRows returns what the table must widen or drop to take the refused rows of a batch. The other rows get an advice if weft
// cannot help them.
func (m *Migrator) BlameRows(ctx context.Context, refused *RefusedRows) (found []sqlddl.Relaxation, _ error) {
	s, err := m.newSuspects(ctx, m.IsStaged())
	if err != nil {
		return nil, err
	}
	s.refused = refused
	obstacles := map[[2]string]string{}
	rows := refused.Rows
	for i, row := range rows {
		c, advice, err := s.blameRow(ctx, refused.Batch, row)
		if err != nil {
			return nil, err
		}
		if c != nil {
			id := [2]string{c.Kind, c.Name}
			if _, isKnown := obstacles[id]; !isKnown {
				if obstacles[id], err = s.findObstacle(ctx, *c); err != nil {
					return nil, err
				}
			}
			advice = obstacles[id]
			if advice == "" && !slices.ContainsFunc(found, c.Is) {
				found = append(found, *c)
			}
		}
		if advice != "" {
			rows[i].Advice, rows[i].Cause = advice, row.Cause+". "+advice
		}
	}
	return found, nil
}

func (s *suspects) blameRow(ctx context.Context, b *plugins.Batch, row plugins.RowError) (_ *sqlddl.Relaxation, advice string, _ error) {
	p, load := s.Plan, s.refused
	valueOf := func(name string) (value []byte, isThere bool) {
		i := slices.IndexFunc(load.Columns, func(c sqldb.SentColumn) bool { return c.Name == name })
		if i < 0 {
			return nil, false
		}
		v := &b.Columns[load.Columns[i].BatchIndex]
		if !v.InData() || v.IsNull(row.Index) {
			return nil, false
		}
		return v.Bytes(row.Index), true
	}
	switch {
	case row.Code == plugins.RowNull:
		return s.blameNull(row.Column), "", nil
	case row.Code == plugins.RowTooLong && p.Risks.Wider[row.Column] != nil:
		if slices.Contains(p.Made.Design.IdentifyingKey(), row.Column) {
			return nil, s.keyAdvice(), nil
		}
		if key := p.Design.AskedKey; slices.Contains(key, row.Column) {
			if err := s.load(ctx); err != nil || s.target.HasUniqueKey(key) {
				return nil, "The key of the table has no room for this value, and weft never drops the key", err
			}
		}
		stored, _ := load.Table.Column(row.Column)
		return s.blameLength(row.Column, stored.Length), "", nil
	case row.Code == plugins.RowConversion:
		c, err := s.blameEnum(ctx, valueOf)
		return c, "", err
	case row.Code == plugins.RowDuplicate && !s.Config.ReplacesTable(): // a run that adds rows may add one twice
		return nil, "", nil
	}
	exceeds := func(columns []string) (bool, error) {
		size := 0
		for _, name := range columns {
			value, _ := valueOf(name)
			size += len(value)
		}
		return size > s.Dialect.Traits().IndexEntryBytes-entryOverhead*len(columns), nil
	}
	if isInKey, _ := exceeds(p.Made.Design.IdentifyingKey()); isInKey && row.Code == plugins.RowTooLarge && s.Dialect.Traits().IndexEntryBytes > 0 {
		advice = s.keyAdvice()
	}
	c, err := s.blameIndexOrRule(ctx, row, exceeds)
	return c, advice, err
}

// entryOverhead is the most that a column adds to an entry of an index, beside the bytes of a text.
const entryOverhead = 24

func (s *suspects) keyAdvice() string {
	return remedy.InCause(s.Setup, "The key (%s) has no room for this value, and weft never drops the key. "+
		"A sync with %s and other columns gives the table another key. A higher error limit leaves such rows out",
		strings.Join(s.Plan.Made.Design.IdentifyingKey(), ", "), remedy.Key.Named("updateKey"))
}

func (s *suspects) relaxation(kind, name, why string) *sqlddl.Relaxation {
	return new(s.Plan.Made.Design.NewRelaxation(kind, name, why))
}

// blameNull concerns a source that declares NOT NULL, and has a NULL all the same.
func (s *suspects) blameNull(name string) *sqlddl.Relaxation {
	p := s.Plan
	designed, made := p.Design.Column(name), p.Made.Design.Column(name)
	stored, _ := s.refused.Table.Column(name)
	if designed == nil || made == nil || !designed.NotNull || !made.NotNull || stored.Nullable || designed.Identity != nil || designed.BaseType != "" ||
		slices.Contains(slices.Concat(p.Made.Design.IdentifyingKey(), p.ComparedKey), made.Name) {
		return nil
	}
	if p.Risks.IsTranslated && stored.Kind >= plugins.KindDate && stored.Kind <= plugins.KindTimestamp {
		return s.relaxation(sqlddl.OfNotNull, made.Name, "the source has a value that becomes NULL, such as a zero date")
	}
	return s.relaxation(sqlddl.OfNotNull, made.Name, "the source has a NULL there")
}

// blameLength returns nil if the user has given the column its length, or if it is wide already.
func (s *suspects) blameLength(name string, length int) *sqlddl.Relaxation {
	wider, made := s.Plan.Risks.Wider[name], s.Plan.Made.Design.Column(name)
	if made == nil || sqlddl.SameType(made.Type, wider.Type) || s.Dialect.Parse(made.Type).Length != length {
		return nil
	}
	c := s.relaxation(sqlddl.OfLength, name, "the source has a value that is too long for a key")
	c.Wider = wider
	return c
}

// blameEnum concerns the empty text that MySQL stores in place of an invalid member.
func (s *suspects) blameEnum(ctx context.Context, valueOf func(column string) ([]byte, bool)) (*sqlddl.Relaxation, error) {
	for _, c := range s.Plan.Made.Design.Columns {
		if value, isThere := valueOf(c.Name); !c.IsEnum() || !isThere || len(value) > 0 || !s.Plan.Design.IsDeclared ||
			s.Plan.Made.IsChosen(c.Name) {
			continue
		}
		if err := s.load(ctx); err != nil {
			return nil, err
		}
		stored := s.refuser.Column(c.Name)
		if stored == nil || !sqlddl.SameType(stored.Type, c.Type) && c.Enum == nil {
			continue
		}
		missing, err := s.typeStatements(ctx, &sqlddl.Table{Columns: []sqlddl.Column{c.WithEmptyMember()}})
		if err != nil || len(missing) > 0 || stored.WithEmptyMember().Type != stored.Type {
			return s.relaxation(sqlddl.OfEmptyMember, c.Name, "the source has that in place of an invalid value"), err
		}
	}
	return nil, nil
}

// blameIndexOrRule concerns indexes and rules. exceeds reports whether the values of some columns may be too long for an index.
func (s *suspects) blameIndexOrRule(ctx context.Context, row plugins.RowError, exceeds func(columns []string) (bool, error)) (*sqlddl.Relaxation, error) {
	made := s.Plan.Made.Design
	isTooLong := row.Code == plugins.RowTooLarge || row.Code == plugins.RowTooLong
	isUnnamed := row.Constraint == ""
	if len(made.Indexes)+len(made.Rules) == 0 || isUnnamed && (row.Code != plugins.RowTooLarge || s.Dialect.Traits().IndexEntryBytes == 0) {
		return nil, nil
	}
	if err := s.load(ctx); err != nil {
		return nil, err
	}
	names := s.target.Twins(s.refuser, row.Constraint)
	for _, index := range s.target.Indexes {
		if isUnnamed || index.Unique && row.Constraint == strings.Join(sqlddl.ColumnsOf(index), ", ") { // SQLite names the columns
			names = append(names, index.Name)
		}
	}
	isGuilty := func(designed string, columns []string) (bool, error) {
		if !isUnnamed {
			return slices.ContainsFunc(names, func(name string) bool { return s.IsNamedAs(name, designed) }), nil
		}
		if _, isThere := s.target.StoredRule(s.Dialect.Traits(), sqlddl.Rule{Kind: sqlddl.RuleIndex, Name: designed}); !isThere {
			return false, nil
		}
		return exceeds(columns)
	}
	for _, index := range made.Indexes {
		c := s.relaxationOfIndex(index, row.Code)
		if c == nil || isUnnamed && index.Method != "" {
			continue
		}
		if ok, err := isGuilty(index.Name, sqlddl.ColumnsOf(index)); ok || err != nil {
			return c, err
		}
	}
	for _, r := range made.Rules {
		why, isIndex := "", r.Kind != sqlddl.RuleCheck
		switch {
		case isIndex && isTooLong && (!isUnnamed || s.Plan.Risks.IsTranslated):
			why = whyTooLong
		case isIndex && row.Code == plugins.RowDuplicate && s.Plan.Risks.IsTranslated:
			why = whyCoarser
		case !isIndex && row.Code == plugins.RowConstraint && slices.ContainsFunc(s.Plan.Design.Rules, func(own sqlddl.Rule) bool { return own.Text == r.Text }):
			why = "a row of the source violates it in the target"
		default:
			continue
		}
		if ok, err := isGuilty(r.Name, r.Columns); ok || err != nil {
			return s.relaxation(sqlddl.OfRule, r.Name, why), err
		}
	}
	return nil, nil
}

const whyCoarser = "the target takes values for equal that the source tells apart"

// relaxationOfIndex returns what an index must give up if it is the one that has refused a row; nil if it stays.
func (s *suspects) relaxationOfIndex(index plugins.Index, code plugins.RowCode) *sqlddl.Relaxation {
	p, columns := s.Plan, sqlddl.ColumnsOf(index)
	identifies := func(key []string) bool {
		return index.Unique && len(key) == len(columns) && !slices.ContainsFunc(key, func(name string) bool { return !slices.Contains(columns, name) })
	}
	switch isDuplicate := code == plugins.RowDuplicate && sqlddl.RefusesDuplicates(index); {
	case identifies(p.Made.Design.RowKey), len(p.Made.Design.Key) == 0 && identifies(p.ComparedKey):
		return nil
	case code == plugins.RowTooLarge || code == plugins.RowTooLong:
		return s.relaxation(sqlddl.OfIndex, index.Name, whyTooLong)
	case isDuplicate && s.hasDeletedRows() && !s.isStaging:
		return s.relaxation(sqlddl.OfUniqueness, index.Name, "a row of the source has the value of a marked or kept row")
	case isDuplicate && p.Risks.AnyIsCoarser(columns):
		return s.relaxation(sqlddl.OfUniqueness, index.Name, whyCoarser)
	}
	return nil
}

// findObstacle returns an advice if a relaxation would touch an index or a key of the user, or if the server cannot make it.
func (s *suspects) findObstacle(ctx context.Context, c sqlddl.Relaxation) (advice string, _ error) {
	if err := s.load(ctx); err != nil {
		return "", err
	}
	const format = "weft would change the table, so that %s. It cannot, because %s"
	c.Pending = sqlddl.LostBy(c, s.Plan.Made.Design)
	if _, err := s.loosenColumn(c, s.target); err != nil {
		return fmt.Sprintf(format, c, err) + s.retypeAdvice(c), nil
	}
	for _, index := range s.target.Indexes {
		isOwn := s.Plan.Made.HasPart(s.Dialect.Traits(), s.Target.Name, index.Name) || s.Plan.Known.HasPart(s.Dialect.Traits(), s.Target.Name, index.Name)
		if c.Kind == sqlddl.OfLength && !isOwn && slices.Contains(sqlddl.ColumnsOf(index), c.Name) {
			return fmt.Sprintf(format, c, "your index "+index.Name+" has that column. Drop that index"), nil
		}
	}
	_, foreign, err := s.db.ForeignKeysByOwner(ctx, s.isForeignKeyInTheWay(c))
	if len(foreign) > 0 { // it may be one of weft's that its child has just given up
		_, foreign, err = s.db.ForeignKeysByOwner(ctx, s.isForeignKeyInTheWay(c))
	}
	if len(foreign) > 0 {
		advice = fmt.Sprintf(format, c, "your foreign key "+foreign[0].Name+" needs it as it is. Drop that key")
	}
	return advice, err
}

// retypeAdvice names the flag for a type that the server cannot change in place.
func (s *suspects) retypeAdvice(c sqlddl.Relaxation) string {
	if c.Kind != sqlddl.OfLength || s.refused == nil {
		return ""
	}
	a := s.refused.Attempt
	at := slices.IndexFunc(a.Target, func(planned plugins.Column) bool { return planned.Name == c.Name })
	return remedy.InCause(s.Setup, ". A sync or a replacing copy with %s rebuilds the table", remedy.Type.To(a.Columns[at].Name+"="+c.Wider.Type))
}

// BlameChanges finds the index or constraint that has refused staged rows on their way into the table.
// mayBeOthers says that the failure may be that of another table, whose index has the same name.
func (m *Migrator) BlameChanges(ctx context.Context, failure error, mayBeOthers bool) (*sqlddl.Relaxation, error) {
	row, isRowError := m.System.RefusedRow(failure)
	if !isRowError || mayBeOthers && row.Code != plugins.RowDuplicate { // the staging table would have refused any other row
		return nil, nil
	}
	s, err := m.newSuspects(ctx, false)
	if err != nil {
		return nil, err
	}
	staging := m.Quoted(m.LoadTable())
	hasRow := func(from string) (bool, error) {
		rows, err := s.Conn.Query(ctx, m.System.Limit("SELECT 1 AS one FROM "+from, 1))
		return len(rows) > 0, err
	}
	c, err := s.blameIndexOrRule(ctx, row, func(columns []string) (bool, error) {
		sizes := sqldb.JoinEach("COALESCE(OCTET_LENGTH(CAST(%s AS text)), 0)", m.QuotedColumns(columns), " + ")
		return hasRow(fmt.Sprintf("%s WHERE %s > %d", staging, sizes, s.Dialect.Traits().IndexEntryBytes))
	})
	if err != nil || c == nil {
		return nil, err
	}
	if index := m.Plan.Made.Design.Index(c.Name); index != nil && mayBeOthers {
		columns, key := m.QuotedColumns(sqlddl.ColumnsOf(*index)), m.QuotedColumns(m.Plan.ComparedKey)
		from := staging + " s, " + m.Quoted(m.Target) + " t WHERE " + sqldb.EqualColumns("s", columns, "t", columns)
		if len(key) > 0 {
			from += " AND NOT " + sqldb.Exists(staging+" x", sqldb.EqualColumns("x", key, "t", key))
		}
		if collides, err := hasRow(from); !collides {
			return nil, err
		}
	}
	return s.unlessObstructed(ctx, c)
}

// unlessObstructed returns a relaxation that weft can make. It warns of any other.
func (s *suspects) unlessObstructed(ctx context.Context, c *sqlddl.Relaxation) (*sqlddl.Relaxation, error) {
	advice, err := s.findObstacle(ctx, *c)
	if advice != "" {
		s.Setup.Log.Warn(advice, "subject", "writer")
		return nil, err
	}
	return c, err
}

// blameMissingIndex concerns a failure after the load. It adds the indexes one by one, to see which one the rows do not fit.
func (m *Migrator) blameMissingIndex(ctx context.Context, _ error) (*sqlddl.Relaxation, error) {
	s, err := m.newSuspects(ctx, false)
	if err == nil {
		err = s.load(ctx)
	}
	if err != nil {
		return nil, err
	}
	p := m.Plan
	for _, index := range sqlddl.MissingIndexes(p.Design, s.target) {
		failure := sqldb.ExecEach(ctx, s.Conn, s.Dialect.AddIndexes(p.Design, []plugins.Index{index}))
		if failure == nil {
			continue
		}
		if !m.System.IsPermanent(failure) {
			return nil, failure
		}
		row, _ := m.System.RefusedRow(failure)
		isOwnDuplicate := row.Code == plugins.RowDuplicate && (m.hasDeletedRows() || !p.Creates && !m.Config.Staging()) // the user can delete it
		if c := s.relaxationOfIndex(index, row.Code); c != nil && !isOwnDuplicate {
			return c, nil
		}
		for _, name := range sqlddl.ColumnsOf(index) { // the column is older than its key, and has stayed wide
			if wider := p.Risks.Wider[name]; wider != nil && sqlddl.SameType(s.target.Column(name).Type, wider.Type) {
				c := s.relaxation(sqlddl.OfLength, name, "it may have values that are too long for a key")
				c.Wider = wider
				return c, nil
			}
		}
	}
	return nil, nil
}
