package errcode

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"syscall"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// ReportOf returns what the user sees of an error. The Report always has a code.
func ReportOf(err error) Report {
	r := Report{Code: codeOf(err), Message: err.Error(), Hint: hintOfServer(err)}
	if diagnostic, ok := errors.AsType[diag.Diagnostic](err); ok {
		r.Hint, r.Advice = diagnostic.Hint, diagnostic.Advice
	}
	var login *krb.Error
	if errors.As(err, &login) {
		r.Hint, r.Advice = login.Hint, remedy.None
	}
	var pluginError *plugins.Error
	if errors.As(err, &pluginError) && pluginError.Hint != "" {
		r.Hint, r.Advice = pluginError.Hint, pluginError.Advice
	}
	var coded *Error
	if errors.As(err, &coded) {
		r.Notes = coded.Notes
		if coded.Hint != "" {
			r.Hint, r.Advice = coded.Hint, coded.Advice
		}
	}
	for cause := err; cause != nil; cause = unwrap(cause) {
		r.Chain = append(r.Chain, cause.Error())
		if cause == error(login) && coded == nil && pluginError == nil {
			r.Message = login.Text // which call wanted the login does not matter
		}
	}
	return r.complete()
}

// RetryOf says whether a retry can help after an error that has kept a run from starting.
func RetryOf(err error) job.Retry {
	return job.RetryOf(ExitCode(err), plugins.ReasonOf(err), job.ObstacleOf(err))
}

// unwrap returns the only error that err wraps, also if errors.Join made it of one error; nil if there is none or several.
func unwrap(err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) == 1 {
		return joined.Unwrap()[0]
	}
	return errors.Unwrap(err)
}

// OfReason returns the code that belongs to the reason of a plugins.Finding.
func OfReason(reason plugins.Reason) string { return codeOfReason(plugins.Permanent, reason) }

// ReportOfEnd returns what the user sees of a run that failed in another process. Its
// result contains the class, the reason and the text of the error, but not the error.
func ReportOfEnd(class plugins.Class, reason plugins.Reason, cause, hint string) Report {
	return Report{Code: codeOfReason(class, reason), Message: cause, Hint: hint}.complete()
}

// ExitCode returns the exit code that belongs to err; 0 if err is nil.
func ExitCode(err error) int {
	if err == nil {
		return ExitOK
	}
	return ExitOf(codeOf(err))
}

// codeOf returns the code of the outermost error that determines one.
func codeOf(err error) string {
	var coded *Error
	var diagnostic diag.Diagnostic
	var pluginError *plugins.Error
	var rows *plugins.RowErrors
	switch {
	case errors.As(err, &coded):
		return coded.Code
	case errors.As(err, &diagnostic):
		return diagnostic.Code
	case errors.As(err, &pluginError):
		return codeOfPlugin(err)
	case errors.As(err, &rows):
		return Row
	}
	if code := codeOfCluster(err); code != "" {
		return code
	}
	return codeOfSystem(err)
}

// codeOfPlugin returns the code of a *plugins.Error. If the plugin gave no reason, the
// cause may determine the code.
func codeOfPlugin(err error) string {
	class, reason := plugins.ClassOf(err), plugins.ReasonOf(err)
	if reason == plugins.ReasonUnknown && class != plugins.Bug {
		if code := codeOfCluster(err); code != "" {
			return code
		}
	}
	return codeOfReason(class, reason)
}

// byReason has the code of each reason that a plugin or a run can give.
var byReason = map[plugins.Reason]string{
	plugins.ReasonUnreachable:  Unreachable,
	plugins.ReasonAuth:         Auth,
	plugins.ReasonPermission:   Permission,
	plugins.ReasonNotFound:     NotFound,
	plugins.ReasonExists:       Exists,
	plugins.ReasonConfig:       Config,
	plugins.ReasonSchema:       Schema,
	plugins.ReasonSpace:        Space,
	plugins.ReasonChanged:      Changed,
	plugins.ReasonTimeout:      Deadline,
	plugins.ReasonFenced:       Fenced,
	plugins.ReasonSnapshotLost: SnapshotLost,
	plugins.ReasonBehind:       Behind,
	plugins.ReasonMassDelete:   MassDelete,
	plugins.ReasonForeignRows:  ForeignRows,
	plugins.ReasonHiddenValues: HiddenValues,
	plugins.ReasonRepeatedKey:  RepeatedKey,
	plugins.ReasonOwnSource:    OwnSource,
	plugins.ReasonLoss:         Loss,
	job.ReasonClosedMirror:     ClosedMirror,
	job.ReasonErrorLimit:       ErrorLimit,
	job.ReasonKilled:           Killed,
	job.ReasonMismatch:         Mismatch,
	job.ReasonRunning:          Running,
	job.ReasonEmpty:            Empty,
	job.ReasonDirtyRows:        DirtyRows,
	job.ReasonAttempts:         Attempts,
	job.ReasonMaster:           Launch,
	job.ReasonCheckpoint:       Checkpoint,
	job.ReasonVersion:          Version,
	plugins.ReasonGone:         Gone,
	job.ReasonNoRoom:           BadRequest,
	plugins.ReasonUnfinished:   Unfinished,
	plugins.ReasonPosition:     Position,
}

func codeOfReason(class plugins.Class, reason plugins.Reason) string {
	if code := byReason[reason]; code != "" && class != plugins.Bug {
		return code
	}
	switch class {
	case plugins.Bug:
		return Bug
	case plugins.Transient, plugins.Lost:
		return EndTransient
	case plugins.Dirty:
		return Row
	}
	return EndPermanent
}

// sentinels are tried in this order, special ones first.
var sentinels = []struct {
	err  error
	code string
}{
	{yarnrpc.ErrInvalidToken, Token},
	{yarnrpc.ErrDenied, ClusterDenied},
	{sasl.ErrNoMechanism, ClusterDenied},
	{yarnrpc.ErrUnknownApplication, UnknownApp},
	{yarnrpc.ErrAttemptOver, Fenced},
	{yarnrpc.ErrBadRequest, BadRequest},
	{yarnrpc.ErrQuota, StoreSpace},
	{yarnrpc.ErrLease, Fenced},
	{yarnrpc.ErrStandby, Unavailable},
	{yarnrpc.ErrBusy, Unavailable},
	{yarnrpc.ErrUnsupported, Protocol},
	{hadoopconf.ErrNotConfigured, NoHadoopConf},
	{fsys.ErrNoSpace, StoreSpace},
	{fsys.ErrLease, Fenced},
	{fsys.ErrUnavailable, Unavailable},
	{fsys.ErrOutcomeUnknown, Unavailable},
	{fsys.ErrLocked, Running},
	{fsys.ErrNotEmpty, Exists},
	{fsys.ErrNotDir, Exists},
	{fsys.ErrIsDir, Exists},
}

// codeOfCluster returns the code of an error of yarnrpc, krb or fsys, and "" for others.
func codeOfCluster(err error) string {
	if login, ok := errors.AsType[*krb.Error](err); ok {
		if login.Temporary {
			return ManagerDown
		}
		return ClusterDenied
	}
	for _, s := range sentinels {
		if errors.Is(err, s.err) {
			return s.code
		}
	}
	var remote *yarnrpc.RemoteError
	var transport *yarnrpc.TransportError
	remoteAnswer := errors.As(err, &remote)
	if remoteAnswer && errors.Is(err, fs.ErrPermission) {
		return ClusterDenied
	}
	if !remoteAnswer && !errors.As(err, &transport) {
		return ""
	}
	switch yarnrpc.ClassOf(err) {
	case yarnrpc.ClassTransient, yarnrpc.ClassLost:
		return ManagerDown
	case yarnrpc.ClassBug, yarnrpc.ClassFatal:
		return Protocol
	}
	if remoteAnswer {
		return Remote
	}
	return ManagerDown
}

// codeOfSystem returns the code of an error of the standard library.
func codeOfSystem(err error) string {
	var network net.Error
	switch {
	case errors.Is(err, syscall.ENOSPC):
		return StoreSpace
	case errors.Is(err, context.DeadlineExceeded):
		return Deadline
	case errors.Is(err, context.Canceled):
		return Interrupted
	case errors.Is(err, fs.ErrPermission):
		return Permission
	case errors.Is(err, fs.ErrNotExist):
		return NotFound
	case errors.Is(err, fs.ErrExist):
		return Exists
	case errors.As(err, &network) && !bareErrno(network):
		return Unreachable
	}
	return Unclassed
}

// bareErrno reports whether err is only an error number of the kernel. It implements
// net.Error, but need not come from the network.
func bareErrno(err net.Error) bool {
	_, bare := err.(syscall.Errno)
	return bare
}
