package schemacopy

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

type (
	id     = sqlschema.ID
	object = sqlschema.Object
)

// catalogue has the objects of one side.
type catalogue struct {
	*sqlschema.Listing
	byID map[id]*object
	// dependents has the objects that need an object, or are a part of it.
	dependents map[id][]*object
	// isDumped says that addDumpedDefinitions has seen it.
	isDumped bool
}

func newCatalogue(l *sqlschema.Listing) *catalogue {
	c := &catalogue{Listing: l, byID: make(map[id]*object, len(l.Objects)), dependents: map[id][]*object{}}
	for i := range l.Objects {
		o := &l.Objects[i]
		c.byID[o.ID] = o
		for _, need := range needsOf(o) {
			c.dependents[need] = append(c.dependents[need], o)
		}
	}
	return c
}

// needsOf returns all that must exist before an object.
func needsOf(o *object) []id {
	if o.Of == (id{}) {
		return o.Needs
	}
	return append([]id{o.Of}, o.Needs...)
}

// rootOf follows Object.Of to its end. The root of a partition's trigger is the partitioned table.
func (c *catalogue) rootOf(o *object) *object {
	for c.byID[o.Of] != nil {
		o = c.byID[o.Of]
	}
	return o
}

// basisOf returns a digest of the columns and other table parts that an object needs.
func (c *catalogue) basisOf(o *object) string {
	var parts []string
	for _, need := range o.Needs {
		if part := c.byID[need]; part != nil && part.Role == sqlschema.TablePart {
			parts = append(parts, part.String()+" "+part.Definition)
		}
	}
	slices.Sort(parts)
	return digest(parts...)
}

func digest(texts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return hex.EncodeToString(sum[:12])
}

// selection has the objects of the source that the target should have.
type selection struct {
	// ordered has each object after those that it needs.
	ordered []*object
	has     map[id]bool
	// hasSchema has the schemas that are copied as a whole.
	hasSchema map[string]bool
}

// choose selects the objects in the schemas of a job, those of the whole database, and all that these need. Of a table
// that the job does not copy it selects only the name, so that the table is named as missing.
func (c *catalogue) choose(s *scope) selection {
	chosen := selection{has: map[id]bool{}, hasSchema: map[string]bool{"": true}}
	for _, name := range s.schemas {
		chosen.hasSchema[name] = true
	}
	for _, o := range c.Objects {
		if o.Kind == sqlschema.KindSchema && s.matches(o.Schema) {
			chosen.hasSchema[o.Schema] = true
		}
	}
	var add func(o *object)
	add = func(o *object) {
		if o == nil || chosen.has[o.ID] || o.Role == sqlschema.Prerequisite || o.Role == sqlschema.Leftover {
			return
		}
		if isRow := o.Role == sqlschema.Standalone && o.Table != ""; isRow && s.copies(o) { // the job names its table
			return
		}
		root := c.rootOf(o)
		isLeftOut := root.Kind == sqlschema.KindTable && !s.copies(root)
		if s.renamed[root.Schema] != "" || isLeftOut && (o != root || !chosen.hasSchema[o.Schema]) {
			return
		}
		chosen.has[o.ID] = true
		for _, need := range needsOf(o) {
			add(c.byID[need])
		}
		chosen.ordered = append(chosen.ordered, o)
	}
	for i := range c.Objects {
		if o := &c.Objects[i]; chosen.hasSchema[c.rootOf(o).Schema] {
			add(o)
		}
	}
	for i := 0; i < len(chosen.ordered); i++ { // the parts of what was added from other schemas
		for _, part := range c.dependents[chosen.ordered[i].ID] {
			if part.Of == chosen.ordered[i].ID {
				add(part)
			}
		}
	}
	return chosen
}
