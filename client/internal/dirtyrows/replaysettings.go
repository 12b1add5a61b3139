package dirtyrows

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// writerSettings are the settings of a writer by their keys.
type writerSettings map[string]json.RawMessage

// refuseReplayOfSync returns an error if the job's writer syncs.
func refuseReplayOfSync(spec *job.Spec) error {
	var settings writerSettings
	if err := json.Unmarshal(spec.Writer.Config, &settings); err != nil {
		return fmt.Errorf("read settings of the writer: %w", err)
	}
	for key, value := range settings {
		if slices.Contains([]string{"mode", "writemode", "actiontype"}, strings.ToLower(key)) && strings.EqualFold(string(value), `"sync"`) {
			return apierror.Usage("--replay", "correct the rows in the source or with --column, or widen the target's column. Then sync again",
				"the run is a sync, and the next one would undo a repair job")
		}
	}
	return nil
}

// onlyAddingRows returns the settings of a job's writer without those that would undo its load, and a sentence for each change.
// The writer has the last word: if it still removes rows, there is no repair job.
func onlyAddingRows(spec job.Spec, registry *plugins.Registry) (_ writerSettings, changes []string, _ error) {
	var settings writerSettings
	if err := json.Unmarshal(spec.Writer.Config, &settings); err != nil {
		return nil, nil, fmt.Errorf("read settings of the writer: %w", err)
	}
	changes = settings.switchToAppend()
	removalWith := func(s writerSettings) (r plugins.Removal, err error) {
		if spec.Writer.Config, err = json.Marshal(s); err != nil {
			return r, err
		}
		return spec.Removal(registry)
	}
	removal, err := removalWith(settings)
	if err != nil {
		return nil, nil, fmt.Errorf("ask the writer what a repair job would remove: %w", err)
	}
	for removal.Extent != "" {
		// Removal.Key is not enough to find the cause: the job may spell it otherwise, or it may need a second key.
		keys := slices.Sorted(maps.Keys(settings))
		cause := slices.IndexFunc(keys, func(key string) bool {
			without := maps.Clone(settings)
			delete(without, key)
			left, err := removalWith(without)
			if err != nil || left == removal {
				return false
			}
			settings, removal = without, left
			return true
		})
		if cause < 0 {
			problem := errcode.New(errcode.Usage, "--replay", fmt.Errorf("a repair job would remove rows from the target, because of the writer's setting %s", removal.Key))
			problem.Hint = "export the rows with --export, and load them with a job that only adds rows"
			return nil, nil, problem
		}
		changes = append(changes, keys[cause]+" was removed: the target keeps its rows")
	}
	return settings, changes, nil
}

// switchToAppend drops preSql and postSql, and changes the modes that replace rows or need an empty target.
func (s writerSettings) switchToAppend() (changes []string) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		switch name, value := strings.ToLower(key), strings.ToLower(strings.Trim(string(s[key]), `"`)); {
		case name == "presql" || name == "postsql" || name == "staging":
			delete(s, key)
			changes = append(changes, key+" was removed")
		case name == "mode" && value == "staging":
			s[key] = json.RawMessage(`"direct"`)
			changes = append(changes, key+" is now direct, not staging: the rows are added to the table")
		case name == "writemode" && (value == "overwrite" || value == "truncate" || value == "nonconflict"):
			s[key] = json.RawMessage(`"append"`)
			changes = append(changes, fmt.Sprintf("%s is now append, not %s: the rows are added to the existing ones", key, value))
		}
	}
	return changes
}
