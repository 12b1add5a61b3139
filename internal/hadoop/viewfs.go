package hadoop

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/viewfs"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// mountTable returns the mount table of a location, or nil if it has none. A faulty table is reported
// by whoever opens the location.
func mountTable(conf *hadoopconf.Conf, at fsys.Path) *viewfs.Table {
	if site, err := fsys.Parse(conf.DefaultFS()); err == nil && cmp.Or(at.Scheme, site.Scheme) == site.Scheme {
		at.Scheme, at.Authority = site.Scheme, cmp.Or(at.Authority, site.Authority)
	}
	table, _ := viewfs.Load(conf, at.Scheme, at.Authority) // see above
	return table
}

// homes returns the folder of the users' home folders on the default file system.
func (c *Cluster) homes() string {
	if table := mountTable(c.Conf, fsys.Path{}); table != nil {
		return table.Home
	}
	return "/user"
}

// MountedServices returns the authorities of HDFS in the mount table of the default file system, if it has one.
func (c *Cluster) MountedServices() []string {
	if table := mountTable(c.Conf, fsys.Path{}); table != nil {
		return table.Authorities("hdfs")
	}
	return nil
}

// fileIssuers returns the issuers of the HDFS of a location and of its KMS. With a mount table it
// returns those of all name services in it, as Hadoop does, because the folders of Hive tables and
// of logs are not known yet.
func (c *Cluster) fileIssuers(l Location) (issuers []login.Issuer, err error) {
	at, err := fsys.Parse(strings.TrimSuffix(l.URI, "/") + "/")
	if err != nil {
		return nil, err
	}
	conf := applyHadoopConfig(c.Conf.Clone(), l.Settings)
	var authorities []string
	table := mountTable(conf, at)
	if table != nil {
		authorities = table.Authorities("hdfs")
	} else if at.Scheme == "hdfs" {
		authorities = []string{at.Authority}
	}
	for _, authority := range authorities {
		n := hdfsTokens{cluster: c, conf: conf, authority: authority, isMounted: table != nil}
		n.service, err = login.NamenodeService(conf, authority)
		switch {
		case err == nil:
			issuers = append(issuers, n, kmsTokens{hdfs: n})
		case !n.isMounted: // a mount point gives this error when it is used
			return nil, fmt.Errorf("find the NameNodes of %s: %w", n.Name(), err)
		}
	}
	return issuers, nil
}
