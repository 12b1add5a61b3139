package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// completeDirty fills in the defaults that depend on the client's machine: the full URI of the
// dirty table's folder, and the metastore of hive-site.xml.
func (e *env) completeDirty(spec *job.Spec) error {
	d := &spec.Setting.Dirty
	if d.Location == "" {
		return nil
	}
	if _, _, err := dirtytable.SplitName(d.Table); err != nil {
		return errcode.New(job.CodeValue, "setting.dirty", err)
	}
	opener, err := e.files.Opener(fsys.Settings{})
	if err != nil {
		return err
	}
	at, err := opener.Resolve(d.Location)
	if err != nil {
		return errcode.New(job.CodeValue, "setting.dirty.location", err)
	}
	d.Location = at.String()
	if d.Metastore == "" {
		if d.Metastore, err = e.files.MetastoreURIs(); err != nil {
			return errcode.New(errcode.NoHadoopConf, "", err)
		}
	}
	if _, err := metastore.ParseURIs(d.Metastore); err != nil {
		return errcode.New(job.CodeValue, "setting.dirty.metastore", err)
	}
	return nil
}

// dirtyOptions returns what the master needs to store dirty rows.
func (e *env) dirtyOptions() am.Dirty {
	return am.Dirty{Open: e.openAnywhere, Metastore: e.metastore, Mask: e.mask.Text}
}

// metastore returns a client of the metastore with these addresses.
func (e *env) metastore(uris string) (*metastore.Client, error) { return e.files.Metastore(uris, nil) }

// openAnywhere finds the file system of a location. FlinkX's jobs call the
// default one fs.default.name.
func (e *env) openAnywhere(ctx context.Context, location string, settings map[string]string) (fsys.FS, string, error) {
	opener, err := e.files.Opener(fsys.Settings{DefaultFS: cmp.Or(settings["fs.defaultFS"], settings["fs.default.name"]), Hadoop: settings})
	if err != nil {
		return nil, "", err
	}
	return opener.Open(ctx, location)
}

// dirtyText says in one line where dirty rows go; empty if nowhere.
func dirtyText(d job.Dirty) string {
	text := ""
	if d.Location != "" {
		text = fmt.Sprintf("Hive table %s in %s", d.Table, d.Location)
		if d.Metastore == "" {
			text += ", no metastore: weft prints the statements that create it"
		} else {
			text += ", metastore " + d.Metastore
		}
	}
	if d.Path != "" {
		if text != "" {
			text += "; "
		}
		text += "FlinkX's four-column files in " + d.Path
	}
	return text
}
