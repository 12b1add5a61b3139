package client

import (
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/plugins"
)

// Further permissions of [Job.WithPermission]. PermitPrune is the setting prune, which a replacing copy has too.
const (
	PermitPrune  SyncPermission = "prune"
	PermitOldDay SyncPermission = "replaceOldDay"
)

// RemedyOfRun is what a hint proposes for one run of the unchanged job.
type RemedyOfRun struct {
	// Words are its flags, as the hint spells them.
	Words string
	// Permissions are for [Job.WithPermission], and Rebuild for [Job.WithRebuild].
	Permissions []SyncPermission
	Rebuild     []string
}

// RemedyOfRunIn returns the first such remedy of a hint, or nil. A later one is a last resort, or has a condition.
func RemedyOfRunIn(hint plugins.Advice) *RemedyOfRun {
	words, permissions, rebuild := jobload.RemedyOfRunIn(hint)
	if words == "" {
		return nil
	}
	return &RemedyOfRun{words, convertAll(permissions, func(p jobload.SyncPermission) SyncPermission { return SyncPermission(p) }), rebuild}
}
