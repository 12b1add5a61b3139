package restart

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// KeepRules gives the job of a run that continues the zone and the dialect with which it has begun, because
// they decide what a value means. Another version of weft may detect another dialect in the same file.
func KeepRules(op *operation.Op, spec, stored *job.Spec) {
	if spec.Dialect != stored.Dialect {
		op.Warn(job.Warning{Subject: "dialect", Message: fmt.Sprintf("the run has begun with the dialect %s; it keeps that and its errorLimit", stored.Dialect),
			Hint: fmt.Sprintf("with --dialect %s it takes the errorLimit of the job file; a new --run-id starts a run as %s", stored.Dialect, spec.Dialect)})
		spec.Setting.ErrorLimit = stored.Setting.ErrorLimit
	}
	spec.Setting.Zone, spec.Dialect = stored.Setting.Zone, stored.Dialect
	spec.Setting.SessionZone = stored.Setting.SessionZone
}

// SameJob reports whether two specs move the same rows. Settings and secrets may differ, except for the keys of
// HMAC, which change the rows, and for rebuild, prune and limit, which a stored plan would ignore.
func SameJob(stored, open *job.Spec) bool {
	return SameSides(stored.QuoteNumericSecrets(open).Masked(), open.Masked()) && stored.HasKeysOf(open) && sameRequests(stored, open)
}

func sameRequests(a, b *job.Spec) bool {
	if a.Setting.SessionZone != b.Setting.SessionZone && !upgrade.MayLackSessionZone(b.FrontEnd(), a.Setting.SessionZone) {
		return false
	}
	if a.HasTables() && !slices.Equal(a.Setting.Rebuild, b.Setting.Rebuild) {
		return false
	}
	return a.Rebuilds() == b.Rebuilds() && a.Setting.Prune == b.Setting.Prune && a.Setting.Limit == b.Setting.Limit &&
		a.Setting.NewFiles == b.Setting.NewFiles
}

// SameSides reports whether two jobs have the same name, reader, writer, transforms, rules, range and interval.
func SameSides(a, b *job.Spec) bool {
	left, err1 := textOfSides(a)
	right, err2 := textOfSides(b)
	return err1 == nil && err2 == nil && left == right
}

func textOfSides(s *job.Spec) (string, error) {
	text, err := json.Marshal([]any{s.Name, s.Reader, s.Writer, s.Masked().Transforms, s.Masked().Rules, s.Range, s.Setting.Every})
	return string(text), err
}

// DigestOfJob returns the digest that ties an answer to the job for which it was given. It does not depend on secrets.
func DigestOfJob(spec *job.Spec) string {
	sides, _ := textOfSides(spec.Masked()) // all parts come from JSON
	setting := spec.Setting
	return question.ChangedJob.About("", sides, setting.Rebuild, setting.Prune, setting.Limit).Evidence
}
