package jobtext_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

func TestEditsFollowTheLayout(t *testing.T) {
	set := func(value any, path ...any) func(*jobtext.Text) error {
		return func(t *jobtext.Text) error { return t.Set(path, value) }
	}
	remove := func(path ...any) func(*jobtext.Text) error {
		return func(t *jobtext.Text) error { return t.Remove(path) }
	}
	for _, c := range []struct {
		text string
		edit func(*jobtext.Text) error
		want string
	}{
		{"{\r\n\t\"a\": ${n:-${m}} // one\r\n}", set("<x>", "b", "c"), "{\r\n\t\"a\": ${n:-${m}}, // one\r\n\t\"b\": {\"c\": \"<x>\"}\r\n}"},
		{"{\n    \"a\": {}\n}", set(1, "a", "b"), "{\n    \"a\": {\n        \"b\": 1\n    }\n}"},
		{`{"a": [1, 2]}`, set(3, "a", 2), `{"a": [1, 2, 3]}`},
		{`{"a": null}`, set(3, "a", 0, "b"), `{"a": [{"b": 3}]}`},
		{`{"a": 1, "b": 2}`, remove("a"), `{"b": 2}`},
		{`{"a": 1, "b": 2}`, remove("b"), `{"a": 1}`},
		{"{\n  \"a\": 1, // one\n  \"b\": 2\n}", remove("b"), "{\n  \"a\": 1 // one\n}"},
		{"{\"a\": [\n  // all\n  2\n]}", func(t *jobtext.Text) error { return t.Insert(jobtext.Path{"a"}, 0, 1) }, "{\"a\": [\n  1,\n  // all\n  2\n]}"},
	} {
		text := jobtext.New(c.text)
		if err := c.edit(text); err != nil || text.String() != c.want {
			t.Errorf("%q became %q (%v), want %q", c.text, text, err, c.want)
		}
	}
	for text, edit := range map[string]func(*jobtext.Text) error{`{"a": 1`: set(2, "a"), `{"a": 1, "a": 2}`: remove("a"), `{"a": 1}`: set(2, "a", "b"),
		`{"a": []}`: set(2, "a", 1), `{"a": 2}`: set(jobtext.Raw("[1"), "a"), `{"a": 3}`: set(jobtext.Raw(`1, "b": 2`), "a")} {
		if got := jobtext.New(text); edit(got) == nil || got.String() != text {
			t.Errorf("%s was changed to %s", text, got)
		}
	}
}

// randomText writes values with a random layout, and with a number in each comment, key and scalar.
type randomText struct {
	*rand.Rand
	count int
}

func (r *randomText) numbered(forms ...string) string {
	r.count++
	return strings.ReplaceAll(forms[r.IntN(len(forms))], "N", fmt.Sprint(r.count))
}

func (r *randomText) gap() string {
	return r.numbered("", "", " ", "\r\n\t", "\r\n\t\t", " // cN; , ]\r\n", "/* cN; \" } */", " /* cN;\r\n */ ")
}

func (r *randomText) value(depth int) string {
	brackets := []string{"{}", "[]", "", ""}[r.IntN(4)]
	if depth == 0 {
		brackets = "{}"
	} else if brackets == "" || depth > 3 {
		return r.numbered("N", "${vN}", "${vN:-${w}}", `"s, // N"`, `"${vN} \u00e9\""`)
	}
	var parts []string
	for range r.IntN(5) {
		key := ""
		if brackets == "{}" {
			key = r.numbered(`"kN"`) + r.gap() + ":"
		}
		parts = append(parts, r.gap()+key+r.gap()+r.value(depth+1)+r.gap())
	}
	if len(parts) > 0 && r.IntN(5) == 0 {
		parts = append(parts, "")
	}
	return brackets[:1] + strings.Join(parts, ",") + r.gap() + brackets[1:]
}

// edit changes a container of the text, and the same one of a plain model. It returns the model, and the text that it drops.
func (r *randomText) edit(text *jobtext.Text, path jobtext.Path, model any) (_ any, dropped string, err error) {
	n := text.Get(path)
	object, isObject := model.(map[string]any)
	list, _ := model.([]any)
	long := r.numbered(strings.Repeat("x", 80) + "N")
	var value, plain any = jobtext.Pairs{"a", []string{long}}, map[string]any{"a": []any{long}}
	if r.IntN(2) == 0 {
		value, plain = long[75:], long[75:]
	}
	i := r.IntN(n.Len() + 1)
	if isNew := i == n.Len() || r.IntN(4) == 0; isNew && isObject {
		key := r.numbered("kN")
		object[key] = plain
		return object, "", text.Set(path.To(key), value)
	} else if isNew {
		return slices.Insert(list, i, plain), "", text.Insert(path, i, value)
	}
	var step, old any = i, nil
	start := 0
	if isObject {
		step, old, start = n.Members[i].Key, object[n.Members[i].Key], n.Members[i].KeyStart
	} else {
		old, start = list[i], n.Items[i].Start
	}
	child := text.Get(path.To(step))
	switch {
	case !child.Scalar() && r.IntN(5) > 0:
		plain, dropped, err = r.edit(text, path.To(step), old)
	case r.IntN(2) == 0:
		dropped, err = string(text.Raw(path.To(step))), text.Set(path.To(step), value)
	case isObject:
		dropped = text.String()[start:child.End]
		delete(object, step.(string))
		return object, dropped, text.Remove(path.To(step))
	default:
		dropped = text.String()[start:child.End]
		return slices.Delete(list, i, i+1), dropped, text.Remove(path.To(step))
	}
	if isObject {
		object[step.(string)] = plain
	} else {
		list[i] = plain
	}
	return model, dropped, err
}

func TestRandomEditsKeepTheRest(t *testing.T) {
	kept := regexp.MustCompile(`c\d+;|\$\{v\d+(:-\$\{w\})?\}( \\u00e9)?`)
	for seed := range uint64(300) {
		r := &randomText{Rand: rand.New(rand.NewPCG(seed, 1))}
		text := jobtext.New("\ufeff" + r.value(0) + "\r\n")
		model := text.Get(nil).Value()
		for range 12 {
			before := text.String()
			var dropped string
			var err error
			if model, dropped, err = r.edit(text, nil, model); err != nil {
				t.Fatalf("seed %d: %v\n%s", seed, err, before)
			}
			after := text.String()
			root, problems := jsontree.Parse([]byte(after), jsontree.Lenient)
			want := slices.DeleteFunc(kept.FindAllString(before, -1), func(piece string) bool { return slices.Contains(kept.FindAllString(dropped, -1), piece) })
			if diff := cmp.Diff(model, root.Value()); diff != "" || len(problems) > 0 || !slices.Equal(want, kept.FindAllString(after, -1)) ||
				strings.Count(after, "\n") != strings.Count(after, "\r\n") || !strings.HasPrefix(after, "\ufeff") {
				t.Fatalf("seed %d: %s %v\n%q\nbecame\n%q", seed, diff, problems, before, after)
			}
		}
	}
}
