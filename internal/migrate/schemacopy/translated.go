package schemacopy

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Between two systems the run of a table translates its parts, and the catalogs cannot be compared. So only the source is
// listed. A table is redefined if the digest of its parts differs from that in its record.

// kindTranslated is the kind of a record that keeps the digest of a source table. The record has the name of the target table.
const kindTranslated = "translated table"

// openTwoSystems returns nil unless the job copies many tables between two systems that have objects. It does no I/O.
func openTwoSystems(o Options, tables []job.Table) *sides {
	s := openAnySides(o, tables)
	if s != nil && s.isOneSystem() {
		s.close()
		return nil
	}
	return s
}

// translatesByLog reports whether a sync by log asks for the schema of another system. It does no I/O.
func translatesByLog(o Options, tables []job.Table) bool {
	s := openTwoSystems(o, tables)
	if s == nil {
		return false
	}
	defer s.close()
	if asks, _ := s.writer.CopiesSchema(); !asks {
		return false
	}
	for _, one := range o.Spec.ForTables(tables) {
		settings, _ := tablesync.SettingsOf(one, o.Registry) // the run of the table reports the error
		if settings.HasLog() {
			return true
		}
	}
	return false
}

// syncDigests is Copier.Sync between two systems.
func (c *Copier) syncDigests(ctx context.Context, stage sqlschema.Stage) error {
	s := openTwoSystems(c.o, c.tables)
	defer s.close()
	if stage != sqlschema.BeforeRows {
		if err := (records{}).store(ctx, s.writer, c.planned); err != nil {
			return err
		}
		c.planned = nil
		return nil
	}
	if c.redefined != nil { // the log range is taken, so a later change belongs to the next run
		return nil
	}
	err := c.findRedefined(ctx, s)
	if err != nil {
		c.memory.redefined = nil
	}
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonConfig && c.o.Log != nil { // the release of the server is too old
		c.o.Log.Info("a new index or constraint waits for the next run of its table, or for the cut-over", "err", err)
		return nil
	}
	return err
}

// findRedefined sets Memory.redefined, unless the catalog of the source is as it was.
func (c *Copier) findRedefined(ctx context.Context, s *sides) (err error) {
	m := c.memory
	var version string
	if s.system.Version != nil {
		version, err = s.system.Version(ctx, s.reader.QuerySchema, sqlschema.Request{})
	}
	if err != nil || version != "" && version == m.sourceVersion && m.redefined != nil {
		return err
	}
	states, err := s.readTableStates(ctx, c.tables)
	if err != nil {
		return err
	}
	blank, stored, err := s.loadDigests(ctx, c.o, c.tables)
	if err != nil {
		return err
	}
	changed := changedTables(states, func(name string) record { return stored[blank[name].ID] })
	redefined := map[string]record{}
	var outdated []record
	for name, r := range blank {
		if changed[name] {
			outdated = append(outdated, r)
			r.Parts = states[name].digest
			redefined[name] = r
		} else if states[name] == nil && c.o.Spec.IsOfCutover { // the catalog tells nothing about it
			redefined[name] = r
		}
	}
	// The old digest must not outlive a run that is killed, because the source may take its change back.
	if err := stored.store(ctx, s.writer, outdated); err != nil {
		return err
	}
	m.redefined, m.sourceVersion = redefined, version
	return nil
}

// readTableStates lists the source. It leaves out the tables whose columns the list does not have.
func (s *sides) readTableStates(ctx context.Context, tables []job.Table) (map[string]*tableState, error) {
	current, err := sqlconn.FirstValue(s.reader.QuerySchema(ctx, s.system.CurrentSchemaSQL))
	if err != nil {
		return nil, err
	}
	names, schemas := map[sqlconn.Table]string{}, map[string]string{}
	for _, t := range tables {
		for _, from := range t.Sources {
			source := sqlconn.Table{Schema: cmp.Or(from.Schema, current), Name: from.Name}
			names[source], schemas[source.Schema] = cmp.Or(names[source], t.Name), source.Schema
		}
	}
	listing, err := s.system.List(ctx, s.reader.QuerySchema, sqlschema.Request{Schemas: schemas, IsForDigests: true})
	if err != nil {
		return nil, err
	}
	return newCatalogue(listing).translatedStates(names), nil
}

// translatedStates takes the names of the job's tables by their sources. Settings count, because the run of a table copies its
// comments. Partitions do not, because no run translates them.
func (c *catalogue) translatedStates(names map[sqlconn.Table]string) map[string]*tableState {
	var parts []*object
	for i := range c.Objects {
		if o := &c.Objects[i]; o.Role == sqlschema.TablePart || o.Role == sqlschema.Setting {
			parts = append(parts, o)
		}
	}
	states := c.tableStates(parts, func(o *object) string {
		for o.Kind != sqlschema.KindTable && c.byID[o.Of] != nil {
			o = c.byID[o.Of]
		}
		return names[sqlconn.Table{Schema: o.Schema, Name: o.Table}]
	})
	maps.DeleteFunc(states, func(_ string, t *tableState) bool {
		return !slices.ContainsFunc(t.parts, func(part *object) bool { return part.Kind == sqlschema.KindColumn })
	})
	return states
}

// loadDigests returns a record without a digest for each table, by its name in the job. stored has all records in the
// schemas of these tables.
func (s *sides) loadDigests(ctx context.Context, o Options, tables []job.Table) (blank map[string]record, stored records, err error) {
	blank = map[string]record{}
	schemas := map[string]bool{}
	var database string
	for _, one := range o.Spec.ForTables(tables) {
		written, ok := targetOf(ctx, o, one)
		if !ok {
			continue
		}
		to := written.Tables[0]
		r := record{ID: id{Kind: kindTranslated, Name: written.Database + "/" + to.String()}, Origin: o.Spec.Name, schema: to.Schema}
		database = cmp.Or(database, written.Database)
		if written.Database != database { // the writer reaches it only if its databases are schemas
			r.schema = pick.If(s.writer.SchemaSystem().KeepsSchemaNames, "", cmp.Or(to.Schema, written.Database))
		}
		blank[one.Table.Name], schemas[r.schema] = r, true
	}
	stored, err = loadRecords(ctx, s.writer, slices.Sorted(maps.Keys(schemas)))
	return blank, stored, err
}

// forgetDigests is Listings.Forget between two systems. It does not need the source.
func forgetDigests(ctx context.Context, o Options, tables []job.Table) error {
	s := openTwoSystems(o, tables)
	if s == nil {
		return nil
	}
	defer s.close()
	blank, stored, err := s.loadDigests(ctx, o, tables)
	if err != nil {
		return err
	}
	isOfJob, schemas := map[id]bool{}, map[string]bool{}
	for _, r := range blank {
		isOfJob[r.ID], schemas[r.schema] = true, true
	}
	return stored.forget(ctx, s.writer, slices.Sorted(maps.Keys(schemas)), func(r record) bool {
		return isOfJob[r.ID] || r.Kind == kindTranslated && r.Origin == o.Spec.Name // the source may have dropped its table
	})
}
