package backend

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// CompleteDirty fills in the defaults that depend on the client's machine: the full URI of the
// dirty table's folder, and the metastore of hive-site.xml.
func (s *Session) CompleteDirty(spec *job.Spec) error {
	d := &spec.Setting.Dirty
	if d.Location == "" {
		return nil
	}
	if _, _, err := dirtytable.SplitName(d.Table); err != nil {
		return errcode.New(diag.CodeValue, "setting.dirty", err)
	}
	opener, err := s.Files.Opener(fsys.Settings{})
	if err != nil {
		return err
	}
	at, err := opener.Resolve(d.Location)
	if err != nil {
		return errcode.New(diag.CodeValue, "setting.dirty.location", err)
	}
	d.Location = at.String()
	if d.Metastore == "" {
		if d.Metastore, err = s.Files.MetastoreURIs(); err != nil {
			return errcode.New(errcode.NoHadoopConf, "", err)
		}
	}
	if _, err := metastore.ParseURIs(d.Metastore); err != nil {
		return errcode.New(diag.CodeValue, "setting.dirty.metastore", err)
	}
	return nil
}

// DirtyOptions returns what the master needs to store dirty rows.
func (s *Session) DirtyOptions() am.Dirty {
	return am.Dirty{Open: s.openAnywhere, Metastore: s.Metastore, Mask: s.Mask.Text}
}

// Metastore returns a client of the metastore with these addresses.
func (s *Session) Metastore(uris string) (*metastore.Client, error) {
	return s.Files.Metastore(uris, nil)
}

// openAnywhere finds the file system of a location. FlinkX's jobs call the
// default one fs.default.name.
func (s *Session) openAnywhere(ctx context.Context, location string, settings map[string]string) (fsys.FS, string, error) {
	opener, err := s.Files.Opener(fsys.Settings{DefaultFS: cmp.Or(settings["fs.defaultFS"], settings["fs.default.name"]), Hadoop: settings})
	if err != nil {
		return nil, "", err
	}
	return opener.Open(ctx, location)
}
