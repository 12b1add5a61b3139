package elasticsearch

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// findIndices returns the indices that a name shows.
func (w *writer) findIndices(ctx context.Context, name string) ([]*index, error) {
	list, err := w.client.indices(ctx, name)
	if err != nil && !isKind(err, "index_not_found_exception") {
		return nil, err
	}
	if strings.Contains(name, "*") {
		list = slices.DeleteFunc(list, func(x *index) bool { return !w.config.name.matches(cmp.Or(x.dataStream, x.name)) })
	}
	return list, nil
}

// findIndex returns the index that takes what is written to a name; nil if there is none.
// Of a data stream or a name with a date it returns the newest one.
func (w *writer) findIndex(ctx context.Context, name string) (*index, error) {
	list, err := w.findIndices(ctx, name)
	if len(list) == 0 {
		return nil, err
	}
	for _, x := range list {
		if x.aliases[name].Get("is_write_index").Bool() {
			return x, nil
		}
	}
	if len(list) > 1 && list[0].aliases[name].Exists() {
		return nil, fault.Fatal(plugins.ReasonConfig, "name one index, or set is_write_index in the alias", "alias %s has %d indices and no write index", name, len(list))
	}
	return list[len(list)-1], nil
}

// expectedIndex returns the index that the job will write. If it does not exist yet, the
// result has no UUID. Its mapping then comes from the server's templates, if available.
func (w *writer) expectedIndex(ctx context.Context) (*index, error) {
	c, name := w.config, w.config.name.example()
	x, err := w.findIndex(ctx, c.name.wildcard())
	if x == nil && err == nil && w.switchesAlias { // the new index will be like the present one
		return w.checkWholeAlias(ctx, w.jobIndex)
	}
	switch {
	case err != nil:
		return nil, err
	case x == nil && !c.creates():
		return nil, fault.Fatal(plugins.ReasonNotFound, "", "index %s does not exist, so it has no documents to %s", c.Index, c.WriteMode)
	case x == nil && name != strings.ToLower(name):
		return nil, fault.Fatal(plugins.ReasonConfig, "", "index %s cannot be created: its name must be in lower case", c.Index)
	case x == nil:
	case x.dataStream != "" && x.name != c.Index && !c.DataStream:
		return nil, fault.Fatal(plugins.ReasonConfig, `set "dataStream": true`, "%s is a data stream", c.Index)
	case x.dataStream == "" && c.DataStream:
		return nil, fault.Fatal(plugins.ReasonConfig, `remove "dataStream"`, "%s is not a data stream", c.Index)
	case x.name != c.Index && c.Replace && !w.client.version.hasWriteIndex(): // two runs could both give the alias to their index
		return nil, fault.Fatal(plugins.ReasonConfig, "name the index "+x.name,
			"%s is an alias, and a replace through an alias needs Elasticsearch 6.4. The server is %s", c.Index, w.client.version.name)
	case x.name != c.Index && c.Replace && len(c.Alias) == 0:
		return w.checkWholeAlias(ctx, c.Index)
	case x.name != c.Index && (c.Cleanup || c.FastLoad || len(c.Alias) > 0):
		return nil, fault.Fatal(plugins.ReasonConfig, "name the index "+x.name, "%s is an alias; cleanup, fastLoad and alias need an index", c.Index)
	case !c.Cleanup:
		return x, nil
	}
	return w.templatedIndex(ctx, name)
}

// templatedIndex returns what the server's templates would give a new index, as far as it tells.
func (w *writer) templatedIndex(ctx context.Context, name string) (*index, error) {
	c := w.config
	if !w.client.version.hasComposableTemplates() {
		if c.DataStream {
			return nil, fault.Fatal(plugins.ReasonConfig, "", "weft cannot create a data stream on %s", w.client.version.name)
		}
		return &index{name: name}, nil
	}
	answer, err := w.client.call(ctx, "look up the template of index "+name, "POST", "/_index_template/_simulate_index"+pathOf(name), nil)
	if err == nil && c.DataStream && c.Template == "" && !answer.Get("template").Exists() {
		return nil, fault.Fatal(plugins.ReasonNotFound, `create one, or name a new one in "template"`, "data stream %s does not exist, and no index template matches it", c.Index)
	}
	return newIndex(name, answer.Get("template"), w.client.version), unlessForbidden(err)
}

// preparedIndex returns the index that Prepare has found or created.
func (w *writer) preparedIndex(ctx context.Context) (*index, error) {
	x, err := w.findIndex(ctx, w.config.Index)
	if err == nil && x == nil {
		err = w.errDeleted()
	}
	return x, err
}

func (w *writer) errDeleted() error {
	return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "index %s was deleted during the run", w.config.Index)
}

// mappingType returns the type of the documents in Elasticsearch 6. An index has only one.
func (w *writer) mappingType(x *index) string {
	if w.config.dialect == plugins.DialectDataX {
		return cmp.Or(x.mappingType, w.config.Type, w.config.name.prefix)
	}
	return cmp.Or(x.mappingType, w.config.Type, w.client.version.defaultType())
}

// typePath returns the mapping type as a part of a path; "" if the server has no types.
func (w *writer) typePath(x *index) string {
	if !w.client.version.hasTypes() {
		return ""
	}
	return pathOf(w.mappingType(x))
}

func (w *writer) putMapping(ctx context.Context, x *index, mapping object) error {
	_, err := w.client.call(ctx, "change the mapping of index "+x.name, "PUT", pathOf(cmp.Or(x.dataStream, x.name))+"/_mapping"+w.typePath(x), mapping)
	return err
}
