package mongodb

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// opTime is the time of an entry of the oplog, and the number of the election whose primary has written it.
type opTime struct {
	Time bson.Timestamp `bson:"ts"`
	Term int64          `bson:"t"`
}

func offsetOf(t bson.Timestamp) cdc.Offset {
	return cdc.Offset(t.T)<<32 | cdc.Offset(t.I)
}

func timeAt(p cdc.Offset) bson.Timestamp {
	return bson.Timestamp{T: uint32(p >> 32), I: uint32(p)}
}

// position follows an entry of the oplog. Its text is like "1767225600.7 term 3".
func (t opTime) position() cdc.Position {
	return cdc.Position(fmt.Sprintf("%d.%d term %d", t.Time.T, t.Time.I, t.Term))
}

func parsePosition(p cdc.Position) (t opTime, ok bool) {
	_, err := fmt.Sscanf(string(p), "%d.%d term %d", &t.Time.T, &t.Time.I, &t.Term)
	return t, err == nil && t.position() == p
}

// oplog is the cdc.Log of one database. It reads change streams, which show only what a majority has.
type oplog struct {
	cdc.Defaults
	*session
}

var (
	_ cdc.Log                     = (*oplog)(nil)
	_ changelog.TransactionWaiter = (*oplog)(nil)
)

// Check implements cdc.Log.
func (l *oplog) Check(ctx context.Context, tables []cdc.Table) []plugins.Finding {
	if l.server.SetName == "" {
		return []plugins.Finding{{Severity: plugins.Fail, Text: "the server is no replica set, so it has no change streams",
			Hint: "start mongod with --replSet rs0, and call rs.initiate(). One member is enough"}}
	}
	states, err := l.Inspect(ctx, tables)
	var logged []cdc.Table
	for i, state := range states {
		if state.Unlogged == "" {
			logged = append(logged, tables[i])
		}
	}
	if err == nil && len(logged) > 0 {
		var s *changeStream
		if s, err = l.watch(ctx, logged, opTime{}); err == nil {
			s.close()
		}
	}
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Text: "the user may not follow the changes of database " + l.Database,
			Hint: fmt.Sprintf(`db.grantRolesToUser(%q, [{role: "read", db: %q}])`, l.Username, l.Database)}}
	}
	if err != nil && plugins.ClassOf(err) != plugins.Transient {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return nil
}

func (l *oplog) collections(ctx context.Context) ([]mongo.CollectionSpecification, error) {
	list, err := l.collection.Database().ListCollectionSpecifications(ctx, bson.D{})
	return list, l.failure("describe", err)
}

// Inspect implements cdc.Log. A collection that was dropped, renamed or restored has another UUID.
func (l *oplog) Inspect(ctx context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	list, err := l.collections(ctx)
	if err != nil {
		return nil, err
	}
	byName := map[string]*mongo.CollectionSpecification{}
	for i := range list {
		byName[list[i].Name] = &list[i]
	}
	states := make([]cdc.TableState, len(tables))
	for i, t := range tables {
		switch c := byName[t.Name]; {
		case c == nil:
			states[i].Unlogged = "the collection does not exist"
		case c.Type != "collection" || c.UUID == nil:
			states[i].Unlogged = "a view or a time series has no change stream"
		case !c.Options.Lookup("capped").IsZero():
			states[i].Unlogged = "a capped collection may drop documents without a trace in the log"
		default:
			states[i] = cdc.TableState{Storage: fmt.Sprintf("%x", c.UUID.Data), Identity: []string{idField}}
		}
	}
	return states, nil
}

func (l *oplog) ask(ctx context.Context) (member, error) {
	m, err := askMember(ctx, l.collection.Database().Client(), l.preference)
	return m, l.failure("ask for the log of", err)
}

// majorityWait is how long the other members may take to get the newest write.
const majorityWait = time.Minute

// End implements cdc.Log. It waits until no failover can take the newest write back.
func (l *oplog) End(ctx context.Context) (cdc.Position, error) {
	m, err := l.ask(ctx)
	end, began := m.LastWrite.Newest, time.Now()
	for err == nil && m.LastWrite.Majority.Time.Before(end.Time) {
		if time.Since(began) > majorityWait {
			return "", &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Hint: "rs.status() shows the members that are behind",
				Err: errors.New("a majority of the replica set lacks its newest writes, so change streams do not show them")}
		}
		if err = retry.Sleep(ctx, 10*time.Millisecond); err == nil {
			m, err = l.ask(ctx)
		}
	}
	if err == nil && m.LastWrite.Newest.Term != end.Term { // that write may be lost
		return l.End(ctx)
	}
	return end.position(), err
}

// Read implements cdc.Log. The times of the oplog are the same on each member, so it goes on after an election.
func (l *oplog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	end, _ := parsePosition(r.End)
	starts, err := l.checkStarts(ctx, r.Tables, end)
	if err != nil {
		return err
	}
	from := opTime{Time: timeAt(slices.Min(starts)), Term: end.Term}
	if r.Until != "" && from == end {
		return nil
	}
	var tables []cdc.Table
	for _, t := range r.Tables {
		tables = append(tables, t.Table)
	}
	s, err := l.watch(ctx, tables, from)
	if err != nil {
		return err
	}
	defer s.close()
	if s.starts = starts; r.Until != "" {
		s.end = offsetOf(end.Time)
	}
	return s.read(ctx, sink)
}

// checkStarts proves that the oplog continues the position of each table, and returns their offsets.
func (l *oplog) checkStarts(ctx context.Context, tables []cdc.TableRequest, end opTime) (starts []cdc.Offset, _ error) {
	isProven := map[opTime]bool{}
	for _, t := range tables {
		from, isKnown := parsePosition(t.From)
		seen, hasSeen := parsePosition(t.Seen)
		switch {
		case !isKnown:
			return nil, &cdc.LostError{Why: "the position is from another source"}
		case hasSeen && seen.Term != from.Term, !hasSeen && from.Term != end.Term:
			return nil, cdc.ErrUnsettledFailover
		case !isProven[from]:
			if err := l.requirePast(ctx, from, end); err != nil {
				return nil, err
			}
		}
		isProven[from] = true
		starts = append(starts, offsetOf(from.Time))
	}
	return starts, nil
}

// requirePast fails unless a position is in the history of the server. A restored one has gone another way since.
func (l *oplog) requirePast(ctx context.Context, p, now opTime) error {
	if now.Time.Before(p.Time) || now.Term < p.Term {
		return &cdc.LostError{Why: "the server is behind the position, so it was restored, or is a member that lags"}
	}
	entries := l.collection.Database().Client().Database("local").Collection("oplog.rs")
	err := entries.FindOne(ctx, bson.M{"ts": bson.M{"$gte": p.Time, "$lte": p.Time}}, options.FindOne().SetProjection(bson.M{"ts": 1})).Err()
	switch {
	case errors.Is(err, mongo.ErrNoDocuments):
		return errHistoryLost
	case hasCode(err, codeUnauthorized) && p.Term != now.Term:
		return &cdc.LostError{Why: "the replica set has had an election or a restore, and the user may not read local.oplog.rs to tell which"}
	case hasCode(err, codeUnauthorized):
		return nil
	}
	return l.failure("read the log of", err)
}

var errHistoryLost = &cdc.LostError{Why: "the oplog no longer has the position"}

// OffsetOf implements cdc.Log. After an election only Read decides whether a position still holds.
func (l *oplog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	t, ok := parsePosition(p)
	last, _ := parsePosition(end)
	return offsetOf(t.Time), ok && t.Term == last.Term
}

// Probe implements cdc.Log.
func (l *oplog) Probe(ctx context.Context) (cdc.Probe, error) {
	m, err := l.ask(ctx)
	if err != nil {
		return cdc.Probe{}, err
	}
	names, err := l.collection.Database().ListCollectionNames(ctx, bson.D{})
	names = slices.DeleteFunc(names, isOwnCollection)
	slices.Sort(names)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %d", names, m.LastWrite.Newest.Term))
	return cdc.Probe{End: offsetOf(m.LastWrite.Majority.Time), Catalogue: fmt.Sprintf("%x", sum[:12])}, l.failure("list", err)
}

// Retention implements cdc.Log. It is zero for a user who may not ask.
func (l *oplog) Retention(ctx context.Context) (cdc.Retention, error) {
	var stats struct{ Size, MaxSize int64 }
	o := options.RunCmd().SetReadPreference(l.preference)
	err := l.collection.Database().Client().Database("local").RunCommand(ctx, bson.M{"collStats": "oplog.rs"}, o).Decode(&stats)
	if hasCode(err, codeUnauthorized) {
		return cdc.Retention{}, nil
	}
	return cdc.Retention{RetainedBytes: stats.Size, LeftBytes: &stats.MaxSize}, l.failure("ask for the log of", err)
}

// AwaitVisible implements cdc.Log. Queries see a write before a change stream does.
func (l *oplog) AwaitVisible(context.Context, cdc.Position) error { return nil }

// AwaitTransactions implements changelog.TransactionWaiter. Queries see a write before a change stream does.
func (l *oplog) AwaitTransactions(context.Context, []string) error { return nil }

// Close implements cdc.Log. The reader owns the connection.
func (l *oplog) Close() error { return nil }
