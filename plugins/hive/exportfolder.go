package hive

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/plugins"
)

// exportFolder is the folder of one try of an export. A server without impersonation writes as its own user, so
// everybody may write below it. But nobody can list it, and the name of its subfolder is a secret.
//
//	<exportDir>/weft-export-<run id>-<random>/   0711 while Hive writes, then 0700
//	   <secret>/                                 0777, because Hive may replace the next folder
//	      rows/                                  0777, so that weft can remove Hive's files
//
// A default ACL of <secret> gives 0777 to all that Hive makes there. Hive makes a staging folder in rows while it compiles the
// statement. Then its authorizer demands that the user of the session may write everything in rows.
type exportFolder struct {
	store       fsys.FS
	place, name string
	// withoutACL says why <secret> has no default ACL; nil if it has one.
	withoutACL error
}

const (
	exportPrefix   = "weft-export-"
	ownFolderHint  = "name a folder as exportDir that gives you the files of Hive: hdfs dfs -setfacl -m default:user:YOU:rwx FOLDER"
	authorizerHint = "the user of the session must be able to write all that Hive makes in exportDir: name a folder on an HDFS 3 with " +
		"dfs.namenode.acls.enabled=true, or allow that user to read and write below exportDir by a policy of Ranger for HDFS"
)

func exportName(run string) string {
	plain := strings.Map(func(c rune) rune {
		if isNameChar(c) {
			return c
		}
		return '-'
	}, run)
	return fmt.Sprintf("%s%.100s-%.12s", exportPrefix, plain, strings.ToLower(rand.Text()))
}

func (r *reader) openFolder(ctx context.Context, location string) (fsys.FS, string, error) {
	opener, err := r.opener()
	if err != nil {
		return nil, "", err
	}
	store, name, err := opener.Open(ctx, location)
	return store, name, filesource.Classed("open "+location, err)
}

func (r *reader) exportFolder(ctx context.Context, place string) (*exportFolder, error) {
	if !strings.HasPrefix(path.Base(place), exportPrefix) {
		return nil, fmt.Errorf("%s is no folder of an export", place)
	}
	store, name, err := r.openFolder(ctx, place)
	return &exportFolder{store: store, place: place, name: name}, err
}

func (r *reader) checkExportDir(ctx context.Context, dir string) error {
	store, name, err := r.openFolder(ctx, dir+"/")
	if err != nil {
		return err
	}
	if err = fsys.Access(ctx, store, name, fsys.WriteAndEnter); errors.Is(err, fsys.ErrUnsupported) {
		return nil
	}
	return unusableExportDir(err)
}

func unusableExportDir(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, fsys.ErrUnsupported) {
		return filesource.Fatal(plugins.ReasonConfig, "exportDir", exportDirHint, err)
	}
	return filesource.Classed("exportDir", err)
}

// create makes the folders, and returns the location of that for the rows.
func (f *exportFolder) create(ctx context.Context, secret string) (string, error) {
	rows := "/" + secret + "/rows"
	for _, below := range []string{"", "/" + secret, rows} {
		err := f.store.Mkdir(ctx, f.name+below, 0o700)
		if err == nil && below != "" {
			err = fsys.Chmod(ctx, f.store, f.name+below, 0o777)
		}
		if err != nil {
			return "", unusableExportDir(err)
		}
		if below == "/"+secret { // a server without an authorizer needs no ACL
			f.withoutACL = fsys.SetDefaultMode(ctx, f.store, f.name+below, 0o777)
		}
	}
	_, err := f.unlock(ctx)
	return f.place + rows, err
}

// explainRefusal adds a hint if the authorizer of the server has refused this folder. That of the SQL standard and that of
// Ranger use the same words.
func (f *exportFolder) explainRefusal(err error) error {
	var refusal *hiveserver.Error
	if !errors.As(err, &refusal) || !strings.Contains(refusal.Message, "does not have") || !strings.Contains(refusal.Message, path.Base(f.name)) { // the words of HiveServer2
		return err
	}
	if f.withoutACL != nil {
		err = fmt.Errorf("%w; weft could not give the folder a default ACL: %s", err, f.withoutACL.Error())
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Hint: authorizerHint, Err: err}
}

// unlock lets the server in, and returns the location of the secret folder.
func (f *exportFolder) unlock(ctx context.Context) (string, error) {
	entries, err := f.store.List(ctx, f.name)
	if err == nil && len(entries) != 1 {
		err = fmt.Errorf("it has %d entries, and weft made one", len(entries))
	}
	if err == nil {
		err = fsys.Chmod(ctx, f.store, f.name, 0o711)
	}
	if err != nil {
		return "", filesource.Classed("open "+f.place+" to HiveServer2", err)
	}
	return f.place + "/" + entries[0].Name, nil
}

// lock keeps all other users out.
func (f *exportFolder) lock(ctx context.Context) error {
	return filesource.Classed("protect "+f.place, fsys.Chmod(ctx, f.store, f.name, 0o700))
}

func (f *exportFolder) remove(ctx context.Context) error {
	return filesource.Classed("remove "+f.place, f.store.RemoveAll(ctx, f.name))
}
