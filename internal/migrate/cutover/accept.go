package cutover

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// This file decides which of the missing and different objects are problems.

// AllKinds in Options.Accepted accepts each missing object.
const AllKinds = "all"

// broadWord returns the word by which --accept-missing names some related kinds: "foreign" for foreign keys and tables.
func broadWord(kind string) string {
	word, _, _ := strings.Cut(kind, " ")
	return word
}

// narrowWord returns the word that names only the kind of an item, such as "foreign-keys" or "settings-unlogged".
func narrowWord(item catalogues.Item) string {
	return strings.Join(strings.Fields(strings.ToLower(item.Kind+" "+item.Label)), "-")
}

func (c *cutover) accepts(item catalogues.Item) bool {
	return slices.Contains(c.AcceptedObjects, item.Name) || slices.ContainsFunc(c.Accepted, func(word string) bool {
		return word == AllKinds || word == narrowWord(item) || broadWord(word) == broadWord(item.Kind)
	})
}

// refuseMissing adds a problem for the objects that the user has not accepted, and a note for the others.
func (c *cutover) refuseMissing(items []catalogues.Item, prefix, hint string) {
	c.refuseItems("missing", items, prefix, hint, "goes on without them")
}

// refuseItems adds a problem of a kind for the objects that the user has not accepted, and a note for the others. effect
// says what accepting them does.
func (c *cutover) refuseItems(kind string, items []catalogues.Item, prefix, hint, effect string) {
	c.refuseListed(kind, items, missingText, prefix, hint, effect)
}

// refuseNames is refuseItems for objects about which the user must decide one by one, so it shows all names. noun is their kind.
func (c *cutover) refuseNames(kind, noun string, names []string, prefix, hint, effect string) {
	c.refuseListed(kind, itemsOf(noun, names), func(items []catalogues.Item) string {
		var shown []string
		for _, item := range items {
			shown = append(shown, item.Name)
		}
		return noun + ": " + strings.Join(shown, ", ")
	}, prefix, hint, effect)
}

func (c *cutover) refuseListed(kind string, items []catalogues.Item, list func([]catalogues.Item) string, prefix, hint, effect string) {
	var accepted, refused []catalogues.Item
	words := slices.Clone(c.Accepted)
	for _, item := range items {
		if c.accepts(item) {
			accepted = append(accepted, item)
			continue
		}
		refused = append(refused, item)
		if word := narrowWord(item); !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	if accepted != nil {
		c.report.noteOnce(Finding{Kind: kind, Text: prefix + list(accepted)})
	}
	if refused != nil {
		c.report.Problems = append(c.report.Problems, Finding{Kind: kind, Text: prefix + list(refused),
			Hint: hint + ". --accept-missing=" + strings.Join(words, ",") + " " + effect + "; --accept NAME accepts one"})
	}
}

// refuseLasting adds a lasting error to the problems, and its SQL to a script. It returns any other error.
func (c *cutover) refuseLasting(kind, prefix string, err error, script *Script) error {
	if err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) {
		return err
	}
	c.report.refuseOnce(Finding{Kind: kind, Text: prefix + err.Error(), Hint: script.take(remedy.OfError(err))})
	return nil
}
