package postgresql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

func TestRespelledViews(t *testing.T) {
	for _, test := range []struct {
		have, want string
		isSame     bool
	}{
		{`SELECT id FROM public.t`, `SELECT t.id FROM public.t`, true},
		{`SELECT id FROM "a b"`, `SELECT "a b".id FROM "a b"`, true},
		{`x = ANY (ARRAY[('a'::character varying)::text])`, `x = ANY ((ARRAY['a'::character varying])::text[])`, true},
		{`SELECT a.id FROM a, b`, `SELECT b.id FROM a, b`, false},
		{`SELECT 'x'`, `SELECT 't.x'`, false},
		{`SELECT 5`, `SELECT 1.5`, false},
		{`SELECT id, n`, `SELECT t.id`, false},
	} {
		view := sqlschema.ID{Kind: "view"}
		if got := isRespelled(sqlschema.Object{ID: view, Definition: test.have}, sqlschema.Object{ID: view, Definition: test.want}); got != test.isSame {
			t.Errorf("%s is taken for %s: %t", test.have, test.want, got)
		}
	}
}

// A label keeps its number when it is renamed. A new type has new numbers, and its labels must not be taken for renamed ones.
func TestEnumIsRenamedOnlyByItsNumbers(t *testing.T) {
	members := func(text string) (list []typeMember) {
		for field := range strings.FieldsSeq(text) {
			list = append(list, typeMember{ID: field[:1], Name: field[1:]})
		}
		return list
	}
	for want, statements := range map[string]string{
		"1a 2c":       "RENAME VALUE b TO c",
		"1a 3c":       "",
		"4b 3a":       "",
		"3x 1a 2b 4y": "ADD VALUE x BEFORE a; ADD VALUE y",
		"1a 2c 3b":    "RENAME VALUE b TO c; ADD VALUE b",
	} {
		got := alterEnum("e", members("8a 9b"), members(want), members("1a 2b"))
		if text := strings.ReplaceAll(strings.Join(got.Statements, "; "), "ALTER TYPE e ", ""); text != statements {
			t.Errorf("%s gets %q, want %q", want, text, statements)
		}
	}
}
