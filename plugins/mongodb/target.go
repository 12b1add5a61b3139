package mongodb

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// target is the collection that a run writes. It plans the run, and has what directWriter and stagedWriter share.
type target struct {
	// comparesOnly says that the writer serves an audit.
	comparesOnly bool
	session
	config   *WriterConfig
	setup    plugins.Setup
	survey   survey
	sync     plugins.SyncRun
	notebook plugins.Notebook
	// hasSurvey is false until a plan has looked at the source and the collection.
	hasSurvey bool

	attempt   plugins.Attempt
	layout    layout
	converter *plugins.BatchConverter // nil if all values stay as they are
	cutters   []timeCutter
	marker    *idMarker // nil unless rows without a key go straight to the collection
	refused   plugins.Refusals
	unitBytes int64
}

// survey is what the plan has decided from the state of the collection.
type survey struct {
	HadRows bool `json:"had_rows,omitempty"`
	// HasOwnIDs says that the collection's ids are not made from the key of the rows.
	HasOwnIDs bool `json:"own_ids,omitempty"`
	// KeyFields names the fields by which a row finds its document, if that is not _id.
	KeyFields []string `json:"key_fields,omitempty"`
	// IsStaged says that nothing identifies a row, so that it must not be sent to the collection twice.
	IsStaged bool `json:"staged,omitempty"`
	// Ints is the result of narrowColumns.
	Ints []string `json:"ints,omitempty"`
	// Texts names the arrays and UUIDs whose fields keep their strings.
	Texts []string `json:"texts,omitempty"`
	// Numbers has the columns for which the validator asks for another kind of number.
	Numbers map[string]plugins.Kind `json:"numbers,omitempty"`
	// Optional names the fields in which the validator takes no null. A NULL leaves such a field out.
	Optional []string `json:"optional,omitempty"`
	// Expires says that the collection has a TTL index.
	Expires bool `json:"expires,omitempty"`
}

func newWriter(config *WriterConfig, setup plugins.Setup) (plugins.Writer, error) {
	t := &target{session: session{Connection: &config.Connection}, config: config, setup: setup, hasSurvey: setup.Survey != ""}
	if setup.Survey != "" {
		if err := json.Unmarshal([]byte(setup.Survey), &t.survey); err != nil {
			return nil, err
		}
	}
	if t.survey.IsStaged {
		return &stagedWriter{target: t}, nil
	}
	return &directWriter{target: t}, nil
}

var _ plugins.SourceKeyUser = (*target)(nil)

// NeedsSourceKey asks the plan for Setup.Definition. FlinkX and DataX do not use that key.
func (t *target) NeedsSourceKey() bool { return t.dialect == plugins.DialectNative }

// UseNotebook implements plugins.NotebookUser.
func (t *target) UseNotebook(n plugins.Notebook) { t.notebook = n }

// layoutOf chooses the key of the documents. isImplied says that it is the primary key of the source.
func (t *target) layoutOf(columns []plugins.Column) (l layout, isImplied bool, err error) {
	key, match := t.config.IDColumn, t.config.ReplaceKey
	switch {
	case t.survey.KeyFields != nil && t.survey.HasOwnIDs:
		key, match = nil, t.survey.KeyFields
	case t.survey.KeyFields != nil:
		key, match = t.survey.KeyFields, t.survey.KeyFields
	case len(key) > 0:
	case slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Name == idField }):
		key = []string{idField}
	case t.setup.Definition != nil && !t.survey.HasOwnIDs && len(t.config.ReplaceKey) == 0:
		key, isImplied = t.setup.Definition.Key, true
	}
	if l, err = newLayout(t.storedColumns(columns, slices.Concat(key, match)), key, match); err == nil {
		l.old, err = t.config.oldEncoders()
	}
	l.replaces = l.isWhole || len(t.config.ReplaceKey) > 0
	l.optional = t.survey.Optional
	for i, c := range columns { // the reader of a collection writes its ints as plain numbers of JSON
		l.isNarrow[i] = slices.Contains(t.survey.Ints, c.Name) || c.Kind == plugins.KindJSON && t.setup.Peer != nil && c.Name != idField
	}
	return l, isImplied, err
}

// plan fills layout and survey.
func (t *target) plan(ctx context.Context, columns []plugins.Column) error {
	c, err := t.specification(ctx)
	if err != nil {
		return err
	}
	if c != nil && !isPlain(c) {
		return fault.Fatal(plugins.ReasonSchema, "write to a new collection", "%s %s, so weft cannot write it", t.namespace(), peculiarityOf(c))
	}
	t.followValidator(c, columns)
	if err := t.chooseTexts(ctx, c, columns); err != nil {
		return err
	}
	if err := t.chooseKey(ctx, c, columns); err != nil {
		return err
	}
	t.hasSurvey = true
	t.survey.Ints = t.narrowColumns(c)
	if t.layout.hasID() || t.layout.match != nil {
		return nil
	}
	hint := remedy.Hint("name a key with %s", remedy.Key.Named("idColumn"))
	if t.config.WriteMode == modeUpsert || t.config.syncs() && !t.config.Sync.Removes() {
		return fault.Fatal(plugins.ReasonConfig, hint, "the rows have no key by which their documents can be found")
	}
	indexes, err := t.indexes(ctx)
	unique := slices.DeleteFunc(indexes, func(x index) bool { return !x.Unique })
	t.survey.IsStaged = len(unique) == 0
	if !t.survey.IsStaged && (t.config.syncs() || !slices.ContainsFunc(unique, index.hasAllDocuments)) {
		return fault.Fatal(plugins.ReasonConfig, hint, "the rows have no key, but %s has the unique index %s", t.namespace(), unique[0].Name)
	}
	return err
}

// prepare creates a missing collection.
func (t *target) prepare(ctx context.Context) error {
	c, err := t.specification(ctx)
	if err == nil && c == nil {
		err = t.create(ctx, t.Collection, nil)
	}
	if err != nil {
		return err
	}
	if err := t.storeNotes(ctx); err != nil {
		return err
	}
	return t.storeFieldTypes(ctx)
}

func (t *target) create(ctx context.Context, name string, with bson.D) error {
	err := t.collection.Database().RunCommand(ctx, append(bson.D{{Key: "create", Value: name}}, with...)).Err()
	if hasCode(err, codeNamespaceExists) {
		return nil
	}
	return t.failure("create", err)
}

// once does a step unless the run has completed it before.
func (t *target) once(ctx context.Context, note string, step func(context.Context) error) error {
	if isDone, err := t.notebook.Has(ctx, note); isDone || err != nil {
		return err
	}
	if err := step(ctx); err != nil {
		return err
	}
	return t.notebook.Add(ctx, note)
}

// truncate deletes in small steps. The server continues a long delete after its client is killed, and would then
// reach the documents of the resumed run.
func (t *target) truncate(ctx context.Context) error {
	const step = 1000
	var keys []string
	err := t.each(ctx, bson.M{}, options.Find().SetProjection(byID(1)).SetBatchSize(step), func(stored bson.Raw) error {
		if keys = append(keys, string(keyOf(stored.Lookup(idField)))); len(keys) < step {
			return nil
		}
		defer func() { keys = keys[:0] }()
		return t.DeleteKeys(ctx, keys)
	})
	if err != nil {
		return err
	}
	return t.DeleteKeys(ctx, keys)
}

// currentUUID returns "" if the collection is missing.
func (t *target) currentUUID(ctx context.Context) (string, error) {
	c, err := t.specification(ctx)
	if c == nil || c.UUID == nil {
		return "", err
	}
	return hex.EncodeToString(c.UUID.Data), nil
}

// FindRows names the collection if it has a document.
func (t *target) FindRows(ctx context.Context) (string, error) {
	document, err := t.first(ctx, options.FindOne())
	if document == nil {
		return "", err
	}
	return t.subject(), nil
}

func (t *target) count(ctx context.Context, most int64) (int64, error) {
	if err := t.connect(ctx); err != nil {
		return 0, err
	}
	n, err := t.collection.CountDocuments(ctx, bson.D{}, options.Count().SetLimit(max(most, 1)))
	return n, t.failure("count", err)
}

func (t *target) info(audit func(context.Context, []plugins.Manifest) error) plugins.TargetInfo {
	info := plugins.TargetInfo{
		Target:        plugins.Target{Name: t.namespace(), Servers: t.Address},
		Resources:     t.resources,
		Delivery:      t.delivery(),
		FindRows:      t.FindRows,
		HadRows:       t.hadRows,
		Sync:          t.syncInfo(),
		Audit:         audit,
		SchemaChanges: plugins.SchemaChanges{BetterTypes: t.betterTypes()},
		Guarantee: func() (plugins.Guarantee, string) {
			if t.survey.IsStaged {
				return plugins.ExactlyOnce, "the rows wait in a staging collection, and the commit merges the accepted ones by their _id"
			}
			return plugins.EffectivelyOnce, "a row that is sent again meets its own document"
		},
	}
	switch {
	case t.config.Truncate:
		info.Removal, info.CountRemoved = plugins.Removal{Extent: plugins.RemovesAll, Key: "truncate"}, t.count
	case t.config.syncs() && t.config.Sync.Removes():
		info.Removal, info.CountRemoved = plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}, t.count
	case t.mayLackKey():
		info.DuplicateRows = t.findGeneratedIDs
	}
	return info
}

// delivery is plugins.TargetInfo.Delivery.
func (t *target) delivery() plugins.Delivery {
	d := plugins.Delivery{Visible: plugins.VisibleAtWrite, Repeat: plugins.RepeatMerges, ChecksKeys: true, Ledger: "documents of " + recordsCollection}
	switch {
	case t.survey.IsStaged:
		d.Visible = plugins.VisibleAtCommit
		d.Repeat = plugins.RepeatDoubles
		d.ChecksKeys = false
	case t.mayLackKey():
		d.Repeat = plugins.RepeatDoubles
	case t.config.WriteMode != modeUpsert && !t.config.syncs():
		d.Repeat = plugins.RepeatSkips
	}
	switch {
	case t.config.Truncate && d.IsDirect():
		d.Empties = plugins.EmptiesInPrepare
	case t.config.Truncate, t.config.syncs() && t.config.Sync.Removes():
		d.Empties = plugins.EmptiesAtCommit
	}
	return d
}

// mayLackKey reports whether only a plan could tell if the inserted rows have a key.
func (t *target) mayLackKey() bool {
	inserts := t.config.WriteMode != modeUpsert && !t.config.syncs()
	return inserts && !t.hasSurvey && len(t.config.IDColumn) == 0 && len(t.config.ReplaceKey) == 0
}

// findGeneratedIDs is plugins.TargetInfo.DuplicateRows without a plan. Rows without a key have got ObjectIds.
func (t *target) findGeneratedIDs(ctx context.Context, _ []plugins.Op) (string, error) {
	if err := t.connect(ctx); err != nil {
		return "", err
	}
	generated := bson.D{{Key: idField, Value: bson.D{{Key: "$type", Value: "objectId"}}}}
	n, err := t.collection.CountDocuments(ctx, generated, options.Count().SetLimit(1))
	if n == 0 {
		return "", t.failure("count", err)
	}
	return "its documents in " + t.subject(), nil
}
