package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

var _ sqlread.SpellingDatabase = (*Reader)(nil)

// plainTexts are the types of texts that need no question to the server. weft itself knows the spellings of a uuid.
var plainTexts = []string{"text", "character varying", "character", "bpchar", "name", "citext", "uuid"}

// Spelling implements sqlread.SpellingDatabase. It leaves out composite types and money, which may round a value unseen.
func (r *Reader) Spelling(ctx context.Context, t sqlconn.Table, column plugins.Column) (sqlread.SpellFunc, error) {
	name, _, _ := strings.Cut(column.SourceType, "(")
	if slices.Contains(plainTexts, name) && !strings.HasSuffix(column.SourceType, "[]") {
		return nil, nil
	}
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, s.lookUp, regclass(t), withTypes)
	at := slices.IndexFunc(columns, func(c catalogColumn) bool { return c.Name == column.Name })
	if err != nil || at < 0 {
		return nil, err
	}
	from := columns[at]
	if encoders[from.oid] != nil || from.composite != "0" || from.element == oidMoney {
		return nil, nil
	}
	enum, err := s.queryRow(ctx, fmt.Sprint("SELECT 1 FROM pg_type WHERE typtype = 'e' AND oid = ", from.oid))
	if err != nil || enum != nil {
		return nil, err
	}
	c := columnInfo{oid: from.oid, typmod: from.typmod, element: from.element, bareType: from.bareType}
	c.Kind, c.SourceType = plugins.KindString, from.Type
	return columnSpeller{reader: r, expression: spellingSQL(c), checks: checksOf(c)}.spell, nil
}

// spellingSQL returns what a reader would get for the text x from a column. That is NULL if the column would round the value.
func spellingSQL(c columnInfo) string {
	if exactOf(c) == nil { // a cast to bit(2) would cut the value
		return codecOf(c.oid).selected("x::" + c.bareType)
	}
	return fmt.Sprintf("CASE WHEN x::%[2]s = x::%[1]s::text::%[2]s THEN %[3]s END",
		c.SourceType, cmp.Or(losslessTypes[c.bareType], c.bareType), codecOf(c.oid).selected("x::"+c.SourceType))
}

// columnSpeller lets the server read texts as the type of one column.
type columnSpeller struct {
	reader     *Reader
	expression string
	// checks are those of a writer. The server would change a text that they refuse.
	checks []sqldb.ValueCheck
}

// spell is a sqlread.SpellFunc. One invalid text fails its query, so a bisection finds the valid ones.
func (cs columnSpeller) spell(ctx context.Context, texts *plugins.Vector) ([]*string, error) {
	var asked []int
	var literals []string
	for i := range texts.Len() {
		refuses := func(check sqldb.ValueCheck) bool {
			code, _ := check(texts, i)
			return code != ""
		}
		if !slices.ContainsFunc(cs.checks, refuses) {
			asked, literals = append(asked, i), append(literals, sqltext.QuoteText(string(texts.Bytes(i))))
		}
	}
	spellings := make([]*string, texts.Len())
	ask := func(ctx context.Context, from, to int) error {
		s, err := cs.reader.connect(ctx, 0)
		if err != nil {
			return err
		}
		rows, err := s.query(ctx, readOnly+"SELECT "+cs.expression+" FROM unnest(ARRAY["+strings.Join(literals[from:to], ",")+
			"]::text[]) WITH ORDINALITY AS u (x, n) ORDER BY n")
		for n, row := range rows {
			spellings[asked[from+n]] = row[0]
		}
		return err
	}
	return spellings, sqlwrite.Bisection{Insert: ask, IsRowError: isInvalidText, Refuse: func(int, error) {}, AnyOrder: true}.Run(ctx, len(asked))
}

// isInvalidText reports whether the input function of a type has refused a text.
func isInvalidText(err error) bool {
	return rowErrorCode(err) != "" || slices.Contains(inputErrorStates, sqlState(err)) || sqlState(err) == tooDeep
}
