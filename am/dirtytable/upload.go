package dirtytable

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// upload creates a file on an object store, where it appears whole. Every generation writes the same rows.
func (o *Options) upload(ctx context.Context, store fsys.ObjectStore, f folder, name string, u plugins.Manifest) error {
	if err := o.abortEarlier(ctx, store, name); err != nil {
		return err
	}
	parts, err := store.StartUpload(ctx, name)
	if err != nil {
		return err
	}
	if err := o.copyRows(ctx, f, parts, u); err != nil {
		return errors.Join(err, parts.Close())
	}
	sealed, err := parts.Seal()
	if err = errors.Join(err, parts.Close()); err != nil {
		return err
	}
	return store.Complete(ctx, sealed)
}

// abortEarlier aborts what an earlier try has left of a file. Like removeStale, it lists before it calls Current.
func (o *Options) abortEarlier(ctx context.Context, store fsys.ObjectStore, name string) error {
	open, err := store.Uploads(ctx, name)
	if len(open) == 0 || err != nil {
		return err
	}
	if err := o.Current(); err != nil {
		return err
	}
	for _, earlier := range open {
		if err := store.Abort(ctx, earlier); err != nil {
			return err
		}
	}
	return nil
}
