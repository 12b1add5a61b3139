package csvreader

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// The answer of a web API is one JSON object, with the rows in a list. This file finds that list.

// envelopeWords make up the keys that describe an answer, and not its rows, such as total_count or nextPageToken.
var envelopeWords = lazyregexp.New(`(?i)^([_@$.-]|odata|context|pages?|paging|pagination|per|size|limit|offset|skip|start|total|count|next|prev|previous|` +
	`current|last|has|more|cursor|token|links?|meta|metadata|status|code|msg|message|success|ok|errors?|warnings?|incomplete_results|request_?id)+$`)

// identityKey matches the keys that give an object an identity of its own, such as id, order_id or invoiceNo.
var identityKey = lazyregexp.New(`^((.*[_-])?(?i:id|uuid|no|number)|.*[a-z](Id|ID|No|Number))$`)

// findRowsPath takes the rows from the only list of objects in the first file. An indented object is one row if it has no such
// list, or if it has an identity, as an order with its items has.
//
// An object on one line may also be a row of JSON Lines. It counts as an answer only if all its other keys are those of an
// envelope, and if the name of the file does not say JSON Lines.
func (s *sampler) findRowsPath(ctx context.Context, c *Config) error {
	if c.Has("rowsPath") || c.RowsPath != "" || c.SkipLines > 0 || len(s.sample) == 0 {
		return nil
	}
	if err := s.skipBlankFiles(ctx, c); err != nil {
		return err
	}
	a, err := s.readAnswer(ctx, c, s.sample[0])
	if a == nil { // the next steps report a broken file
		return err
	}
	name := strings.ToLower(s.sample[0].Name)
	saysLines := c.Has("fileType") || strings.Contains(name, ".ndjson") || strings.Contains(name, ".jsonl") && !strings.HasPrefix(name, "stdin.")
	mayBeRow := !a.hasLines && (len(a.others) > 0 || saysLines || !c.everything())
	hasIdentity := slices.ContainsFunc(a.others, func(path string) bool { return !strings.Contains(path, ".") && identityKey().MatchString(path) })
	isRow := hasIdentity || len(a.lists) == 0 && len(a.others) > 0
	if s.hasEarlierFiles { // a job keeps the kind of its rows
		isRow = isRow && slices.ContainsFunc(pick.If(len(a.lists) > 0, a.lists, a.others), s.knowsColumn)
	}
	switch {
	case s.earlier.HasWholeObjects, isRow && a.hasLines:
		s.found.RowsPath = textfile.WholeObject
		if len(a.lists) > 0 {
			s.warn("rowsPath", remedy.JobHint("add %s if that is right; if the rows are in that list, add %s", remedy.Reader("rowsPath", textfile.WholeObject), remedy.Reader("rowsPath", a.lists[0])),
				"%s is one object, and so one row, although its key %.200q has a list of objects", a.name, a.lists[0])
		}
	case len(a.lists) == 1 && !mayBeRow:
		s.found.RowsPath = a.lists[0]
		return s.warnOfUnreadKeys(ctx, c, a)
	}
	return nil
}

// skipBlankFiles lets the sample begin with a file that has more than white space, if there is one.
func (s *sampler) skipBlankFiles(ctx context.Context, c *Config) error {
	const blankBytes = 4096
	for len(s.sample) > 1 {
		isBlank := true
		err := s.withText(ctx, c, s.sample[0], func(text *textfile.Text) (bool, error) {
			head, err := io.ReadAll(io.LimitReader(text, blankBytes))
			isBlank = len(head) < blankBytes && len(bytes.TrimSpace(head)) == 0
			return isBlank, err
		})
		if err != nil || !isBlank {
			return err
		}
		s.sample = s.sample[1:]
	}
	return nil
}

// warnOfUnreadKeys names the keys beside the list of rows, with the first file that has each.
func (s *sampler) warnOfUnreadKeys(ctx context.Context, c *Config, a *answer) (err error) {
	path := s.found.RowsPath
	hint := remedy.JobHint("add %s if that is right; if each object is one row, add %s", remedy.Reader("rowsPath", path), remedy.Reader("rowsPath", textfile.WholeObject))
	isNamed := map[string]bool{path: true}
	for i, warnings := 0, 0; i < len(s.sample) && warnings < maxTypeWarnings && err == nil; i++ {
		if i > 0 {
			a, err = s.readAnswer(ctx, c, s.sample[i])
		}
		if a == nil {
			continue
		}
		unread := slices.DeleteFunc(slices.Concat(a.lists, a.others, a.envelope), func(key string) bool { return isNamed[key] })
		for _, key := range unread {
			isNamed[key] = true
		}
		if len(unread) > 0 {
			warnings++
			s.warn("rowsPath", hint, "the rows of %s are taken from its list %.200q, so these keys are not read: %.300s", a.name, path, newHeader(unread))
		}
	}
	return err
}

// readAnswer returns nil unless a file is one object.
func (s *sampler) readAnswer(ctx context.Context, c *Config, f filesource.File) (a *answer, _ error) {
	err := s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
		whole, err := readOutline(ctx, text)
		if whole != nil {
			a = &answer{name: text.Name, hasLines: whole.hasLines}
			a.search(whole.text, nil)
			a.nextPage, _ = nextPageOf(whole.text, maxAnswerDepth)
		}
		return false, err
	})
	return a, err
}

// answer has the paths in a JSON object.
type answer struct {
	name     string
	hasLines bool
	// lists have objects, or are empty. others have any other value. Neither has the paths of the envelope.
	lists, others, envelope []string
	// nextPage is the key that names a next page, or empty.
	nextPage string
}

// maxAnswerDepth limits the search, because each level parses its text again.
const maxAnswerDepth = 4

// search adds the paths of a valid value.
func (a *answer) search(value json.RawMessage, path []string) {
	var members map[string]json.RawMessage
	inside := bytes.TrimSpace(value[1:])
	switch {
	case value[0] == '[' && (inside[0] == '{' || inside[0] == ']') && !slices.Contains(path, ""):
		a.lists = append(a.lists, strings.Join(path, "."))
	case value[0] != '{' || len(path) == maxAnswerDepth || json.Unmarshal(value, &members) != nil:
		a.others = append(a.others, strings.Join(path, "."))
	}
	for _, key := range slices.Sorted(maps.Keys(members)) {
		inner := append(slices.Clip(path), key)
		if envelopeWords().MatchString(key) {
			a.envelope = append(a.envelope, strings.Join(inner, "."))
		} else {
			a.search(members[key], inner)
		}
	}
}
