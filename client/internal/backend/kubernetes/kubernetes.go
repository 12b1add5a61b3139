package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// Cluster implements backend.Cluster.
type Cluster struct{}

// Open implements backend.Cluster.
func (Cluster) Open(s *backend.Session, staging string, timeout time.Duration) (backend.Backend, error) {
	return openBackend(s, staging, timeout)
}

// Staging implements backend.Cluster.
func (Cluster) Staging(site *siteconf.Site, y job.YARN) string {
	return cmp.Or(site.Kubernetes.Staging, y.Staging)
}

// IsConfigured implements backend.Cluster.
func (Cluster) IsConfigured(s *backend.Session) bool { return s.Site.Cluster == backend.Kubernetes }

// IsAbsent implements backend.Cluster.
func (k Cluster) IsAbsent(s *backend.Session, err error) bool {
	return errors.Is(err, api.ErrNotConfigured) && !k.IsConfigured(s)
}

// Followed implements backend.Cluster.
func (Cluster) Followed(*backend.Session, string) {}

// Backend holds the connections to one namespace and one staging folder. It implements backend.ClusterBackend.
type Backend struct {
	session *backend.Session
	// stagingSession has the connections to the staging folder, which wait as long as the API client.
	stagingSession *backend.Session
	api            *api.Client
	staging        string // URI

	user      string // see UserName
	isChecked bool   // Check has asked source and target
}

// openBackend connects to nothing.
func openBackend(s *backend.Session, staging string, timeout time.Duration) (*Backend, error) {
	client, err := openAPI(s, timeout)
	if err != nil {
		return nil, err
	}
	uri, err := stagingURI(s, staging)
	if err != nil {
		return nil, err
	}
	b := &Backend{session: s, stagingSession: s.Fork(), api: client, staging: uri}
	b.stagingSession.Files.Wait(timeout, s.Log)
	return b, nil
}

// Reopen implements backend.ClusterBackend. Follow and Retry wait for timeout.cluster themselves.
func (b *Backend) Reopen(s *backend.Session, _ *job.Spec) (backend.ClusterBackend, error) {
	return openBackend(s, b.staging, hadoop.RetryTimeout)
}

func openAPI(s *backend.Session, timeout time.Duration) (*api.Client, error) {
	k := s.Site.Kubernetes
	client, err := api.Open(api.Options{Env: s.Getenv, Context: k.Context, Namespace: k.Namespace, RetryTimeout: timeout, Log: s.Log})
	if err != nil {
		problem := errcode.New(errcode.NoKubeconfig, "", err)
		problem.Hint = "kubectl get jobs must work here: set KUBECONFIG, or name another context with -D kubernetes.context=..."
		return nil, problem
	}
	return client, nil
}

// stagingURI returns the URI of a staging folder. A location without a scheme is on the site's HDFS, as with YARN.
func stagingURI(s *backend.Session, location string) (string, error) {
	refuse := func(err error) (string, error) {
		problem := errcode.New(diag.CodeSiteValue, "staging folder", err)
		problem.Hint = "name a folder that all pods can reach: -D kubernetes.staging=s3://BUCKET/weft, or hdfs://..."
		return "", problem
	}
	if siteconf.HasPassword(location) {
		return refuse(errors.New("its URI has a password"))
	}
	if _, isURL := siteconf.SchemeOf(location); !isURL {
		cluster, err := hadoop.Open(hadoop.Options{Env: s.Getenv, Login: s.Login, Log: s.Log})
		if errors.Is(err, hadoopconf.ErrNotConfigured) && !s.Files.Configured() {
			return refuse(errors.New("kubernetes.staging names no URI, and there is no HDFS"))
		}
		if err != nil {
			return "", err
		}
		location, err = cluster.Staging(cluster.User, location)
		if err = errors.Join(err, cluster.Close()); err != nil {
			return "", err
		}
	}
	opener, err := s.Files.Opener(fsys.Settings{})
	if err != nil {
		return "", err
	}
	at, err := opener.Resolve(location)
	switch {
	case err != nil:
		return refuse(err)
	case at.Scheme == "file":
		return refuse(fmt.Errorf("%s is on a local disk", at))
	}
	return strings.TrimSuffix(at.String(), "/"), nil
}

// openURI opens a folder of runs, or a run folder.
func (b *Backend) openURI(ctx context.Context, uri string) (fsys.FS, string, error) {
	opener, err := b.stagingSession.Files.Opener(fsys.Settings{})
	if err != nil {
		return nil, "", err
	}
	return opener.Open(ctx, uri)
}

// Root implements backend.Backend.
func (b *Backend) Root(ctx context.Context) (checkpoint.Root, error) {
	files, dir, err := b.openURI(ctx, b.staging+"/")
	return checkpoint.Root{FS: files, Dir: path.Clean(dir), Location: b.staging}, err
}

// folderURI returns the URI of a run's folder.
func folderURI(staging, run string) string {
	return staging + checkpoint.Root{Dir: "/"}.Run(run).Dir
}

// Attach implements backend.Backend.
func (b *Backend) Attach(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	f, err := b.findRun(ctx, l.Run)
	switch {
	case err != nil:
		return nil, err
	case f.isActive():
		return l.Following(b.session, b, f, true), nil
	}
	return nil, f.refuseElsewhere(ctx)
}

// Hold implements backend.Backend. It cannot keep a run from starting.
func (b *Backend) Hold(ctx context.Context, run string) (string, io.Closer, error) {
	f, err := b.findRun(ctx, run)
	if err != nil {
		return "", nil, err
	}
	if f.isActive() {
		return f.job.Name, nil, nil
	}
	return "", nil, f.refuseElsewhere(ctx)
}

// Forget implements backend.Forgetter. It deletes the Jobs of a run. Kubernetes never removes one that was not released.
func (b *Backend) Forget(ctx context.Context, run string) error {
	jobs, err := b.jobsOf(ctx, run)
	for _, j := range jobs {
		if !j.isActive() {
			err = errors.Join(err, b.api.Delete(ctx, api.Jobs, j.Name, api.Deletion{UID: j.UID}))
		}
	}
	return explained(err)
}

// Close implements backend.Backend.
func (b *Backend) Close() error {
	b.api.Close()
	b.stagingSession.Close()
	return nil
}

// UserName implements backend.ClusterBackend. API servers before 1.28 do not say the name.
func (b *Backend) UserName(ctx context.Context) string {
	if b.user == "" {
		var review struct {
			Status struct{ UserInfo struct{ Username string } }
		}
		reviews := api.Resource{Group: "authentication.k8s.io", Name: "selfsubjectreviews", IsGlobal: true}
		_ = b.api.WithRetryTimeout(0).Create(ctx, reviews, struct{}{}, &review) // the name only informs
		local, _ := b.session.Getenv("USER")
		b.user = cmp.Or(review.Status.UserInfo.Username, local, "unknown")
	}
	return b.user
}

// FetchSecret is backend.Config.FetchSecret.
func FetchSecret(s *backend.Session, m job.MountedSecret) ([]byte, error) {
	client, err := openAPI(s, hadoop.RetryTimeout)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	secret, err := api.Get[api.Secret](context.Background(), client, api.Secrets, m.Name) // the client's timeout limits it
	if err != nil {
		return nil, err
	}
	value, ok := secret.Data[m.Key]
	if !ok {
		return nil, fmt.Errorf("the Secret %s in namespace %s has no key %q", m.Name, client.Namespace, m.Key)
	}
	return value, nil
}

// explained gives an error of the API server its code and a hint.
func explained(err error) error {
	if _, ok := errors.AsType[*api.Error](err); !ok {
		return err
	}
	if _, ok := errors.AsType[*errcode.Error](err); ok {
		return err
	}
	problem := errcode.New(errcode.BadRequest, "", err)
	switch {
	case errors.Is(err, api.ErrUnavailable):
		problem.Code, problem.Hint = errcode.ManagerDown, "kubectl get jobs must work here"
	case errors.Is(err, api.ErrUnauthorized):
		problem.Code, problem.Hint = errcode.ClusterDenied, "log in again, so that kubectl get jobs works here"
	case lacksPrivilege(err):
		problem.Code, problem.Hint = errcode.ClusterDenied, "an administrator binds you to the Role with the suffix -submit that weft role prints"
	case errors.Is(err, api.ErrQuota):
		problem.Hint = hintQuota
	case errors.Is(err, api.ErrNotFound):
		problem.Hint = "check kubernetes.namespace"
	}
	return problem
}
