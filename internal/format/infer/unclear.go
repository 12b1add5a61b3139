package infer

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Unclear says that the job must give a setting.
type Unclear struct {
	Why  string `json:"why"`
	Hint string `json:"hint"`
	// Advice has the settings of Hint as data. The first one is the most likely, and weft head shows the rows with it.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Misfit is a value that shows the reason. It may be secret, so no plan stores it.
	Misfit string `json:"-"`
}

// NewUnclear formats the hint as remedy.Hint does.
func NewUnclear(why, hint string, args ...any) *Unclear {
	u := &Unclear{Why: why}
	u.Hint, u.Advice = remedy.JobHint(hint, args...).Fields()
	return u
}

// Error implements error.
func (u *Unclear) Error() string { return u.Why }

// Remedies returns the hint as data.
func (u *Unclear) Remedies() plugins.Advice { return remedy.Of(u.Hint, u.Advice) }

// withType is the setting that gives the column a type.
func (c *column) withType(name string) remedy.Remedy {
	return remedy.Reader("fieldTypes."+c.name, name)
}
