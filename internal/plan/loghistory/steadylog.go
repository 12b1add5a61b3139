package loghistory

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// steadyLog describes the tables as they are at the end of the log range. Otherwise the first rows of a new partition could
// be lost, and a TRUNCATE could be in another log range than the change of its file.
type steadyLog struct {
	cdc.Log
	end cdc.Position
}

// Inspect implements cdc.Log.
func (l *steadyLog) Inspect(ctx context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	before, err := inspectLogged(ctx, l.Log, tables)
	if err != nil {
		return nil, err
	}
	if l.end, err = l.Log.End(ctx); err != nil {
		return nil, err
	}
	after, err := inspectLogged(ctx, l.Log, tables)
	if err == nil && !slices.EqualFunc(before, after, func(a, b cdc.TableState) bool { return maps.Equal(a.Facts, b.Facts) }) {
		err = &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Err: errors.New("a table was altered just now")}
	}
	return after, err
}

// End implements cdc.Log.
func (l *steadyLog) End(context.Context) (cdc.Position, error) { return l.end, nil }

// inspectLogged refuses a table that the log lacks.
func inspectLogged(ctx context.Context, log cdc.Log, tables []cdc.Table) ([]cdc.TableState, error) {
	states, err := log.Inspect(ctx, tables)
	for i, state := range states {
		if state.Unlogged != "" {
			hint := remedy.Hint("leave the table out: %s", remedy.Exclude)
			if state.Remedy != "" {
				hint = remedy.Hint("%s. Or bring it into the log: %s", hint, state.Remedy)
			}
			return nil, refusal(plugins.ReasonConfig, hint, "%s can have no history, because %s", tables[i].Name, state.Unlogged)
		}
	}
	return states, err
}
