package page

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Cause says what an error code means to somebody who has no shell, and may not read the message.
type Cause struct {
	// Kind ends the key of the text "cause.", and Step that of the text "step.", which says what an operator can do.
	Kind, Step string
}

// otherCause is that of a code which says nothing.
var otherCause = Cause{"other", "askEditor"}

var causes = map[string]Cause{
	errcode.Usage:            {"refused", "job"},
	diag.CodeUnreadable:      {"noJob", "job"},
	diag.CodeMissingVariable: {"variable", "job"},
	diag.CodeSecretRef:       {"secret", "admin"},
	diag.CodeDecrypt:         {"secret", "admin"},

	errcode.Unreachable:  {"unreachable", "server"},
	errcode.Auth:         {"auth", "login"},
	errcode.Permission:   {"permission", "grant"},
	errcode.NotFound:     {"missing", "create"},
	errcode.Exists:       {"exists", "target"},
	errcode.Config:       {"config", "job"},
	errcode.Schema:       {"schema", "columns"},
	errcode.Space:        {"space", "space"},
	errcode.Changed:      {"changed", "retry"},
	errcode.Deadline:     {"timeout", "server"},
	errcode.SnapshotLost: {"snapshot", "decide"},
	errcode.Behind:       {"behind", "later"},
	errcode.MassDelete:   {"allowMassDelete", "decide"},
	errcode.ForeignRows:  {"takeOver", "decide"},
	errcode.HiddenValues: {"hiddenValues", "job"},
	errcode.RepeatedKey:  {"repeatedKey", "rows"},
	errcode.OwnSource:    {"ownSource", "job"},
	errcode.Loss:         {"rebuild", "decide"},
	errcode.ClosedMirror: {"closedMirror", "pause"},
	errcode.EndTransient: {"unsteady", "server"},
	errcode.EndPermanent: {"server", "askEditor"},

	errcode.ErrorLimit: {"dirty", "rows"},
	errcode.Mismatch:   {"mismatch", "distrust"},
	errcode.Empty:      {"late", "later"},
	errcode.Row:        {"rows", "rows"},
	errcode.DirtyRows:  {"dirtyStore", "server"},

	errcode.ClusterDenied: {"clusterLogin", "cluster"},
	errcode.Token:         {"clusterLogin", "cluster"},
	errcode.Unavailable:   {"clusterDown", "cluster"},
	errcode.ManagerDown:   {"clusterDown", "cluster"},
	errcode.BadRequest:    {"clusterRefusal", "cluster"},
	errcode.UnknownApp:    {"unknownRun", "find"},
	errcode.StoreSpace:    {"space", "space"},
	errcode.Protocol:      {"site", "admin"},
	errcode.Launch:        {"launch", "cluster"},
	errcode.Remote:        {"clusterRefusal", "cluster"},

	errcode.RunTimeout:    {"runTimeout", "askEditor"},
	errcode.Killed:        {"killed", "retry"},
	errcode.Fenced:        {"running", "wait"},
	errcode.Running:       {"running", "wait"},
	errcode.StateUnknown:  {"died", "retry"},
	errcode.Interrupted:   {"killed", "retry"},
	errcode.Terminated:    {"killed", "retry"},
	errcode.Attempts:      {"attempts", "askEditor"},
	errcode.Checkpoint:    {"checkpoint", "decide"},
	errcode.Version:       {"version", "admin"},
	errcode.Gone:          {"gone", "decide"},
	errcode.Unfinished:    {"unfinished", "resume"},
	errcode.Position:      {"position", "decide"},
	errcode.Died:          {"died", "retry"},
	errcode.Late:          {"notStarted", "wait"},
	errcode.ServerStalled: {"stalled", "admin"},

	errcode.Bug:       {"bug", "admin"},
	errcode.Unclassed: {"machine", "askAdmin"},
}

// CauseOf returns the cause of any code.
func CauseOf(code string) Cause {
	switch cause, isListed := causes[code]; {
	case isListed:
		return cause
	case strings.HasPrefix(code, "E22"):
		return Cause{"site", "admin"}
	case strings.HasPrefix(code, "E2"):
		return Cause{"mistake", "job"}
	}
	return otherCause
}
