package hive

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Accesses implements sqlconn.Accessor. A reader of some partitions may write other ones, so it has none.
func (r *reader) Accesses() []sqlconn.Access {
	if r.config.PartitionFilter != "" {
		return nil
	}
	list := r.accesses()
	if r.config.Query != "" {
		list[0].Query, list[0].IsOwnQuery = r.config.Query, true
	}
	return list
}

// Accesses implements sqlconn.Accessor. A view may select other partitions than a static one, so such a writer has none.
func (w *writer) Accesses() []sqlconn.Access {
	if plugins.ResourcesOf(w)[0].IsPart {
		return nil
	}
	return w.accesses()
}

func (w *warehouse) accesses() []sqlconn.Access {
	servers, _ := metastore.ParseURIs(w.Metastore) // Validate has checked them
	// The ids of the relations tell metastores apart, so each address may lead to the same one.
	identify := func(context.Context) (plugins.Site, error) { return plugins.Site{IDs: []string{"metastore"}}, nil }
	return []sqlconn.Access{{Server: plugins.Resource{Servers: servers, Identify: identify}, Syntax: hiveQL, Find: w.findRelation,
		Query: "SELECT * FROM " + quoteName(w.database) + "." + quoteName(w.name)}}
}

// findRelation is sqlconn.Access.Find.
func (w *warehouse) findRelation(ctx context.Context, name sqltext.Name, viewDatabase string) (r sqlconn.Relation, _ error) {
	database, table := strings.ToLower(cmp.Or(name.Part(1, nil), viewDatabase, w.database)), strings.ToLower(name.Part(0, nil))
	err := w.withMetastore(func(client *metastore.Client) error {
		t, err := client.Table(ctx, database, table)
		if errors.Is(err, metastore.ErrNotFound) {
			return nil
		} else if err != nil {
			return err
		}
		r = sqlconn.Relation{ID: database + "." + table + " " + idOfTable(t), Schema: database}
		if t.Kind == metastore.View {
			r.Query = t.Query
		}
		return nil
	})
	return r, err
}
