package mongodb

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads one range of _id at a time. A position is a document with the last _id, in hexadecimal.
type reader struct {
	session
	config  *ReaderConfig
	setup   plugins.Setup
	decoder *decoder
	cursor  *mongo.Cursor
	queries []query // what remains of the split after the cursor
	resumes bool
	// isStrict is set if it reads a target, where a value of another type is a difference.
	isStrict bool
	// lastID is that of the last document of a split with an order.
	lastID        bson.RawValue
	looksForLongs bool
	// left counts the documents that an open page may still have. It is negative in a whole split.
	left int
}

type query struct {
	conditions bson.A
	options    *options.FindOptionsBuilder
}

func newReader(config *ReaderConfig, setup plugins.Setup) *reader {
	return &reader{session: session{Connection: &config.Connection}, config: config, setup: setup}
}

func newTargetReader(config *ReaderConfig, setup plugins.Setup) *reader {
	r := newReader(config, setup)
	r.isStrict = true
	return r
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.Collection, Layouts: r.columnLayouts, CheckFields: r.checkFields,
		Resources: r.resources, Table: func(plugins.Split) string { return r.Collection }}
}

func (r *reader) existing(ctx context.Context) (*mongo.CollectionSpecification, error) {
	c, err := r.specification(ctx)
	if err == nil && c == nil {
		err = fault.Fatal(plugins.ReasonNotFound, "check its name and its database", "collection %s does not exist", r.namespace())
	}
	return c, err
}

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	if _, err := r.existing(ctx); err != nil {
		return nil, err
	}
	if r.tool() != native {
		return r.describeOld(ctx)
	}
	peer, copies := r.setup.Peer.(*WriterConfig)
	if len(r.config.Column) > 0 {
		columns, err := r.config.columns()
		for i, c := range columns {
			if copies && c.Name == idField && c.Kind == plugins.KindString { // an ObjectId must not become a string
				columns[i] = plugins.Column{Name: idField, Kind: plugins.KindJSON, Nullable: true}
			}
		}
		return columns, err
	}
	id, bytes := plugins.Column{Name: idField, Kind: plugins.KindString, Nullable: true}, plugins.Column{Name: bsonColumn, Kind: plugins.KindBytes}
	switch {
	case copies && peer.Sync.HasLog(): // a delete has only its key
		return []plugins.Column{id, bytes}, nil
	case copies:
		return []plugins.Column{bytes}, nil
	}
	return []plugins.Column{id, {Name: documentColumn, Kind: plugins.KindJSON}}, nil
}

// Open implements plugins.Reader.
func (r *reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	var part idRange
	last, err := hex.DecodeString(string(from))
	if err = errors.Join(err, json.Unmarshal(split.Data, &part)); err != nil {
		return fmt.Errorf("open %s: %w", split, err)
	}
	c, err := r.existing(ctx)
	if err != nil {
		return err
	}
	if part.UUID != nil && (c.UUID == nil || !bytes.Equal(c.UUID.Data, part.UUID)) {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "collection %s was replaced after the run was planned", r.namespace())
	}
	return r.open(ctx, part, last, nil)
}

// OpenPage implements changelog.PageReader.
func (r *reader) OpenPage(ctx context.Context, split plugins.Split, after plugins.Position, rows int) error {
	if err := r.Open(ctx, split, after); err != nil {
		return err
	}
	if !r.resumes {
		return changelog.ErrNoOrder
	}
	r.left = rows
	return nil
}

// open reads the documents of a range that follow last, and that meet a further condition. Both may be empty.
func (r *reader) open(ctx context.Context, part idRange, last bson.Raw, condition bson.M) error {
	r.closeCursor(ctx)
	if err := r.connect(ctx); err != nil {
		return err
	}
	filter, err := r.config.filter(r.setup.Zone)
	if err != nil {
		return err
	}
	r.queries, r.decoder = part.queries(filter, last), r.newDecoder(r.setup.Columns)
	r.resumes, r.lastID, r.left = part.UUID != nil, bson.RawValue{}, -1
	if r.tool() != native {
		r.decoder.old, err = newOldDecoder(r.config, r.setup)
		return err
	}
	r.looksForLongs = r.config.JSONFormat == "" && !r.config.isInSync && r.setup.Log != nil &&
		slices.ContainsFunc(r.setup.Columns, func(c plugins.Column) bool { return c.Kind == plugins.KindJSON })
	projection := projectionOf(r.setup.Columns)
	for i, q := range r.queries {
		if projection != nil {
			q.options.SetProjection(projection)
		}
		if condition != nil {
			r.queries[i].conditions = append(q.conditions, condition)
		}
	}
	return nil
}

// queries returns the queries for the documents that follow last, which may be empty.
func (p idRange) queries(filter, last bson.Raw) []query {
	q := query{bson.A{filter}, options.Find().SetBatchSize(plugins.DefaultBatchRows)}
	if p.UUID == nil {
		return []query{q}
	}
	if p.UsesFilterIndex {
		q.options.SetSort(byID(1)).SetAllowDiskUse(true)
		if len(last) > 0 { // only an expression compares values of different types
			q.conditions = append(q.conditions, bson.M{"$expr": bson.M{"$gt": bson.A{"$" + idField, bson.M{"$literal": last.Lookup(idField)}}}})
		}
		return []query{q}
	}
	q.options.SetHint(byID(1)).SetSort(byID(1))
	if len(last) > 0 {
		if isMaxKey(last) {
			return nil
		}
		p.From = last
		q.conditions = append(q.conditions, bson.M{idField: bson.M{"$ne": last.Lookup(idField)}})
	}
	if p.From != nil {
		q.options.SetMin(bson.Raw(p.From))
	}
	if p.Before != nil {
		q.options.SetMax(bson.Raw(p.Before))
	}
	if p.From == nil || p.Before != nil {
		return []query{q}
	}
	// A range with only a lower bound ends before MaxKey.
	q.options.SetMax(bson.M{idField: bson.MaxKey{}})
	return []query{q, {bson.A{filter, bson.M{idField: bson.MaxKey{}}}, options.Find()}}
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	for !b.Full() && r.left != 0 {
		document, err := r.next(ctx)
		if err != nil {
			return r.failure("read", err)
		}
		if document == nil {
			break
		}
		id := document.Lookup(idField)
		if r.resumes && id.Equal(r.lastID) { // an update has moved it within the index of the filter
			continue
		}
		r.left--
		r.warnOfLongs(document)
		r.decoder.decode(b, document)
		r.lastID.Type, r.lastID.Value = id.Type, append(r.lastID.Value[:0], id.Value...)
	}
	if r.left == 0 {
		r.closeCursor(ctx)
	}
	if b.RowsRead() == 0 {
		return io.EOF
	}
	if !r.resumes {
		return nil
	}
	position, err := bson.Marshal(bson.M{idField: r.lastID})
	b.Position = plugins.Position(hex.EncodeToString(position))
	return err
}

// next returns nil at the end of the split.
func (r *reader) next(ctx context.Context) (_ bson.Raw, err error) {
	for {
		if r.cursor != nil {
			if r.cursor.Next(ctx) {
				return r.cursor.Current, nil
			}
			if err := r.cursor.Err(); err != nil {
				return nil, err
			}
			r.closeCursor(ctx)
		}
		if len(r.queries) == 0 {
			return nil, nil
		}
		q := r.queries[0]
		if r.cursor, err = r.collection.Find(ctx, bson.M{"$and": q.conditions}, q.options); err != nil {
			return nil, err
		}
		r.queries = r.queries[1:]
	}
}

func (r *reader) closeCursor(ctx context.Context) {
	if r.cursor != nil {
		_ = r.cursor.Close(ctx) // the server also ends an idle cursor
		r.cursor = nil
	}
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	r.closeCursor(ctx)
	return r.session.Close()
}
