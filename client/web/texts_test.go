package web

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/plugins"
)

func catalogue(t *testing.T) page.Catalogue {
	texts, err := page.NewKit(files).Texts()
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

func TestEveryTextHasBothLanguages(t *testing.T) {
	arguments := func(text string) []string {
		return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`\{\d\}`).FindAllString(text, -1))))
	}
	for key, text := range catalogue(t) {
		english, chinese := text[page.English], text[page.Chinese]
		isName := english == chinese && len(strings.Fields(english)) <= 2
		hasHan := strings.ContainsFunc(chinese, func(r rune) bool { return unicode.Is(unicode.Han, r) })
		if english == "" || !hasHan && !isName && regexp.MustCompile(`[a-z]{4}`).MatchString(chinese) || chinese == "" {
			t.Errorf("%s lacks a language: %q", key, text)
		}
		if !slices.Equal(arguments(english), arguments(chinese)) {
			t.Errorf("the languages of %s have different arguments: %q", key, text)
		}
	}
}

func TestEverySettingOfAFormHasAChineseDescription(t *testing.T) {
	u := newTestUI(t)
	texts := u.chinese
	settings := jobfile.JobSettings()
	for _, p := range u.client.Plugins() {
		settings = slices.Concat(settings, p.Reader, p.Writer)
	}
	unused := maps.Clone(texts)
	for _, s := range settings {
		delete(unused, s.Doc)
		if s.Doc != "" && s.Level != plugins.LevelOld && !s.Ignored && texts.describe(s.Doc, page.Chinese).Language != page.Chinese {
			t.Errorf("the zh-CN.json of its plugin lacks %s: %q", s.Key, s.Doc)
		}
	}
	for _, s := range u.tiles {
		delete(unused, s.Title)
		for _, f := range append(slices.Clone(s.Fields), plugins.FormField{Label: s.FoldedLabel}) {
			if delete(unused, f.Label); texts[f.Label] == "" && f.Label != strings.ToUpper(f.Label) {
				t.Errorf("the zh-CN.json of %s lacks the label %q", s.ID, f.Label)
			}
		}
	}
	for english := range unused {
		t.Errorf("a zh-CN.json has a text that no setting and no form has: %q", english)
	}
}

// Words in a template would stay English. Commands and file contents stand in code and pre.
func TestTemplatesUseOnlyTheCatalogue(t *testing.T) {
	texts := catalogue(t)
	var (
		keys     = regexp.MustCompile(`[{( ]t "([^"]+)"`)
		actions  = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
		verbatim = regexp.MustCompile(`(?s)<code.*?</code>|<pre.*?</pre>|<kbd.*?</kbd>|&\w+;`)
		labels   = regexp.MustCompile(`\s(?:title|alt|aria-label|data-confirm|placeholder)="([^"]*)"`)
		tags     = regexp.MustCompile(`(?s)<.*?>`)
		words    = regexp.MustCompile(`\pL{2,}`)
		inline   = regexp.MustCompile(`\s(?:style|on[a-z]+)="|(?:src|href)="(?:https?:)?//`)
	)
	count := 0
	err := page.NewKit(files).Files("templates/*.html", func(name string, content []byte) error {
		for _, key := range keys.FindAllStringSubmatch(string(content), -1) {
			if count++; texts[key[1]][page.English] == "" {
				t.Errorf("%s uses the unknown text %s", name, key[1])
			}
		}
		html := verbatim.ReplaceAllString(actions.ReplaceAllString(string(content), ""), "")
		shown := tags.ReplaceAllString(html, " ")
		for _, label := range labels.FindAllStringSubmatch(html, -1) {
			shown += " " + label[1]
		}
		if found := words.FindAllString(shown, -1); found != nil {
			t.Errorf("%s has words of its own: %q", name, found)
		}
		if found := inline.FindString(html); found != "" {
			t.Errorf("%s has %q, which the Content-Security-Policy refuses", name, found)
		}
		return nil
	})
	if err != nil || count < 50 {
		t.Fatalf("%d texts are used: %v", count, err)
	}
}

func TestCodeUsesOnlyKnownTexts(t *testing.T) {
	texts := catalogue(t)
	sources, _ := filepath.Glob("*.go")
	for _, name := range sources {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, keys := range regexp.MustCompile(`c\.text\("([\w.]+)"[,)]|c\.refusal\([\w.]+, "([\w.]+)", "([\w.]*)"`).FindAllStringSubmatch(string(source), -1) {
			for _, key := range keys[1:] {
				if _, ok := texts[key]; key != "" && !ok {
					t.Errorf("%s uses the unknown text %s", name, key)
				}
			}
		}
	}
}
