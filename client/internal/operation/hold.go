package operation

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// RefuseOtherBackend returns an error if a run may be active on another back end than that of at. All back ends
// can have the same folder of runs.
func (op *Op) RefuseOtherBackend(ctx context.Context, at Place, folder checkpoint.Folder, run string, newest *checkpoint.Submission) error {
	if at.Backend.IsCluster() && folder.IsOnObjectStore() { // it may be a state folder, too
		if _, err := local.New(op.Session, at.Staging).Attach(ctx, &backend.Launch{Run: run, Folder: folder}); err != nil {
			return err
		}
	}
	if newest == nil || newest.Application == "" || backend.ClusterOf(newest.Application) == string(at.Backend) {
		return nil
	}
	if result, err := folder.Result(ctx); err == nil && result.ApplicationID == newest.Application {
		return nil
	}
	if !at.Backend.IsCluster() {
		at.Staging = op.Env.StateDir
	}
	var who string
	at.Backend = Backend(backend.ClusterOf(newest.Application))
	err := op.WithBackend(at, func(b backend.Backend) (err error) {
		who, _, err = b.Hold(ctx, run) // a cluster has nothing to release
		return err
	})
	if who != "" || err != nil {
		return backend.ElsewhereError(run, newest, err)
	}
	ago, err := folder.Since(ctx, newest.Announced)
	if err == nil && ago < backend.AnnounceGrace { // its client may still submit it
		return backend.ElsewhereError(run, newest, nil)
	}
	return err
}

// Hold keeps a run from starting, or says who has it. Unlike backend.Backend.Hold, it also names a run that may be active
// in another place.
func (op *Op) Hold(ctx context.Context, b backend.Backend, on Backend, root checkpoint.Root, run string) (who string, release io.Closer, err error) {
	_, newest, err := root.Run(run).NewestSubmission(ctx)
	if err == nil { // a damaged folder has no active run
		err = op.RefuseOtherBackend(ctx, op.Env.PlaceOf(on, op.Site.Setting()), root.Run(run), run, newest)
	}
	if !isRunning(err) {
		who, release, err = b.Hold(ctx, run)
	}
	if isRunning(err) {
		return err.Error(), nil, nil
	}
	return who, release, err
}

func isRunning(err error) bool { return err != nil && errcode.ReportOf(err).Code == errcode.Running }

// ForgetRun removes what this machine and a cluster keep of a run beside its folder.
func (op *Op) ForgetRun(ctx context.Context, b backend.Backend, on Backend, run string) error {
	if !on.IsCluster() {
		return nil
	}
	if keeper, ok := b.(backend.Forgetter); ok {
		if err := keeper.Forget(ctx, run); err != nil {
			return err
		}
	}
	return op.ForgetKeytabs(run)
}
