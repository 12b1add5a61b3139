package copyjob

import (
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/plugins"
)

// This file pairs the tables of a source with those of a target. weft copy and weft diff share it, so that a diff looks for
// each table where a copy with the same arguments has put it.

// pairing says what the URLs and the flags name on both sides.
type pairing struct {
	IsQuery bool
	// isSourceOfMany says that the source is a database, a schema or a folder.
	isSourceOfMany bool
	// IsTemplate says that the URL of the target has {table} or {schema}.
	IsTemplate bool
	// namesTable says that the URL of the target names one table or file. TakesOne is also set if --as names it.
	namesTable, TakesOne bool
}

// FindEnds locates the source, and the target with a request to write or to read it.
func (b *Builder) FindEnds(target plugins.URLRequest) (p pairing, err error) {
	b.From, err = location.Find(b.Env, "reader", b.Source, "")
	if err != nil {
		return p, err
	}
	if err := b.addSources(); err != nil {
		return p, err
	}
	if err := b.setNewFiles(); err != nil {
		return p, err
	}
	b.mergeFiles()
	b.To, err = location.FindRequested(b.Env, "writer", target)
	if err != nil {
		return p, err
	}
	p.IsQuery, err = b.setQuery()
	s, t := b.From, b.To
	p.isSourceOfMany = !p.IsQuery && (s.Table == "" || s.IsFolder)
	p.IsTemplate = jobtext.HasPlaceholder(t.Settings)
	p.namesTable = t.Table != "" && !t.IsFolder && !p.IsTemplate
	p.TakesOne = p.namesTable || b.As != "" && !jobtext.HasPlaceholder(b.As)
	if b.readsSheetsAsTables(p.TakesOne) {
		p.isSourceOfMany = true
	}
	if sheet := b.Files["sheet"]; sheet != "" && s.WorkbookPath() != "" {
		s.Table = sheet
	}
	return p, err
}

// SelectsTables reports whether a flag chooses among the tables of the source.
func (b *Builder) SelectsTables() bool {
	return len(b.Tables)+len(b.Exclude)+len(b.Schemas) > 0 || b.Merge
}

// ErrManyIntoOne is wrapped by the error of a copy whose target is one table or file, while its source has many tables.
var ErrManyIntoOne = errors.New("it is one table, but the source has many")

// PairingRefusals are the refusals that each command words in its own way.
type PairingRefusals struct {
	// SelectsFromOne refuses a flag that selects tables from a source with only one.
	SelectsFromOne error
	// ManyIntoOneHint says what to do if the source has many tables, and the target is one.
	ManyIntoOneHint string
}

// PairTables decides whether the source counts as many tables. It refuses ends that do not fit each other.
func (b *Builder) PairTables(p pairing, own PairingRefusals) error {
	s, t := b.From, b.To
	isFolderOfOneTable := p.TakesOne && s.IsFolder && !b.SelectsTables()
	selectsOne := len(b.Tables) == 1 && !IsPattern(b.Tables[0])
	switch {
	case b.As != "" && p.namesTable:
		return namedTwiceError()
	case !p.isSourceOfMany && b.SelectsTables():
		return own.SelectsFromOne
	case len(b.Schemas) > 0 && s.Schema != "":
		return apierror.Usage("--schema", "end the URL of the source with its database", "the source already names a schema")
	case !p.isSourceOfMany, isFolderOfOneTable:
		return nil
	case b.Merge && !p.TakesOne && t.Table == "":
		return UnnamedMergeError()
	case p.TakesOne && !b.Merge && !selectsOne:
		return t.Refuse(own.ManyIntoOneHint, "%w", ErrManyIntoOne)
	}
	b.hasTables = true
	return nil
}

func namedTwiceError() error {
	return apierror.Usage("--as", "remove one of them", "the target already names a table")
}

// UnnamedMergeError refuses a --merge whose table has no name.
func UnnamedMergeError() error {
	return apierror.Usage("--merge", "name it in the target's URL, or with --as", "the merged table has no name")
}

// NeedsTableNames reports whether the URL of the target is only the place of the tables, so that --as or the source names
// them. It follows PairTables.
func (b *Builder) NeedsTableNames(p pairing) bool {
	t := b.To
	needsFolderForEach := b.hasTables && !b.Merge && !p.IsTemplate
	return t.Table == "" || t.IsFolder && (b.As != "" || needsFolderForEach)
}

// KeepSchemasApart gives each schema of the source one in the target, if --schema may select several. If the target has
// none, or names one, the name of each table begins with that of its schema. A {schema} in names does that already.
func (b *Builder) KeepSchemasApart(names string) {
	t := b.To
	if !b.hasSchemas() || b.Merge || strings.Contains(names, "{schema}") {
		return
	}
	request := t.Request
	request.Path = strings.TrimPrefix(strings.TrimSuffix(request.Path, "/")+"/{schema}/", "/")
	if a, err := t.URLs.Locate(request); err == nil && t.Schema == "" && a.Schema == "{schema}" {
		t.Request = request
	} else if b.As == "" {
		t.Request.Table = "{schema}_{table}"
	}
}

// hasSchemas reports whether --schema may select several.
func (b *Builder) hasSchemas() bool {
	return len(b.Schemas) > 1 || slices.ContainsFunc(b.Schemas, IsPattern)
}
