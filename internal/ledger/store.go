package ledger

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/plugins"
)

// Store holds texts by name, and changes each by compare-and-set.
type Store = plugins.LedgerStore

// The errors of a Store.
var (
	// ErrChanged asks the caller to read again. Its own text may have been stored, so its change must be repeatable.
	ErrChanged = plugins.ErrLedgerChanged
	// ErrNotPrepared says that the store exists only after plugins.Committer.Prepare.
	ErrNotPrepared = errors.New("the target has no place for its ledger")
	// ErrUnusable says that this account cannot keep a ledger in the store. A store that sees an existing ledger returns
	// another error, which refuses the run.
	ErrUnusable = plugins.ErrLedgerUnusable
)

// UnusableIfDenied adds ErrUnusable to the error for a missing privilege. err may be nil.
func UnusableIfDenied(err error) error {
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return fmt.Errorf("%w: %w", ErrUnusable, err)
	}
	return err
}

// Keeper is a plugins.LedgerKeeper that knows more about its ledger than a store and a table.
type Keeper interface {
	// LedgerHome changes nothing. It returns nil if the job's target can have no ledger. The result is valid until the
	// writer is closed.
	LedgerHome(context.Context) (*Home, error)
}

// StoreKeeper makes a Keeper of the public interface.
type StoreKeeper struct{ plugins.LedgerKeeper }

// LedgerHome implements Keeper.
func (k StoreKeeper) LedgerHome(ctx context.Context) (*Home, error) {
	store, table, err := k.Ledger(ctx)
	if store == nil || err != nil {
		return nil, err
	}
	return &Home{Store: store, Table: table}, nil
}

// Home says where the ledger of a target is.
type Home struct {
	Store Store
	// Table tells the ledgers of one store apart. It may be empty.
	Table string
	// Part is the partition or the folder that the job writes; "" for all.
	Part string
	// FollowsClock says that the time of the plan chooses Part, so that a retry may get another one.
	FollowsClock bool
	// IsPlainFolder says that the ledger belongs to a folder of the user. A copy that runs once creates none there.
	IsPlainFolder bool
	// CommitsLate says that the commit of a dead master may still take effect. Its staged files must stay then.
	CommitsLate bool
	// IsRemoved, if not nil, reports whether the folder with all parts is gone.
	IsRemoved func(context.Context) (bool, error)
	// TryWrite, if not nil, returns ErrUnusable if the first entry could not be stored. It leaves nothing behind.
	TryWrite func(context.Context) error
	// Prepare, if not nil, makes the place whose lack causes ErrNotPrepared.
	Prepare func(context.Context) error
	// FindRolledBack, if not nil, returns the committed loads that the target has undone by going back to an earlier state
	// without its ledger. It leaves out a load in doubt.
	FindRolledBack func(context.Context, []Load) ([]Load, error)
	// FindPerishable, if not nil, describes a store from which a cleaner may remove old texts. It returns nil if none may.
	FindPerishable func(context.Context) (*Perishable, error)
	// Checkpoints is nil unless the target stores the checkpoints of a direct load.
	Checkpoints Checkpoints
	// Database is nil unless the target is an SQL database.
	Database Database
}

// Checkpoints let another run folder continue a direct load.
type Checkpoints interface {
	// CommittedUnits returns the units that this run has committed, by their splits and sequences. Only the newest unit of a
	// split has a position. The units before it have only the right sums. isComplete is false if these are unknown.
	CommittedUnits(context.Context) (units []plugins.Manifest, isComplete bool, _ error)
}

// UnitsUpTo returns the committed units of one split. It gets the newest one, and the sums of those before it.
func UnitsUpTo(newest plugins.Manifest, before plugins.Counters, hash uint64) (units []plugins.Manifest) {
	for sequence := range newest.Sequence {
		earlier := plugins.Manifest{Split: newest.Split, Number: newest.Number, Generation: newest.Generation}
		earlier.Sequence = sequence
		if sequence == 0 {
			earlier.Counters, earlier.Hash = before, hash
		}
		units = append(units, earlier)
	}
	return append(units, newest)
}

// Database is what an SQL database knows about the runs that write one of its tables.
type Database interface {
	// HasSession reports whether this account sees a session of the master of a run.
	HasSession(ctx context.Context, run string) (bool, error)
	// SeesAllSessions reports whether a test has shown that HasSession misses no session.
	SeesAllSessions(context.Context) bool
	// AnnounceRun tags the session of this writer for HasSession.
	AnnounceRun(context.Context) error
	// IsSeenByAll follows AnnounceRun. It reports whether HasSession is now true for every account, on each node.
	IsSeenByAll(context.Context) bool
	// FenceRun keeps the attempts of a run from committing rows, unless they have at least this generation.
	FenceRun(ctx context.Context, run string, generation int64) error
}

// maxUnpackedBytes limits what a damaged text can make Unpack allocate.
const maxUnpackedBytes = 64 << 20

// compressionLevel is the lowest one that shortens small texts too. A packed text must fit into the names of a few files.
const compressionLevel = 7

// compressors are reused, because each has about a megabyte.
var compressors = sync.Pool{New: func() any {
	w, _ := flate.NewWriter(nil, compressionLevel) // the level is valid
	return w
}}

// Pack returns a value as compressed JSON in Base64.
func Pack(value any) (string, error) {
	var packed bytes.Buffer
	w := compressors.Get().(*flate.Writer)
	defer compressors.Put(w)
	w.Reset(&packed)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	err := errors.Join(encoder.Encode(value), w.Close())
	return base64.StdEncoding.EncodeToString(packed.Bytes()), err
}

// Unpack reads a text of Pack. An empty text leaves the value as it is.
func Unpack(text string, value any) error {
	if text == "" {
		return nil
	}
	r := flate.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	return json.NewDecoder(io.LimitReader(r, maxUnpackedBytes)).Decode(value)
}
