package mongodb

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource for the collections of one database.
type tableSource struct{}

// List implements plugins.TableSource.
func (tableSource) List(ctx context.Context, config plugins.Config, _ plugins.Setup, schema string) (list []plugins.Table, _ error) {
	connection := config.(*ReaderConfig).Connection
	connection.Collection = "*"
	if found := connection.Validate(); len(found) > 0 {
		return nil, fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	if schema != "" {
		return nil, nil
	}
	s := session{Connection: &connection, mayReadSecondary: true}
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	defer s.Close()
	collections, err := s.collection.Database().ListCollectionSpecifications(ctx, bson.D{}, onlyOwnNames())
	for _, c := range collections {
		if !strings.HasPrefix(c.Name, "system.") && !isOwnCollection(c.Name) {
			list = append(list, plugins.Table{Name: c.Name, Rows: -1, Bytes: -1, IsView: c.Type == "view"})
		}
	}
	slices.SortFunc(list, func(a, b plugins.Table) int { return cmp.Compare(a.Name, b.Name) })
	return list, s.failure("list", err)
}

func isOwnCollection(name string) bool {
	return strings.HasPrefix(name, stagingPrefix) || name == recordsCollection
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	if config.(*ReaderConfig).Collection != "" {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove collection", "the reader names a collection, but the job has tables")
	}
	if len(tables) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "give each its own target", "several collections cannot be read as one")
	}
	return plugins.Edits{"/collection": tables[0].Name}, nil
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	template := cmp.Or(config.(*WriterConfig).Collection, "{table}")
	name := strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema).Replace(template)
	return plugins.Edits{"/collection": name}, name, nil
}
