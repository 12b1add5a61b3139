package csvreader

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A web API delivers a long list in pages. If each answer of a source names a next page, the last rows are missing.

var (
	// moreKey matches the keys that say whether there are further pages, such as has_more or hasNextPage.
	moreKey = lazyregexp.New(`(?i)^(has_?)?(more|next)(_?(pages?|results|items|records))?$`)
	// nextKey matches the keys that lead to the next page, such as next, nextPageToken or @odata.nextLink.
	nextKey = lazyregexp.New(`(?i)^(@odata\.)?next(_?(page|records))?(_?(token|cursor|link|url|uri))?$`)
)

// findNextPage reports the answers of a web API if none of them is the last page.
func (s *sampler) findNextPage(ctx context.Context, c *Config) error {
	if c.RowsPath == "" || c.RowsPath == textfile.WholeObject || c.SkipLines > 0 || s.skipsTypes {
		return nil
	}
	whole, found := *c, *c.found
	whole.RowsPath, whole.Explode, whole.found, found.HasLists = "", "", &found, false
	var last filesource.File
	var key string
	for _, f := range slices.Backward(slices.Collect(s.listed.All())) { // the last page is most likely there
		a, err := s.readAnswer(ctx, &whole, f)
		if a == nil || a.nextPage == "" {
			return err
		}
		if key == "" {
			last, key = f, a.nextPage
		}
	}
	if key != "" { // its value may be a secret
		s.Report(last.Path(), filesource.Evidence{Kind: question.NextPage, LacksRows: true, Refusal: filesource.Fatal(plugins.ReasonConfig, "read "+last.Path(),
			remedy.Hint("%s; save all pages in one folder, and read that with %s. Or keep the other rows, with %s", remedy.NothingChanged, remedy.Merge, remedy.Upsert),
			fmt.Errorf("its key %.100q names a next page, so the target would lose the rows of the other pages", key))})
	}
	return nil
}

// nextPageOf returns the key by which the outline of an answer names a next page; "" if there is none. isLast says that the
// answer denies further pages, which counts more than a cursor. depth limits the nested objects that are searched.
func nextPageOf(object json.RawMessage, depth int) (key string, isLast bool) {
	var members map[string]json.RawMessage
	if depth == 0 || json.Unmarshal(object, &members) != nil {
		return "", false
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		value, found := string(members[name]), ""
		switch {
		case moreKey().MatchString(name) && value == "false":
			return "", true
		case moreKey().MatchString(name) && value == "true",
			nextKey().MatchString(name) && !slices.Contains([]string{"null", "false", `""`, "0", `"0"`, "-1", "{}", "[]"}, value):
			found = name
		default:
			if found, isLast = nextPageOf(members[name], depth-1); isLast {
				return "", true
			}
		}
		if key == "" {
			key = found
		}
	}
	return key, false
}
