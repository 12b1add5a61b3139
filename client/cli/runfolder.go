package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/fsys/local"
)

// createRunFolder creates a run folder with a key and the spec, whose secrets the key seals. An
// existing run is not changed, and fresh is false. open has its secrets in clear.
func createRunFolder(ctx context.Context, folder checkpoint.Folder, run string, open *job.Spec) (fresh bool, err error) {
	if err := folder.Create(ctx); err != nil {
		return false, err
	}
	key := job.NewKey()
	err = folder.PutKey(ctx, key)
	if errors.Is(err, fs.ErrExist) {
		if key, err = folder.Key(ctx); err == nil && len(bytes.TrimSpace(key)) == 0 {
			err = errcode.New(job.CodeSealed, "run "+run, errors.New("the key of the run folder is empty"))
		}
	}
	if err != nil {
		return false, err
	}
	sealed, err := job.Seal(open, key)
	if err != nil {
		return false, err
	}
	err = folder.PutSpec(ctx, sealed)
	if errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}

// storedSpec returns the spec of a run folder with its newest secrets in clear. These and the
// original secrets are masked from now on. The error is fs.ErrNotExist if there is no spec.
func (e *env) storedSpec(ctx context.Context, folder checkpoint.Folder, run string) (*job.Spec, error) {
	if err := folder.CheckFormat(ctx); err != nil {
		return nil, err
	}
	sealed, err := folder.Spec(ctx)
	if err != nil {
		return nil, err
	}
	key, err := folder.Key(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		problem := errcode.New(job.CodeSealed, "run "+run, fmt.Errorf("the run folder %s has no key", folder.Dir))
		problem.Hint = "nothing was changed; restore the file key, or submit the job with a new --run-id"
		return nil, problem
	}
	if err != nil {
		return nil, err
	}
	clear, err := e.unsealSpec(sealed, key)
	if err != nil {
		return nil, errcode.New(job.CodeSealed, "run "+run, err)
	}
	if e.login != nil {
		e.offerKeytabs(clear)
	}
	changes, err := folder.Changes(ctx)
	if err != nil || changes.Secrets == nil {
		return clear, err
	}
	if sealed, err = sealed.Renewed(changes.Secrets); err == nil {
		clear, err = e.unsealSpec(sealed, key)
	}
	if err != nil {
		return nil, errcode.New(job.CodeSealed, "run "+run, err)
	}
	return clear, nil
}

// unsealSpec is job.Unseal, and masks the secrets in all later output.
func (e *env) unsealSpec(sealed *job.Spec, key []byte) (*job.Spec, error) {
	clear, secrets, err := job.Unseal(sealed, key)
	e.mask.Add(secrets...)
	return clear, err
}

func (e *env) stateRoot(dir string) (checkpoint.Root, error) {
	if dir == "" {
		dir = filepath.Join(e.home(""), ".weft")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return checkpoint.Root{}, errcode.New(errcode.Usage, "--state-dir", err)
	}
	return checkpoint.Root{FS: faultpoint.FS(local.FS{}), Dir: dir}, nil
}

// runFolderFlags say where the folder of a run lies.
type runFolderFlags struct {
	staging, stateDir string
}

func (f *runFolderFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.staging, "staging", "", "staging folder of the run (default: the site's yarn.staging)")
	cmd.Flags().StringVar(&f.stateDir, "state-dir", "", "state folder of weft run (default ~/.weft)")
}

// withRunFolder finds the folder of a run, on this machine or on the cluster, and
// calls do with it and the run's id.
func (e *env) withRunFolder(ctx context.Context, word string, f *runFolderFlags, do func(context.Context, checkpoint.Folder, string) error) error {
	root, err := e.stateRoot(f.stateDir)
	if err != nil {
		return err
	}
	here, err := hasRun(ctx, root, word)
	switch {
	case err != nil:
		return err
	case here && f.staging == "":
		if f.stateDir == "" {
			if err := e.refuseAmbiguousRun(ctx, word); err != nil {
				return err
			}
		}
		return do(ctx, root.Run(job.ID(word)), job.ID(word))
	case f.stateDir != "":
		return unknownRunError(word, fmt.Errorf("there is no run folder %s", root.Run(word).Dir), "")
	}
	return e.withCluster(ctx, func(ctx context.Context, s *session) error {
		run, err := s.byApplication(ctx, word)
		if err != nil {
			return err
		}
		if run == "" {
			run = word
		}
		staging := f.staging
		if staging == "" {
			staging = e.site.YARN.Staging
		}
		_, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, staging)
		if err != nil {
			return err
		}
		return do(ctx, root.Run(job.ID(run)), job.ID(run))
	})
}

// hasRun says whether a run has its folder below root.
func hasRun(ctx context.Context, root checkpoint.Root, word string) (bool, error) {
	_, err := root.Run(word).Spec(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return true, ignoreCorrupt(err)
}

func unknownRunError(word string, err error, hint string) error {
	problem := errcode.New(errcode.UnknownApp, "run "+word, err)
	problem.Hint = hint
	return problem
}

// ignoreCorrupt drops the error of a corrupt run folder.
func ignoreCorrupt(err error) error {
	if errors.Is(err, checkpoint.ErrCorrupt) {
		return nil
	}
	return err
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// ignoreForeign drops the error of a folder that is missing or belongs to another user.
func ignoreForeign(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}
