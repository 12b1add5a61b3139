package mongodb

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// stagedWriter writes rows without a key exactly once. They wait in a staging collection, with ObjectIds whose first
// bytes name their unit. The commit merges the accepted units by _id, which can be repeated. A transaction would not do,
// because it ends after a minute or when the server's cache is full.
type stagedWriter struct {
	*target
	lastID bson.ObjectID
	rows   uint32 // of the open unit
}

var _ interface {
	plugins.Committer
	plugins.Rereader
} = (*stagedWriter)(nil)

const (
	stagingPrefix = "weft_stage_"
	// unitIDBytes is the part of an ObjectId that a unit shares: the time and a random number. A counter follows.
	unitIDBytes = 9
	maxUnitRows = 1<<24 - 1
	fenceID     = "fence"
)

// fence is the one document of a staging collection that is no row.
type fence struct {
	Generation int64    `bson:"generation"`
	Adopted    []string `bson:"adopted"`
}

func attemptName(a plugins.Attempt) string { return fmt.Sprint(a.Generation, a.Split.ID, a.Number) }

func (w *stagedWriter) stagingName() string {
	sum := sha256.Sum256(fmt.Appendln(nil, w.Collection, w.setup.Run, w.setup.Planned.UnixMicro()))
	return stagingPrefix + hex.EncodeToString(sum[:12])
}

func (w *stagedWriter) staging() *mongo.Collection {
	return w.collection.Database().Collection(w.stagingName())
}

// unitQuery selects the documents of a unit.
func unitQuery(unit plugins.Manifest) string {
	return fmt.Sprintf(`{"_id": {"$gte": {"$oid": "%[1]s000000"}, "$lte": {"$oid": "%[1]sffffff"}}}`, unit.Store)
}

func unitFilter(unit plugins.Manifest) (filter bson.Raw, _ error) {
	err := bson.UnmarshalExtJSON([]byte(unitQuery(unit)), false, &filter)
	return filter, err
}

// TargetInfo implements plugins.TargetDescriber.
func (w *stagedWriter) TargetInfo() plugins.TargetInfo { return w.info(w.audit) }

// replacesAll reports whether the commit deletes the documents that the run has not written.
func (w *stagedWriter) replacesAll() bool {
	return w.config.Truncate || w.config.syncs() && w.sync.Reads == plugins.ReadsAllRows
}

// Open implements plugins.Writer.
func (w *stagedWriter) Open(ctx context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	if err := w.begin(ctx, a); err != nil {
		return nil, err
	}
	w.layout.newID = w.nextID
	w.beginUnit()
	return nil, w.checkFence(ctx)
}

func (w *stagedWriter) beginUnit() {
	binary.BigEndian.PutUint32(w.lastID[:], uint32(time.Now().Unix()))
	rand.Read(w.lastID[4:unitIDBytes])
	w.rows = 0
}

func (w *stagedWriter) nextID() bson.ObjectID {
	w.rows++
	copy(w.lastID[unitIDBytes:], []byte{byte(w.rows >> 16), byte(w.rows >> 8), byte(w.rows)})
	return w.lastID
}

// UnitBytes implements plugins.UnitSizer. It ends a unit long before its counter does.
func (w *stagedWriter) UnitBytes() int64 {
	if w.rows > maxUnitRows/2 {
		return math.MaxInt64
	}
	return w.unitBytes
}

// Write implements plugins.Writer.
func (w *stagedWriter) Write(ctx context.Context, b *plugins.Batch) error {
	if int(w.rows)+b.Rows > maxUnitRows {
		return fault.Fatal(plugins.ReasonConfig, "name a key, or split the source", "a split that cannot resume has more than %d rows without a key", maxUnitRows)
	}
	err := w.insert(ctx, w.staging(), w.encode(b))
	return cmp.Or(err, w.refused.Err())
}

// Seal implements plugins.Writer.
func (w *stagedWriter) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	defer w.beginUnit()
	return w.manifest(u, hex.EncodeToString(w.lastID[:unitIDBytes])), w.checkFence(ctx)
}

func (w *stagedWriter) readFence(ctx context.Context) (f fence, _ error) {
	if err := w.connect(ctx); err != nil {
		return f, err
	}
	err := w.staging().FindOne(ctx, withID(fenceID)).Decode(&f)
	if errors.Is(err, mongo.ErrNoDocuments) {
		return f, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the staging collection %s was dropped", w.stagingName())
	}
	return f, w.failure("read the staged rows of", err)
}

func (w *stagedWriter) checkFence(ctx context.Context) error {
	f, err := w.readFence(ctx)
	if f.Generation > w.attempt.Generation && !slices.Contains(f.Adopted, attemptName(w.attempt)) {
		return fault.Fatal(plugins.ReasonFenced, "", "generation %d has taken the run over", f.Generation)
	}
	return err
}

// Prepare implements plugins.Committer. The staging collection has the validator of the target, so it refuses the same rows.
func (w *stagedWriter) Prepare(ctx context.Context) error {
	if err := w.prepare(ctx); err != nil {
		return err
	}
	c, err := w.specification(ctx)
	if err != nil {
		return err
	}
	var rules bson.D
	if c != nil && !c.Options.Lookup("validator").IsZero() {
		rules = bson.D{{Key: "validator", Value: bson.M{"$or": bson.A{withID(fenceID), c.Options.Lookup("validator")}}}}
		for _, option := range []string{"validationLevel", "validationAction"} {
			if value := c.Options.Lookup(option); !value.IsZero() {
				rules = append(rules, bson.E{Key: option, Value: value})
			}
		}
	}
	if err := w.create(ctx, w.stagingName(), rules); err != nil {
		return err
	}
	_, err = w.staging().UpdateOne(ctx, withID(fenceID), bson.M{"$setOnInsert": fence{}}, options.UpdateOne().SetUpsert(true))
	return w.failure("prepare the staging of", err)
}

// Fence implements plugins.Committer.
func (w *stagedWriter) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if err := w.connect(ctx); err != nil {
		return err
	}
	f := fence{Generation: generation}
	for _, a := range adopted {
		f.Adopted = append(f.Adopted, attemptName(a))
	}
	_, err := w.staging().UpdateOne(ctx, bson.M{idField: fenceID, "generation": bson.M{"$lte": generation}}, bson.M{"$set": f})
	return w.failure("fence the writers of", err)
}

func (w *stagedWriter) audit(ctx context.Context, units []plugins.Manifest) error {
	if _, err := w.readFence(ctx); err != nil {
		return err
	}
	for _, unit := range units {
		if unit.Counters.RowsWritten == 0 {
			continue
		}
		filter, err := unitFilter(unit)
		if err != nil {
			return err
		}
		n, err := w.staging().CountDocuments(ctx, filter)
		if err != nil {
			return w.failure("count", err)
		}
		if n != unit.Counters.RowsWritten {
			return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "collection %s has %d of the %d documents of a unit", w.stagingName(), n, unit.Counters.RowsWritten)
		}
	}
	return nil
}

// Plan implements plugins.Committer.
func (w *stagedWriter) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.audit(ctx, units); err != nil {
		return nil, err
	}
	var filled []plugins.Manifest
	var rows int64
	for _, unit := range units {
		if rows += unit.Counters.RowsWritten; unit.Counters.RowsWritten > 0 {
			filled = append(filled, plugins.Manifest{Unit: plugins.Unit{Counters: unit.Counters}, Store: unit.Store})
		}
	}
	op := plugins.Op{Do: "merge", Label: "merge the staged rows into " + w.subject(), Output: w.subject(), IsLong: true}
	var err error
	if w.config.syncs() {
		op.Changes = &plugins.Changes{Inserted: rows}
	}
	if w.config.syncs() && w.replacesAll() {
		if op.Changes.Deleted, err = w.count(ctx, math.MaxInt64); err != nil {
			return nil, err
		}
	}
	op.Data, err = json.Marshal(filled)
	return []plugins.Op{op}, err
}

// Apply implements plugins.Committer.
func (w *stagedWriter) Apply(ctx context.Context, op plugins.Op) error {
	var units []plugins.Manifest
	if err := json.Unmarshal(op.Data, &units); err != nil {
		return err
	}
	if err := w.once(ctx, "merged", func(ctx context.Context) error { return w.merge(ctx, units) }); err != nil {
		return err
	}
	return w.Abort(ctx)
}

func (w *stagedWriter) merge(ctx context.Context, units []plugins.Manifest) error {
	if err := w.audit(ctx, units); err != nil {
		return err
	}
	if w.config.syncs() {
		if err := w.sync.Confirm(ctx); err != nil {
			return err
		}
	}
	if !w.config.Truncate && !w.config.syncs() {
		if _, err := w.staging().UpdateOne(ctx, withID(fenceID), bson.M{"$set": bson.M{"appendsTo": w.Collection, "run": w.setup.Run}}); err != nil {
			return w.failure("begin the commit to", err)
		}
	}
	own := bson.A{withKeys(nil)} // $nor needs one entry
	for _, unit := range units {
		filter, err := unitFilter(unit)
		if err != nil {
			return err
		}
		own = append(own, filter)
		for _, whenMatched := range []string{"fail", "keepExisting"} { // the first is several times faster
			into := bson.M{"into": w.Collection, "whenMatched": whenMatched}
			if _, err = w.staging().Aggregate(ctx, bson.A{bson.M{"$match": filter}, bson.M{"$merge": into}}); !hasCode(err, codeDuplicateKey) {
				break
			}
		}
		if err != nil {
			return w.failure("merge the staged rows into", err)
		}
	}
	if !w.replacesAll() {
		return nil
	}
	// The delete of a killed master may still run. So it must never match the run's own documents.
	_, err := w.collection.DeleteMany(ctx, bson.M{"$nor": own})
	return w.failure("delete the earlier documents of", err)
}

// Abort implements plugins.Committer.
func (w *stagedWriter) Abort(ctx context.Context) error {
	if err := w.connect(ctx); err != nil {
		return err
	}
	return w.failure("drop the staged rows of", w.staging().Drop(ctx))
}

var _ ledger.CommitFinder = (*target)(nil)

// FindStoppedCommit implements ledger.CommitFinder. A staging collection does not tell whether its run is alive, so a run that
// has moved its rows goes on.
func (t *target) FindStoppedCommit(ctx context.Context, step ledger.Step) (*ledger.StoppedCommit, error) {
	if step == ledger.AtCommit {
		return nil, nil
	}
	if err := t.connect(ctx); err != nil {
		return nil, err
	}
	database := t.collection.Database()
	names, err := database.ListCollectionNames(ctx, bson.M{"name": bson.Regex{Pattern: "^" + stagingPrefix}})
	for _, name := range names {
		var other struct{ Run string }
		err := database.Collection(name).FindOne(ctx, bson.M{idField: fenceID, "appendsTo": t.Collection}).Decode(&other)
		switch {
		case errors.Is(err, mongo.ErrNoDocuments):
		case err != nil:
			return nil, t.failure("read the staged rows of", err)
		case step != ledger.AtCheck || other.Run != t.setup.Run:
			undo := "delete its documents and drop the collection " + name
			return &ledger.StoppedCommit{Run: other.Run, Target: t.namespace(), Undo: undo,
				WhyByHand: "a document does not show which run has written it"}, nil
		}
	}
	return nil, t.failure("list the staged rows of", err)
}
