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
	keytabFile = "kerberos/keytab"
	krb5File   = "kerberos/krb5.conf"
)

// keytabFolder returns their folder in the run folder. Each application has its own, so a client never removes the files of
// the next application of the run.
func keytabFolder(run string, app yarnid.Application) string {
	return path.Join(run, "kerberos-"+app.String())
}

// UploadKeytab copies the keytab of this process to the run folder, and returns the files that the ApplicationMaster needs
// to log in. It returns none without a keytab or with a proxy user. The run can then last only as long as its tokens.
func (c *Cluster) UploadKeytab(ctx context.Context, run string, app yarnid.Application) (map[string]record.LocalResource, error) {
	if c.identity == nil || c.identity.Kerberos() == nil || c.identity.RealUser() != "" {
		return nil, nil
	}
	keys, conf, err := c.identity.Kerberos().Export()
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

// OpenWithKeytab opens the cluster with the keytab of an ApplicationMaster. Open would use its tokens.
func OpenWithKeytab(o Options) (*Cluster, error) {
	principal, err := krb.PrincipalOf(keytabFile)
	if err != nil {
		return nil, err
	}
	env := o.Env
	o.Login = login.NewSource(login.Options{Principal: principal, Keytab: keytabFile, Env: func(name string) (string, bool) {
		if name == "KRB5_CONFIG" {
			return krb5File, true
		}
		return env(name)
	}})
	return Open(o)
}
