package submit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Application is what the ResourceManager gets to start a run.
type Application struct {
	// ID comes from rm.NewApplication.
	ID yarnid.Application
	// Role is that of the ApplicationMaster; empty for a run.
	Role hadoop.Role
	// Run is the run id, Folder the URI of the run folder, and Binary that of the
	// program.
	Run, Folder, Binary string
	// Spec is the job.
	Spec *job.Spec
	// Secret is the application secret. The keys of all containers derive from it.
	Secret []byte
	// Stores are the credentials for object stores; may be empty.
	Stores []byte
	// Files are the local resources of every process. Keytab, which may be empty, is only for the
	// ApplicationMaster.
	Files, Keytab map[string]record.LocalResource
	// User is the user of all processes on a cluster without Kerberos.
	User string
	// Tokens authenticate all processes on a cluster with Kerberos.
	Tokens hadoop.Tokens
}

// Submission returns the request to YARN.
func (a Application) Submission() rm.Submission {
	y := a.Spec.Setting.YARN
	credentials := a.Tokens.Credentials()
	credentials.SetSecret(hadoop.SecretMaster, a.Secret)
	if len(a.Stores) > 0 {
		credentials.SetSecret(hadoop.SecretStores, a.Stores)
	}
	files := maps.Clone(a.Files)
	maps.Copy(files, a.Keytab)
	launch := hadoop.Launch{
		Role: cmp.Or(a.Role, hadoop.RoleMaster), Run: a.Folder, Binary: a.Binary, User: a.User,
		MemoryMiB: int64(y.MasterMemoryMiB), Files: files, Credentials: credentials,
		ClusterTimeout: time.Duration(a.Spec.Setting.Timeout.Cluster), Renewed: len(a.Keytab) > 0,
		ViewACL: y.ViewACL, ModifyACL: y.ModifyACL,
	}
	priority, kind := int32(y.Priority), ApplicationType
	if a.Role == hadoop.RoleDoctor { // it is no run, so weft list must not find it
		kind += "-DOCTOR"
	}
	var failureWindow time.Duration
	if a.Spec.Repeats() {
		failureWindow = job.MasterFailureWindow
	}
	return rm.Submission{
		ID: a.ID, Name: a.Spec.Name, Queue: y.Queue, Type: kind,
		Tags: Tags(a.Run, a.Spec.Name, y.Tags), Priority: &priority,
		Resource:  record.Resource{MemoryMB: int64(y.MasterMemoryMiB), VCores: 1},
		Launch:    launch.Context(),
		NodeLabel: y.NodeLabel, MaxAttempts: int32(y.MaxMasterAttempts), AttemptFailureWindow: failureWindow,
		KeepContainers: a.Spec.Setting.AM.KeepContainers, KeepTokens: a.Tokens.Borrowed,
	}
}

// ApplicationType is the type of weft's applications in YARN.
const ApplicationType = "WEFT"

// RunTag is the tag of the applications of one run. weft finds them by it.
func RunTag(run string) string { return "run:" + run }

// JobTag is the tag of all runs of a job.
func JobTag(name string) string { return "job:" + job.ID(name) }

// Tags returns the tags of an application: those of weft, then those of the user, up to
// the limit of YARN. YARN stores tags in lower case.
func Tags(run, name string, more []string) []string {
	tags := []string{"weft", RunTag(run), JobTag(name)}
	for _, tag := range more {
		tags = append(tags, strings.ToLower(tag))
	}
	return tags[:min(len(tags), rm.MaxTags)]
}

// ErrRejected says that YARN has refused the application.
var ErrRejected = errors.New("yarn refused the application")

// Submit submits the application and waits until YARN has accepted it. If YARN refuses
// it, the error wraps ErrRejected and contains the reason.
func Submit(ctx context.Context, client *rm.Client, a Application) (*rm.Report, error) {
	report, err := client.SubmitWait(ctx, a.Submission())
	if err != nil {
		return nil, fmt.Errorf("submit application %v: %w", a.ID, err)
	}
	if report.State == rm.StateFailed {
		return report, fmt.Errorf("submit application %v: %w: %s", a.ID, ErrRejected, report.Diagnostics)
	}
	return report, nil
}
