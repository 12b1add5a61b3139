package cluster

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
)

// HBaseMaxCell is the size in bytes above which the HBase of tests refuses a cell.
const HBaseMaxCell = 2 << 20

// writeSite fills ConfDir.
func (h *HBase) writeSite(ctx context.Context, opts HBaseOptions) error {
	site := h.site().with(hbaseFastSettings())
	core := props{
		// The usual local file system keeps the end of the write-ahead log in a buffer, which SIGKILL loses.
		"fs.file.impl":                 "org.apache.hadoop.fs.RawLocalFileSystem",
		"hadoop.proxyuser.alice.users": "bob",
		"hadoop.proxyuser.alice.hosts": "*",
	}
	if opts.KDC != nil {
		keytab, err := opts.KDC.Keytab(ctx, "hbase", "hbase/localhost")
		if err != nil {
			return err
		}
		core["hadoop.security.authentication"], site["hbase.security.authentication"] = "kerberos", "kerberos"
		core["hadoop.security.authorization"] = "true" // without it HBase ignores hadoop.proxyuser.*
		site["hbase.coprocessor.region.classes"] += ",org.apache.hadoop.hbase.security.token.TokenProvider"
		for _, server := range []string{"hbase.master", "hbase.regionserver"} {
			site[server+".kerberos.principal"], site[server+".keytab.file"] = "hbase/_HOST@"+Realm, keytab
		}
	}
	if err := (confDir{core: core, logLevel: "WARN"}).write(h.ConfDir); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(h.ConfDir, "hbase-site.xml"), []byte(site.with(opts.Site).xml()), 0o644)
}

func (h *HBase) site() props {
	const permissions = "org.apache.hadoop.hbase.security.access.AccessController"
	return props{
		"hbase.rootdir":                          "file://" + h.box.path("root"),
		"hbase.tmp.dir":                          h.box.path("tmp"),
		"hbase.fs.tmp.dir":                       h.box.path("tmp"),
		"hbase.cluster.distributed":              "true",
		"hbase.zookeeper.quorum":                 "127.0.0.1",
		"hbase.zookeeper.property.clientPort":    strconv.Itoa(h.ports.zooKeeper),
		"hbase.master.port":                      strconv.Itoa(h.ports.master),
		"hbase.regionserver.port":                strconv.Itoa(h.ports.first),
		"hbase.master.hostname":                  "localhost",
		"hbase.unsafe.regionserver.hostname":     "localhost",
		"hbase.master.ipc.address":               "127.0.0.1",
		"hbase.regionserver.ipc.address":         "127.0.0.1",
		"hbase.master.info.port":                 "-1",
		"hbase.regionserver.info.port":           "-1",
		"hbase.unsafe.stream.capability.enforce": "false",
		"hbase.wal.provider":                     "filesystem",
		"zookeeper.session.timeout":              "600000",
		"hbase.security.authorization":           "true",
		"hbase.coprocessor.master.classes":       permissions,
		"hbase.coprocessor.region.classes":       permissions + ",HBasePolicies",
		"hbase.coprocessor.regionserver.classes": permissions,
		"hbase.server.keyvalue.maxsize":          strconv.Itoa(HBaseMaxCell),
	}
}

// hbaseFastSettings has the properties that shorten waits and save memory.
func hbaseFastSettings() props {
	p := props{
		"hbase.regionserver.msginterval":                "500",
		"hbase.master.wait.on.regionservers.maxtostart": "1",
		"hbase.master.wait.on.regionservers.interval":   "100",
		"hbase.assignment.dispatch.wait.msec":           "10",
		"hbase.procedure.remote.dispatcher.delay.msec":  "10",
		"hbase.client.pause":                            "20",
		"hbase.client.retries.number":                   "100",
		"hbase.regionserver.handler.count":              "8",
		"hbase.regionserver.metahandler.count":          "6",
		"hbase.hregion.memstore.mslab.enabled":          "false",
		"hbase.netty.worker.count":                      "2",
		"hbase.quota.refresh.period":                    "1000",
		"hfile.block.cache.size":                        "0.1",
	}
	for _, chore := range []string{"regionserver.quotas.fs.utilization", "regionserver.quotas.region.size.reporting",
		"regionserver.quotas.policy.refresher", "master.quotas.observer"} { // they run only with hbase.quota.enabled
		p["hbase."+chore+".chore.period"], p["hbase."+chore+".chore.delay"] = "1000", "1000"
	}
	return p
}
