package clickhouse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// profile is what a server tells a user about itself. Clients share it, so it never changes.
type profile struct {
	// known has the version, and the server's values of the settings that weft cares for.
	known   map[string]string
	zone    *time.Location
	askedAt time.Time
}

// profiles has the newest profile of each login. A run makes many clients, and each would ask again.
var profiles sync.Map

// profileLife is how long a process may miss an upgrade of the server, or a changed setting.
const profileLife = 5 * time.Minute

const (
	// cloudMode is 1 in ClickHouse Cloud.
	cloudMode = "cloud_mode"
	// statementLimit is the setting that limits the bytes of a statement.
	statementLimit = "max_query_size"
)

// wantedSettings override what a profile may set to cut a result, or to drop or delay a block, without an error.
func wantedSettings(writes bool) map[string]string {
	wanted := map[string]string{"limit": "0", "offset": "0", "skip_unavailable_shards": "0", "use_query_cache": "0"}
	for limit := range strings.FieldsSeq("read result timeout group_by sort set join distinct transfer") {
		wanted[limit+"_overflow_mode"], wanted[limit+"_overflow_mode_leaf"] = "throw", "throw"
	}
	if writes {
		maps.Copy(wanted, map[string]string{"insert_deduplicate": "0", "deduplicate_insert": "disable", "async_insert": "0",
			"insert_distributed_sync": "1", "max_partitions_per_insert_block": "0", "materialized_views_ignore_errors": "0", "flatten_nested": "0",
			"replace_running_query": "0"})
	}
	return wanted
}

// login is the key in profiles.
func (c *client) login() [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "%q %t", []string{c.Address, c.Database, c.Username, c.Password.Reveal()}, c.writes))
}

// findProfile asks the server, unless this process has done so lately.
func (c *client) findProfile(ctx context.Context) (p profile, _ error) {
	if stored, ok := profiles.Load(c.login()); ok && time.Since(stored.(profile).askedAt) < profileLife {
		return stored.(profile), nil
	}
	names := slices.AppendSeq([]string{"final", dropLimit, cloudMode, statementLimit, looseViews, quotedIntegers}, maps.Keys(wantedSettings(c.writes)))
	rows, err := c.ask(ctx, "SELECT timezone(), version(), arrayStringConcat(groupArray(concat(name, '=', value)), ' ') FROM system.settings WHERE name IN (%s)",
		join(names, literal))
	if err != nil {
		return p, err
	}
	if len(rows) != 1 || len(rows[0]) != 3 {
		return p, fault.Fatal(plugins.ReasonConfig, "name its HTTP port, usually 8123", "%s does not answer as ClickHouse does", c.server())
	}
	if p.zone, err = time.LoadLocation(rows[0][0]); err != nil {
		return p, err
	}
	p.known, p.askedAt = map[string]string{"version": rows[0][1]}, time.Now()
	for pair := range strings.FieldsSeq(rows[0][2]) {
		name, value, _ := strings.Cut(pair, "=")
		p.known[name] = value
	}
	profiles.Store(c.login(), p)
	return p, nil
}
