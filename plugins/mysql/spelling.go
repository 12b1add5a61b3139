package mysql

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

var _ sqlread.SpellingDatabase = (*Reader)(nil)

// Spelling implements sqlread.SpellingDatabase. An ENUM or a SET finds its members by its collation. A SET also sorts them,
// and has each once.
func (r *Reader) Spelling(ctx context.Context, t sqlconn.Table, column plugins.Column) (sqlread.SpellFunc, error) {
	name, _, _ := strings.Cut(column.SourceType, "(")
	if !serverfacts.HasMembers(name) {
		return nil, nil
	}
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, conn.query, t, allFields)
	at := slices.IndexFunc(columns, func(c catalogColumn) bool { return c.Name == column.Name })
	if err != nil || at < 0 {
		return nil, err
	}
	list := &memberList{reader: r, column: columns[at], members: serverfacts.MembersOf(columns[at].Type)}
	if list.column.Collation == "" || list.column.charset == "binary" || slices.ContainsFunc(list.members, serverfacts.IsGarbledMember) {
		return nil, nil
	}
	return list.spell, nil
}

// memberList is a column of the type ENUM or SET.
type memberList struct {
	reader  *Reader
	column  catalogColumn
	members []string
}

// spell is a sqlread.SpellFunc. No cast leads to these types, so the server only judges each single member.
func (l *memberList) spell(ctx context.Context, texts *plugins.Vector) ([]*string, error) {
	places := map[string]int{}
	for i, member := range l.members {
		places[member] = i
	}
	spellings := make([]*string, texts.Len())
	for i := range spellings {
		words := []string{strings.TrimRight(string(texts.Bytes(i)), " ")}
		if l.column.dataType == "set" {
			words = strings.Split(words[0], ",")
		}
		var found []int
		for _, word := range words {
			if _, isKnown := places[word]; !isKnown {
				place, err := l.find(ctx, word)
				if err != nil {
					return nil, err
				}
				places[word] = place
			}
			found = append(found, places[word])
		}
		spellings[i] = l.join(found)
	}
	return spellings, nil
}

// find returns the place of the member that the collation of the column takes for a word, or -1.
func (l *memberList) find(ctx context.Context, word string) (int, error) {
	if !utf8.ValidString(word) || strings.HasSuffix(word, " ") { // a comparison may ignore that space, but a SET does not
		return -1, nil
	}
	var arguments []string
	for _, text := range append([]string{word}, l.members...) {
		arguments = append(arguments, fmt.Sprintf("CONVERT(_utf8mb4 X'%x' USING %s) COLLATE %s", text, l.column.charset, l.column.Collation))
	}
	row, err := l.reader.QueryRow(ctx, 0, "SELECT FIELD("+strings.Join(arguments, ", ")+")")
	number := 0
	if row != nil {
		sqlconn.Scan(row, &number)
	}
	return number - 1, err
}

// join returns the text of the members at some places, or nil if a place is -1.
func (l *memberList) join(places []int) *string {
	slices.Sort(places)
	if places[0] < 0 {
		return nil
	}
	var members []string
	for _, place := range slices.Compact(places) {
		members = append(members, l.members[place])
	}
	return new(strings.Join(members, ","))
}
