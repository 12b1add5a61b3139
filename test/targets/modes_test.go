package targets

import "github.com/weft-hadoop/weft/internal/check/scenario"

type mode = scenario.Mode

var (
	firstCopy = scenario.FirstCopy
	appending = scenario.Append
	increment = scenario.Increment
	upsert    = scenario.Upsert
	replace   = scenario.Replace
	syncing   = scenario.Sync
	cdc       = scenario.CDC

	modes = []*mode{firstCopy, appending, increment, upsert, replace, syncing, cdc}
)
