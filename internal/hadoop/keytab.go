package hadoop

import (
	"context"
	"fmt"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// The keytab and krb5.conf in the working folder of an ApplicationMaster, for fetching new tokens. Containers do not get
// them.
const (
	KeytabFolder = "kerberos"
	KeytabFile   = "keytab"
	Krb5File     = "krb5.conf"

	keytabFile = KeytabFolder + "/" + KeytabFile
	krb5File   = KeytabFolder + "/" + Krb5File
)

// keytabFolder returns their folder in the run folder. Each application has its own, so a client never removes the files of
// the next application of the run.
func keytabFolder(run string, app yarnid.Application) string {
	return path.Join(run, "kerberos-"+app.String())
}

// Keytab returns the keytab of this process and a krb5.conf for it. It returns none without a keytab or with a proxy user. The run
// can then last only as long as its tokens.
func (c *Cluster) Keytab() (keys, conf []byte, err error) {
	if c.identity == nil || c.identity.Kerberos() == nil || c.identity.RealUser() != "" {
		return nil, nil, nil
	}
	return c.identity.Kerberos().Export()
}

// UploadKeytab copies the result of Keytab to the run folder, and returns the files that the ApplicationMaster needs to log in.
func (c *Cluster) UploadKeytab(ctx context.Context, run string, app yarnid.Application) (map[string]record.LocalResource, error) {
	keys, conf, err := c.Keytab()
	if err != nil || keys == nil {
		return nil, err
	}
	fs, name, err := c.Files.Open(ctx, run)
	if err != nil {
		return nil, err
	}
	if err := fsys.MkdirAll(ctx, fs, keytabFolder(name, app), 0o700); err != nil {
		return nil, fmt.Errorf("upload keytab: %w", err)
	}
	for link, content := range map[string][]byte{keytabFile: keys, krb5File: conf} {
		if err := fsys.WriteFileExclusive(ctx, fs, path.Join(keytabFolder(name, app), path.Base(link)), content, 0o600); err != nil {
			return nil, fmt.Errorf("upload keytab: %w", err)
		}
	}
	files, err := c.resources(ctx, run+"/"+keytabFolder("", app))
	if err != nil {
		return nil, fmt.Errorf("upload keytab: %w", err)
	}
	return map[string]record.LocalResource{keytabFile: files[path.Base(keytabFile)], krb5File: files[path.Base(krb5File)]}, nil
}

// RemoveKeytab removes the keytab of an application from a run folder, if there is one.
func (c *Cluster) RemoveKeytab(ctx context.Context, fs fsys.Remover, run string, app yarnid.Application) error {
	if c.identity == nil {
		return nil
	}
	if err := fs.RemoveAll(ctx, keytabFolder(run, app)); err != nil {
		return fmt.Errorf("remove the keytab of the run: %w", err)
	}
	return nil
}

// OpenWithKeytab opens the cluster with the keytab of an ApplicationMaster, which is in dir. Open would use its tokens.
func OpenWithKeytab(dir string, o Options) (*Cluster, error) {
	keytab := path.Join(dir, KeytabFile)
	principal, err := krb.PrincipalOf(keytab)
	if err != nil {
		return nil, err
	}
	env := o.Env
	o.Login = login.NewSource(login.Options{Principal: principal, Keytab: keytab, Env: func(name string) (string, bool) {
		if name == "KRB5_CONFIG" {
			return path.Join(dir, Krb5File), true
		}
		return env(name)
	}})
	return Open(o)
}
