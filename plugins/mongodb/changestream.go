package mongodb

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// changeStream is one read of the oplog. All events of a transaction have one time, and nothing marks the last of them.
// So a transaction ends with the next time, or with an empty answer.
//
// It sends the commands itself. The driver's stream would go on at another member without a word, and has a fixed wait.
type changeStream struct {
	log     *oplog
	session *mongo.Session
	tables  map[string]int
	// cursor is on the collection, or on the whole database.
	cursor     int64
	collection string

	// starts has the offset of each table. Its events up to there are not passed on.
	starts []cdc.Offset
	// reached is as far as the sink has all events. open is the time of those that it has got since; zero if there are none.
	reached opTime
	open    cdc.Offset
	// end is zero in an endless stream. No later event is passed on.
	end cdc.Offset
}

type streamAnswer struct {
	Cursor struct {
		ID    int64         `bson:"id"`
		Next  bson.RawValue `bson:"nextBatch"`
		Token struct {
			Data string `bson:"_data"`
		} `bson:"postBatchResumeToken"`
	} `bson:"cursor"`
}

// postImageVersion is that of the protocol of MongoDB 6.0, which can keep the document after each update.
const postImageVersion = 17

// watch opens a stream after a position, or from now on if that is zero. One collection needs fewer privileges than its database.
func (l *oplog) watch(ctx context.Context, tables []cdc.Table, from opTime) (_ *changeStream, err error) {
	s := &changeStream{log: l, tables: map[string]int{}, reached: from, collection: "$cmd.aggregate"}
	var names bson.A
	for i, t := range tables {
		s.tables[t.Name], names = i, append(names, t.Name)
	}
	var watched any = 1
	if len(tables) == 1 {
		watched, s.collection = tables[0].Name, tables[0].Name
	}
	settings := bson.M{}
	if !from.Time.IsZero() { // with the next time, the first answer would claim an entry that nobody has read
		settings["startAtOperationTime"] = from.Time
	}
	if l.server.WireVersion >= postImageVersion {
		settings["fullDocument"] = "whenAvailable"
	}
	isWanted := bson.A{bson.M{"ns.coll": bson.M{"$in": names}}, bson.M{"to.coll": bson.M{"$in": names}},
		bson.M{"operationType": bson.M{"$in": bson.A{"dropDatabase", "invalidate"}}}}
	pipeline := bson.A{bson.M{"$changeStream": settings}, bson.M{"$match": bson.M{"$or": isWanted}},
		bson.M{"$project": bson.M{"operationType": 1, "clusterTime": 1, "wallTime": 1, "ns": 1, "to": 1, "documentKey": 1, "fullDocument": 1}}}
	if s.session, err = l.collection.Database().Client().StartSession(); err != nil {
		return nil, l.failure("follow", err)
	}
	_, err = s.run(ctx, bson.D{{Key: "aggregate", Value: watched}, {Key: "pipeline", Value: pipeline}, {Key: "cursor", Value: bson.M{"batchSize": 0}}})
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// answerWait is long, because the server may have to search its oplog for the start.
const answerWait = 5 * time.Minute

var errNoAnswer error = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: errors.New("the change stream does not answer")}

// Error codes that no later try gets past.
const codeHistoryLost, codeStreamFatal, codeEventTooLarge = 286, 280, 10334

func (s *changeStream) run(ctx context.Context, command bson.D) (*streamAnswer, error) {
	answer, o := new(streamAnswer), options.RunCmd().SetReadPreference(s.log.preference)
	asking, cancel := context.WithCancel(context.WithoutCancel(ctx)) // for a deadline, the driver would add its own maxTimeMS
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	defer time.AfterFunc(answerWait, cancel).Stop()
	err := s.log.collection.Database().RunCommand(mongo.NewSessionContext(asking, s.session), command, o).Decode(answer)
	switch {
	case err != nil && asking.Err() != nil:
		return nil, cmp.Or(context.Cause(ctx), errNoAnswer)
	case hasCode(err, codeHistoryLost), hasCode(err, codeStreamFatal):
		return nil, errHistoryLost
	case hasCode(err, codeEventTooLarge):
		return nil, &cdc.LostError{Why: "a change is too large for a change stream"}
	case err != nil:
		return nil, s.log.failure("follow", err)
	}
	s.cursor = answer.Cursor.ID
	return answer, nil
}

// The server waits briefly while a transaction or the read may be at its end, and otherwise until there is an event.
const (
	briefWait, idleWait = 10 * time.Millisecond, 500 * time.Millisecond
	eventsPerAnswer     = 2000
)

// read is the loop of Log.Read.
func (s *changeStream) read(ctx context.Context, sink cdc.Sink) error {
	if err := sink.Commit(offsetOf(s.reached.Time), s.position); err != nil {
		return err
	}
	for s.end == 0 || offsetOf(s.reached.Time) < s.end {
		if s.cursor == 0 {
			return &cdc.LostError{Why: "the collection or its database was dropped or renamed"}
		}
		wait := idleWait
		if s.open != 0 || s.end != 0 {
			wait = briefWait
		}
		answer, err := s.run(ctx, bson.D{{Key: "getMore", Value: s.cursor}, {Key: "collection", Value: s.collection},
			{Key: "batchSize", Value: eventsPerAnswer}, {Key: "maxTimeMS", Value: wait.Milliseconds()}})
		if err == nil {
			err = s.pass(answer, sink)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *changeStream) pass(answer *streamAnswer, sink cdc.Sink) error {
	events, err := answer.Cursor.Next.Array().Values()
	if err != nil {
		return fmt.Errorf("read a change stream: %w", err)
	}
	for _, event := range events {
		if err := s.passEvent(event.Document(), sink); err != nil {
			return err
		}
	}
	if len(events) > 0 {
		return nil
	}
	scanned, err := offsetInToken(answer.Cursor.Token.Data)
	if err != nil {
		return err
	}
	return s.reach(max(scanned, s.open), sink)
}

// offsetInToken returns how far the server has read its oplog. Each resume token begins with that time.
func offsetInToken(token string) (cdc.Offset, error) {
	const timestampType, length = 130, 9
	data, err := hex.DecodeString(token)
	if err != nil || len(data) < length || data[0] != timestampType {
		return 0, errors.New("the change stream has a resume token of an unknown form")
	}
	return cdc.Offset(binary.BigEndian.Uint64(data[1:length])), nil
}

func (s *changeStream) reach(p cdc.Offset, sink cdc.Sink) error {
	if s.end != 0 {
		p = min(p, s.end)
	}
	if p <= offsetOf(s.reached.Time) {
		return nil
	}
	s.reached.Time, s.open = timeAt(p), 0
	return sink.Commit(p, s.position)
}

func (s *changeStream) passEvent(event bson.Raw, sink cdc.Sink) error {
	seconds, count := event.Lookup("clusterTime").Timestamp()
	at := offsetOf(bson.Timestamp{T: seconds, I: count})
	switch {
	case at <= offsetOf(s.reached.Time):
		return nil
	case s.end != 0 && at > s.end:
		return s.reach(s.end, sink)
	case at != s.open:
		if err := s.reach(s.open, sink); err != nil {
			return err
		}
		s.open = at
	}
	name, _ := event.Lookup("ns", "coll").StringValueOK()
	table, isWanted := s.tables[name]
	c := cdc.Change{Transaction: fmt.Sprint(seconds, ".", count), Committed: time.Unix(int64(seconds), 0), Layout: keyLayout}
	if wall, ok := event.Lookup("wallTime").TimeOK(); ok {
		c.Committed = wall
	}
	key, _ := event.Lookup("documentKey").DocumentOK()
	switch kind := event.Lookup("operationType").StringValue(); {
	case !isWanted || key == nil:
		s.passGap(event, kind, at, sink)
		return nil
	case at <= s.starts[table]:
		return nil
	case kind == "delete":
		c.Op, c.Before = cdc.Delete, key
	case kind == "insert":
		c.Op, c.After = cdc.Insert, key
	default:
		c.Op, c.After = cdc.Update, key
	}
	if document, ok := event.Lookup("fullDocument").DocumentOK(); ok {
		c.Layout, c.After = "", document
		if key.Lookup(idField).Type != document.Lookup(idField).Type { // a replacement has turned 5.0 into 5
			c.Before = key
		}
	}
	return sink.Add(table, &c)
}

// passGap passes an event that is no change of one document.
func (s *changeStream) passGap(event bson.Raw, kind string, at cdc.Offset, sink cdc.Sink) {
	from, _ := event.Lookup("ns", "coll").StringValueOK()
	to, _ := event.Lookup("to", "coll").StringValueOK()
	for name, table := range s.tables {
		if at > s.starts[table] && (from == "" || name == from || name == to) {
			sink.Gap(table, "the change stream has the event "+kind)
		}
	}
}

func (s *changeStream) position() cdc.Position { return s.reached.position() }

func (s *changeStream) close() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if s.cursor != 0 {
		_, _ = s.run(ctx, bson.D{{Key: "killCursors", Value: s.collection}, {Key: "cursors", Value: bson.A{s.cursor}}}) // the server also ends an idle cursor
	}
	s.session.EndSession(ctx)
}
