package lake

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrConflict asks the caller to load the table again, and to repeat its commit.
var ErrConflict = errors.New("another commit was faster")

// Connect returns a client of a metastore. Empty uris mean that of the site.
type Connect = func(uris string, settings map[string]string) (*metastore.Client, error)

// Metastore is the connection to a Hive metastore. It is made when it is first needed.
type Metastore struct {
	Connect Connect
	// Address and Config are the settings uri and hadoopConfig of the job.
	Address string
	Config  map[string]any
	// Agent names the locks of the run, so that a successor can release them.
	Agent string
	// Client is nil until Open.
	Client *metastore.Client
}

// lockWait is longer than the 5 minutes after which a metastore ends the lock of a dead writer.
const lockWait = 6 * time.Minute

// Open sets the Client.
func (m *Metastore) Open() (err error) {
	if m.Client == nil {
		if m.Client, err = m.Connect(m.Address, jobsetting.FlattenHadoopConfig(m.Config)); err != nil {
			return filesource.Fatal(plugins.ReasonConfig, "find the metastore", `a job can name it: "uri": "thrift://host:9083"`, err)
		}
	}
	return nil
}

// Tables lists the wanted tables of a database.
func (m *Metastore) Tables(ctx context.Context, database string, isWanted func(*metastore.Table) bool) (names []string, _ error) {
	if err := m.Open(); err != nil {
		return nil, err
	}
	kinds, err := m.Client.TableKinds(ctx, database)
	for name := range kinds {
		entry, err := m.Client.Table(ctx, database, name)
		if err != nil {
			return nil, err
		} else if isWanted(entry) {
			names = append(names, name)
		}
	}
	return names, err
}

// WithLock calls change while it holds the exclusive lock of a table. confirm returns ErrConflict if that has expired.
func (m *Metastore) WithLock(ctx context.Context, database, table string, change func(confirm func() error) error) error {
	lock, err := m.Client.Lock(ctx, database, table, m.Agent)
	if err != nil {
		return err
	}
	defer func() { _ = m.Client.Unlock(context.WithoutCancel(ctx), lock) }() // it also expires
	confirm := func() error {
		backoff := retry.Backoff{First: 50 * time.Millisecond, Most: 2 * time.Second}
		isHeld, err := backoff.Poll(ctx, lockWait, func() (bool, error) { return m.Client.HoldsLock(ctx, lock) })
		if errors.Is(err, metastore.ErrNotFound) {
			return ErrConflict
		} else if !isHeld && err == nil {
			return fault.Fatal(plugins.ReasonTimeout, "SHOW LOCKS in Hive names its holder; then resume the run",
				"table %s.%s has been locked for %s", database, table, lockWait)
		}
		return err
	}
	if err := confirm(); err != nil {
		return err
	}
	return change(confirm)
}

// Disconnect closes the Client, if there is one.
func (m *Metastore) Disconnect() error {
	if m.Client == nil {
		return nil
	}
	defer func() { m.Client = nil }()
	return m.Client.Close()
}
