package omission

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// The texts are those of plans that weft 0.6.0 has stored.
func TestReleasedTextsGetTheirKinds(t *testing.T) {
	for _, want := range []plugins.Omission{
		{Kind: PrimaryKey, Text: "primary key: it may repeat, because the rows of child tables are read too"},
		{Kind: PrimaryKey, Text: "primary key, indexes and defaults: the account has privileges only on columns of the table"},
		{Kind: ChildRows, Text: "child tables: their rows are read as those of the parent"},
		{Kind: Index, Name: "lowered", Text: "index lowered: it has an expression"},
		{Kind: ForeignKey, Name: "k", Text: "foreign key k: the source has not checked it for all rows"},
		{Kind: Check, Name: "short", Text: "check constraint short: it needs --with all, and a target that can have it"},
		{Kind: Other, Text: "check constraints: weft copies no checks"},
		{Kind: Column, Name: "c", Text: "column c: it is invisible, so only a job that lists it in column reads it"},
		{Kind: Type, Name: "m", Text: "type of column m: mood belongs to the source database, so the values become text"},
		{Kind: Collation, Name: "a: b", Text: "collation of column a: b: public.caseless belongs to the source database"},
		{Kind: Default, Name: "d", Text: "default of column d: f('a: b'::text) needs an object of the source database"},
		{Kind: Expression, Name: "b", Text: "expression of column b: a generated column becomes a plain one"},
		{Kind: Sequence, Name: "id", Text: "counter of column id: the account may not read its sequence. Run this in the source: GRANT"},
		{Kind: NotNull, Name: "a, b", Text: "NOT NULL of a, b: the reader turns zero dates (zeroDate) into NULL"},
	} {
		if got, _ := Find(&plugins.Definition{Omitted: []string{want.Text}}, want.Kind, want.Name); got.Text != want.Text {
			t.Errorf("%q is no omission of the kind %s for %q", want.Text, want.Kind, want.Name)
		}
	}
	d := &plugins.Definition{Omitted: []string{"counter of column id: Run this: GRANT"}}
	if got, _ := Find(d, Sequence, "id"); got.Why != "Run this: GRANT" {
		t.Errorf("the reason is %q", got.Why)
	}
	if Has(d, Sequence, "i") || Has(d, Default, "id") {
		t.Error("another name or kind matches")
	}
}

func TestStoredOmissionsDoNotDependOnTheirWords(t *testing.T) {
	var made, loaded plugins.Definition
	Add(&made, plugins.Omission{Kind: Collation, Name: "a", Text: "other words"}, Note("index of a book"))
	stored, err := json.Marshal(made)
	if err == nil {
		err = json.Unmarshal(stored, &loaded)
	}
	if err != nil {
		t.Fatal(err)
	}
	if !Has(&loaded, Collation, "a") || HasKind(&loaded, Index) {
		t.Errorf("got %v", All(&loaded))
	}
}

// A plugin of another module may wrap a reader of weft, and change only the texts.
func TestTextsDecideWhichOmissionsExist(t *testing.T) {
	var d plugins.Definition
	Add(&d, New(Index, "i", "it has a condition"), New(Collation, "a", "it is custom"))
	d.Omitted = append(d.Omitted[1:], "default of column b: it needs a sequence")
	if Has(&d, Index, "i") || !Has(&d, Collation, "a") || !Has(&d, Default, "b") {
		t.Errorf("got %v", All(&d))
	}
}

func TestCopiesKeepTheirOmissions(t *testing.T) {
	var source plugins.Definition
	Add(&source, New(Index, "i", "x"), New(Index, "j", "y"), New(NotNull, "a, b", "z"))
	design := source
	Remove(&design, Index, "i")
	RemoveKind(&design, NotNull)
	if want := []string{"index j: y"}; !slices.Equal(design.Omitted, want) {
		t.Errorf("the copy has %q, want %q", design.Omitted, want)
	}
	if want := []string{"index i: x", "index j: y", "NOT NULL of a, b: z"}; !slices.Equal(source.Omitted, want) {
		t.Errorf("the source has %q, want %q", source.Omitted, want)
	}
}
