package hadoop

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/internal/hiveserver"
	"github.com/weft-hadoop/weft/plugins"
)

// HiveServer opens a session of HiveServer2. An empty url means that of the site; without one the error is
// hiveserver.ErrNoAddress. settings are the job's Hadoop and Hive settings. The caller closes the session.
func (f *FileSystems) HiveServer(ctx context.Context, url, user string, password plugins.Secret, settings map[string]string) (*hiveserver.Session, error) {
	if url == "" {
		return nil, hiveserver.ErrNoAddress
	}
	address, err := hiveserver.ParseURL(url)
	if err != nil {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: err}
	}
	self, err := hdfs.User(f.lookup)
	if err != nil {
		return nil, err
	}
	return hiveserver.Open(ctx, hiveserver.Options{URL: address, User: user, Password: password, DefaultUser: cmp.Or(settings["hadoop.user.name"], self)})
}
