package am

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// lackingTables warns of the tables that the previous run of the job had, and that this one lacks. The state folder knows only
// the runs of one user. So the ledgers of the first and the last table keep the names too, because one of both may vanish.
type lackingTables struct {
	log *slog.Logger
	// names has the source tables of this run. The ledgers of the tables in keepers store them.
	names, keepers []string

	mu       sync.Mutex
	reported []string
}

// newLackingTables warns of the tables that the state folder misses.
func newLackingTables(spec *job.Spec, list *checkpoint.TableList, log *slog.Logger) *lackingTables {
	l := &lackingTables{log: log, names: tables.SourceNames(list.Tables)}
	if spec.Setting.Prune {
		return l
	}
	l.report(list.Vanished)
	if len(list.Tables) > 0 && !spec.OnlySyncs() { // a sync finds such tables by their records
		l.keepers = []string{list.Tables[0].Name, list.Tables[len(list.Tables)-1].Name}
	}
	return l
}

// configure lets the run of a table keep and compare the names.
func (l *lackingTables) configure(o *tablerun.Options) {
	if l != nil && slices.Contains(l.keepers, o.Table.Spec.Table.Name) {
		o.SourceTables = l.names
		o.CompareTables = func(earlier []string) { l.report(tables.Missing(earlier, l.names)) }
	}
}

func (l *lackingTables) report(lacking []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lacking = tables.Missing(lacking, l.reported)
	if len(lacking) == 0 {
		return
	}
	l.reported = slices.Sorted(slices.Values(slices.Concat(l.reported, lacking)))
	l.log.Warn(fmt.Sprintf("this run lacks %s of the job's previous run: %s", phrase.Plural(len(lacking), "table"), someNames(lacking)),
		"subject", "tables", "hint", "their targets keep their rows")
}
