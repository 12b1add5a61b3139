package csvreader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// evidenceIn returns the kinds of evidence that a reader finds in a folder.
func evidenceIn(t *testing.T, files map[string]string) string {
	t.Helper()
	r := readerOf(t, write(t, files), `{"path":["DIR"],"infer":true}`)
	if _, err := r.Describe(t.Context()); err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, e := range r.Evidence() {
		kinds = append(kinds, string(e.Kind))
	}
	return strings.Join(kinds, " ")
}

func TestSumIsEvidenceOfATotal(t *testing.T) {
	for text, want := range map[string]question.Kind{
		"a,n\nx,10\ny,20\nz,5\nAll,35\n":                 question.TotalRow,
		"a;n\nx;1,50\ny;2,25\nz;0\nw;1\nAlle;4,75\n":     question.TotalRow,
		"id,n\n1,100\n2,250\n3,5\n9999,355\n":            question.TotalRow,
		"id,quantity\n1,1\n2,1\n3,2\n4,4\n":              "",
		"a,n,price\nw,1,2.50\nx,1,4\ny,1,3\nz,3,1.20\n":  "",
		"a,n,price\nw,1,2.50\nx,1,4\ny,1,3\nz,3,9.50\n":  question.TotalRow,
		"a,n,mean\nw,10.50,2\nx,1,4\ny,1,3\nz,12.50,3\n": question.TotalRow,
		"a,n\nx,1\ny,2\nz,3\n":                           "",
		"a,n\nx,0\ny,0\nz,0\nAll,0\n":                    "",
		"a,n\nx,10\ny,20\nz,5\nAll,35\nlast of all,7\n":  "",
	} {
		if got := evidenceIn(t, map[string]string{"f.csv": text}); got != string(want) {
			t.Errorf("%q shows %q, want %q", text, got, want)
		}
	}
}

func TestAnswerLeavesOutTheTotalOfASheet(t *testing.T) {
	sheet := func(amounts ...int) map[string]string {
		rows := `<row><c t="inlineStr"><is><t>shop</t></is></c><c t="inlineStr"><is><t>n</t></is></c></row>`
		for i, amount := range amounts {
			rows += fmt.Sprintf(`<row><c t="inlineStr"><is><t>%c</t></is></c><c><v>%d</v></c></row>`, 'p'+i, amount)
		}
		return map[string]string{"f.xlsx": withRows(t, rows)}
	}
	if got := evidenceIn(t, sheet(10, 20, 5, 35)); got != string(question.TotalRow) {
		t.Errorf("the sheet shows %q", got)
	}
	for last, isTotal := range map[int]bool{35: true, 36: false} {
		r := readerOf(t, write(t, sheet(10, 20, 5, last)), `{"path":["DIR"],"infer":true}`)
		r.UseAnswers(func(question.Kind) string { return question.AlwaysSkip })
		_, err := r.Describe(t.Context())
		if settings, _ := r.Inferred(); (err == nil) != isTotal || isTotal && !strings.Contains(string(settings), `"skipLastLines":1`) {
			t.Errorf("with %d in the last row: %s, %v", last, settings, err)
		}
	}
	files := map[string]string{"a.xlsx": sheet(10, 20, 5, 36)["f.xlsx"], "b.xlsx": sheet(10, 20, 5, 35)["f.xlsx"]}
	r := readerOf(t, write(t, files), `{"path":["DIR"],"infer":true}`)
	r.UseAnswers(func(question.Kind) string { return question.Skip })
	if _, err := r.Describe(t.Context()); err != nil || len(r.config.found.TotalFiles) != 1 || !strings.HasSuffix(r.config.found.TotalFiles[0], "b.xlsx") {
		t.Errorf("the answer skip gives %+v, %v", r.config.found, err)
	}
}

func TestLabelledTotalHasAQuestionIfItsSumIsRight(t *testing.T) {
	const rows = "id,shop,n\n1,x,10\n2,y,20\n"
	for last, isAsked := range map[string]bool{"Total,,30\n": true, ",Total,30\n": true, ",,30\n": true, "All,,30\n": true,
		"Total,,31\n": false, "Total,,30\nby Ann,,\n": false, "by Ann,,\n": false} {
		_, err := readerOf(t, write(t, map[string]string{"f.csv": rows + last}), `{"path":["DIR"],"infer":true}`).Describe(t.Context())
		if err == nil || (question.Of(err) != nil) != isAsked {
			t.Errorf("%q: %v, with the question %v", last, err, question.Of(err))
		}
	}
}

func TestAnswerNamesANextPage(t *testing.T) {
	for envelope, want := range map[string]question.Kind{
		`"has_more": true`:                      question.NextPage,
		`"nextPageToken": "a"`:                  question.NextPage,
		`"@odata.nextLink": "page2"`:            question.NextPage,
		`"links": {"next": "page2"}`:            question.NextPage,
		`"meta": {"paging": {"next_page": 2}}`:  question.NextPage,
		`"has_more": false, "next_cursor": "a"`: "",
		`"links": {"next": null, "prev": "a"}`:  "",
		`"next_cursor": ""`:                     "",
		`"next_update": "tomorrow"`:             "",
		`"page": 1`:                             "",
	} {
		text := `{"data": [{"id": 1, "next": "a row"}],` + "\n" + envelope + "}"
		if got := evidenceIn(t, map[string]string{"f.json": text}); got != string(want) {
			t.Errorf("%s shows %q, want %q", envelope, got, want)
		}
	}
}

func TestOnlyAFirstUploadLacksRows(t *testing.T) {
	for name, want := range map[string]question.Kind{
		"b.csv.part":      question.UnfinishedUpload,
		"b.csv._COPYING_": question.UnfinishedUpload,
		".b.csv.Xk3P9q":   question.UnfinishedUpload,
		".in.b.csv.":      question.UnfinishedUpload,
		"a.csv.part":      "",
		"a.tmp":           "",
		"~$b.xlsx":        "",
		".nfs0001":        "",
		".editor.config":  "",
	} {
		if got := evidenceIn(t, map[string]string{"a.csv": "id\n1\n", name: "id\n"}); got != string(want) {
			t.Errorf("%s shows %q, want %q", name, got, want)
		}
	}
}

// largeReport returns rows beyond a sample of 100.
func largeReport(row func(i int) string) string {
	var text strings.Builder
	for i := range 20_000 {
		text.WriteString(row(i) + "\n")
	}
	return text.String()
}

func TestTotalBeyondTheSampleIsAskedFor(t *testing.T) {
	shops := "shop,n\n" + largeReport(func(i int) string { return fmt.Sprintf("shop %d,%d", i, i%10) })
	ids := "id,note,n\n" + largeReport(func(i int) string { return fmt.Sprintf("%d,\"a\nb\",%d", i, 200*(i%2)-100+i/19_999*150) })
	wide := []byte{0xff, 0xfe}
	for _, c := range []byte(shops + "All shops,90000\n") {
		wide = append(wide, c, 0)
	}
	for name, c := range map[string]struct {
		text    string
		isAsked bool
	}{
		"a word for a total":     {shops + "Total,90000\n", true},
		"another label":          {shops + "All shops,90000\n", true},
		"UTF-16":                 {string(wide), true},
		"a small sum, a word":    {ids + "All,,150\n", true},
		"a small sum, no label":  {ids + ",,150\n", true},
		"a large row but no sum": {shops + "large shop,90001\n", false},
		"no total":               {shops, false},
	} {
		dir := write(t, map[string]string{"f.csv": c.text})
		const settings = `{"path":["DIR"],"infer":true,"inferRows":100}`
		r := readerOf(t, dir, settings)
		_, err := r.Describe(t.Context())
		if isAsked := question.Of(err) != nil || len(r.Evidence()) > 0; isAsked != c.isAsked || err != nil && !isAsked {
			t.Errorf("%s: %v, with the evidence %v", name, err, r.Evidence())
		}
		r = readerOf(t, dir, settings)
		r.UseAnswers(func(question.Kind) string { return question.Skip })
		if _, err := r.Describe(t.Context()); err != nil || (len(r.config.found.TotalFiles) == 1) != c.isAsked {
			t.Errorf("%s: the answer skip gives %+v, %v", name, r.config.found, err)
		}
	}
}
