package increment

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckRepeatable refuses the setting every for a table whose rows each round would move again.
func CheckRepeatable(ctx context.Context, o Options) error {
	if !o.Spec.Repeats() || o.Spec.OnlySyncs() || o.Spec.Setting.NewFiles || o.Spec.ReadsHistory(o.Registry) {
		return nil
	}
	if o.Spec.Range != nil {
		return fault.Fatal(plugins.ReasonConfig, "", "--from, --until: the job has the setting every, so each round would write this range again")
	}
	s, err := identify(ctx, o, o.Spec)
	if err != nil {
		return err
	}
	if s != nil {
		return s.reader.Close()
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
		Err: errors.New("the job has the setting every, but is neither a sync nor incremental: each round would write the same rows again")}).
		WithAdvice(remedy.Hint("use weft sync, add %s, or remove %s", remedy.Incremental.To("COLUMN"), remedy.Every))
}
