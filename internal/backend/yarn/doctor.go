package yarn

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"runtime"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/phrase"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Doctor checks the site of a session, and with container also from a node. wait limits the wait for that
// container. version names this program.
func Doctor(ctx context.Context, c *backend.Checks, version string, container bool, wait time.Duration) {
	d := &doctor{Checks: c, setting: c.Site.Setting()}
	d.describeMachine(version)
	d.checkSite(ctx, container, wait)
}

// doctor collects what `weft doctor` finds, on the machine of the command or on a node.
type doctor struct {
	*backend.Checks
	setting job.Setting
	cluster *hadoop.Cluster
	// services are those beside HDFS and YARN that have answered. A container needs their tokens.
	services []hadoop.Location
}

// doctorPatience limits the retries of one call. It covers the change to another NameNode or ResourceManager.
const doctorPatience = 8 * time.Second

// check runs one check, and reports whether it has passed. remedy is for an error without a hint of its own.
func (d *doctor) check(ctx context.Context, subject, remedy string, check func(context.Context) error) bool {
	before := len(d.Results)
	d.WithDeadline(ctx, subject, d.setting.Timeout.Call, check)
	passed := true
	for i := before; i < len(d.Results); i++ {
		if l := &d.Results[i]; l.Severity == plugins.Fail {
			l.Hint, passed = cmp.Or(l.Hint, remedy), false
		}
	}
	return passed
}

func (d *doctor) ok(subject, format string, args ...any) {
	d.Add(plugins.OK, "", subject, fmt.Sprintf(format, args...), "")
}

// checkSite checks everything from the machine of the command, and then perhaps from a node.
func (d *doctor) checkSite(ctx context.Context, container bool, wait time.Duration) {
	d.ok("site", "%s", cmp.Or(strings.Join(d.Site.Files(), ", "), "no weft-site.json: the defaults apply"))
	if !d.openCluster(ctx) {
		return
	}
	defer d.closeCluster()
	var folder string
	canSubmit := d.checkHDFS(ctx) && d.check(ctx, "staging", stagingRemedy, func(ctx context.Context) error {
		staging, err := d.cluster.Staging(d.cluster.User, d.setting.YARN.Staging)
		if err != nil {
			return err
		}
		folder = staging + "/" + job.NewRunID("doctor", time.Now())
		return checkStaging(ctx, d.Checks, d.cluster, staging)
	})
	if canSubmit {
		defer d.removeFolder(ctx, folder)
		canSubmit = d.checkFiles(ctx, folder)
	}
	canSubmit = d.checkQueue(ctx) && canSubmit
	d.checkHive(ctx)
	switch {
	case container && canSubmit:
		d.checkNode(ctx, folder, wait)
	case container:
		d.Add(plugins.Note, "", nodeSubject, "no container was started, because HDFS or YARN has a problem", "")
	}
}

func (d *doctor) describeMachine(version string) {
	host, _ := os.Hostname()                               // it only informs
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease") // other systems lack it
	d.ok("weft", "%s (%s) on %s: %s", version, runtime.Version(), host, strings.TrimSpace(runtime.GOOS+"/"+runtime.GOARCH+" "+string(kernel)))
}

// openCluster reads Hadoop's files and finds the user.
func (d *doctor) openCluster(ctx context.Context) bool {
	var conf *hadoopconf.Conf
	found := d.check(ctx, "hadoop", "set HADOOP_CONF_DIR to the folder of core-site.xml, hdfs-site.xml and yarn-site.xml", func(context.Context) (err error) {
		if conf, err = hadoopconf.FromEnvironment(d.Getenv); err != nil {
			return errcode.New(errcode.NoHadoopConf, "", err)
		}
		d.ok("hadoop", "%s", listFiles(conf.Files()))
		return nil
	})
	return found && d.check(ctx, "login", "run kinit, or give --principal and --keytab", func(ctx context.Context) (err error) {
		if d.cluster, err = openCluster(d.Session, doctorPatience); err != nil {
			return err
		}
		who, err := d.Login.For(conf)
		if err == nil && who != nil && who.Kerberos() != nil {
			err = who.Kerberos().LogIn(ctx) // else each later check would send a wrong key, which may lock the account
		}
		if err != nil {
			return errors.Join(err, d.cluster.Close())
		}
		d.ok("login", "user %s, %s", d.cluster.User, credentialsOf(who))
		return nil
	})
}

// listFiles names a folder only once for the files that follow each other in it.
func listFiles(files []string) string {
	names := make([]string, len(files))
	for i, file := range files {
		if names[i] = file; i > 0 && path.Dir(file) == path.Dir(files[i-1]) {
			names[i] = path.Base(file)
		}
	}
	return strings.Join(names, ", ")
}

func credentialsOf(who *login.Identity) string {
	switch {
	case who == nil:
		return "without Kerberos"
	case who.Kerberos() == nil:
		return "by " + phrase.Plural(len(who.Tokens().Tokens), "delegation token")
	}
	return "as " + who.Kerberos().String()
}

func (d *doctor) closeCluster() {
	if err := d.cluster.Close(); err != nil {
		d.AddFailure("hdfs", err)
	}
}

// versionText words the answer to a question for a version. weft works without that answer.
func versionText(product, version string, err error) string {
	if err != nil {
		return fmt.Sprintf("the version is unknown (%v)", err)
	}
	return product + " " + version
}

func (d *doctor) checkHDFS(ctx context.Context) bool {
	return d.check(ctx, "hdfs", "hdfs dfs -ls / must work on this machine; check fs.defaultFS and the addresses in hdfs-site.xml", func(ctx context.Context) error {
		root, err := d.cluster.Files.Resolve("/")
		if err != nil {
			return err
		}
		if root.Scheme == "file" {
			d.Add(plugins.Warn, "", "hdfs", "the default file system is the local one, which the nodes do not share",
				"set fs.defaultFS in core-site.xml, or name a folder of HDFS with -D yarn.staging=hdfs://...")
			return nil
		}
		files, name, err := d.cluster.Files.Open(ctx, root.String())
		if err != nil {
			return err
		}
		if _, err := files.Stat(ctx, name); err != nil {
			return err
		}
		text, mounted := d.cluster.Conf.DefaultFS(), d.cluster.MountedServices()
		for _, authority := range mounted {
			version, err := d.cluster.HDFSVersion(ctx, authority)
			text += ", hdfs://" + authority + ": " + versionText("Hadoop", version, err)
		}
		if root.Scheme == "hdfs" && len(mounted) == 0 {
			version, err := d.cluster.HDFSVersion(ctx, root.Authority)
			text += ": " + versionText("Hadoop", version, err)
		}
		d.ok("hdfs", "%s", text)
		return nil
	})
}

const stagingRemedy = "name another folder with -D yarn.staging=..."

// checkFiles writes and reads a file in a folder, which needs the DataNodes. The time of that file is the
// clock of the NameNode.
func (d *doctor) checkFiles(ctx context.Context, folder string) bool {
	const remedy = "hdfs dfs -put must work on this machine; hdfs dfsadmin -report shows the DataNodes. If their addresses cannot be reached from here, set dfs.client.use.datanode.hostname"
	return d.check(ctx, "files", remedy, func(ctx context.Context) error {
		files, dir, err := d.cluster.Files.Open(ctx, folder)
		if err != nil {
			return err
		}
		if err := fsys.MkdirAll(ctx, files, dir, 0o700); err != nil {
			return err
		}
		name, content := path.Join(dir, job.NewRunID("test", time.Now())), []byte("weft doctor\n")
		if err := fsys.WriteFileExclusive(ctx, files, name, content, 0o600); err != nil {
			return err
		}
		written := time.Now()
		read, err := fsys.ReadFile(ctx, files, name, int64(len(content)))
		if err != nil {
			return err
		}
		if !bytes.Equal(read, content) {
			return fmt.Errorf("%s has other bytes than were written", name)
		}
		info, err := files.Stat(ctx, name)
		if err != nil {
			return err
		}
		d.ok("files", "a test file was written and read")
		d.Results = append(d.Results, clockResult(written.Sub(info.ModTime)))
		return nil
	})
}

// clockResult grades how far this machine's clock is ahead of the NameNode's.
func clockResult(ahead time.Duration) backend.CheckResult {
	const tolerated = time.Minute
	w := job.Warning{Subject: "clock", Message: fmt.Sprintf("it differs from the NameNode's by %v", ahead.Abs().Round(time.Second))}
	if ahead.Abs() <= tolerated {
		return backend.Grade(plugins.OK, w)
	}
	w.Message += "; Kerberos refuses logins from 5 minutes on"
	w.Hint = "synchronize both machines by NTP; chronyc tracking shows the state"
	return backend.Grade(plugins.Warn, w)
}

func (d *doctor) removeFolder(ctx context.Context, folder string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), doctorPatience)
	defer cancel()
	files, dir, err := d.cluster.Files.Open(ctx, folder)
	if err == nil {
		err = files.RemoveAll(ctx, dir)
	}
	if err != nil {
		d.Add(plugins.Warn, "", "staging", "the test folder was not removed: "+err.Error(), "hdfs dfs -rm -r "+job.ShellWord(folder))
	}
}

const yarnRemedy = "yarn application -list must work on this machine; check the addresses of the ResourceManagers in yarn-site.xml"

func (d *doctor) checkYARN(ctx context.Context) bool {
	return d.check(ctx, "yarn", yarnRemedy, func(ctx context.Context) error {
		client, err := d.cluster.RM()
		if err != nil {
			return err
		}
		metrics, err := client.Metrics(ctx)
		if err == nil {
			version, err := d.cluster.YARNVersion(ctx)
			d.ok("yarn", "%s has %s: %s", client.Address(), phrase.Plural(int(metrics.Active), "active node"), versionText("Hadoop", version, err))
		}
		return errors.Join(err, client.Close())
	})
}

func (d *doctor) checkQueue(ctx context.Context) bool {
	return d.checkYARN(ctx) && d.check(ctx, "yarn", "name another queue with -D yarn.queue=...", func(ctx context.Context) error {
		return checkRoom(ctx, d.Checks, d.cluster, d.setting.YARN, plan.SizeOf(d.setting, d.setting.Channel))
	})
}

// checkHive checks the metastore and HiveServer2, if the site has them.
func (d *doctor) checkHive(ctx context.Context) {
	d.check(ctx, "hive", "check hive.metastore.uris in hive-site.xml; HIVE_CONF_DIR names its folder", d.checkMetastore)
	d.check(ctx, "hive", "beeline -u URL must work on this machine with the same address", d.checkHiveServer)
}

func (d *doctor) checkMetastore(ctx context.Context) error {
	uris, err := d.Files.MetastoreURIs()
	if err != nil {
		return err
	}
	if uris == "" {
		d.Add(plugins.Note, "", "hive", "no metastore is set, so jobs with Hive tables must name one", "set HIVE_CONF_DIR to the folder of hive-site.xml")
		return nil
	}
	client, err := d.Metastore(uris)
	if err != nil {
		return err
	}
	version, err := client.Version(ctx)
	if err == nil {
		d.ok("hive", "metastore %s: Hive %s", uris, version)
		d.services = append(d.services, hadoop.Location{URI: "thrift://"})
	}
	return errors.Join(err, client.Close())
}

func (d *doctor) checkHiveServer(ctx context.Context) error {
	session, err := d.Files.HiveServer(ctx, "", "", plugins.Secret{}, nil)
	if errors.Is(err, hiveserver.ErrNoAddress) {
		d.Add(plugins.Note, "", "hive", "no HiveServer2 is set, so jobs with transactional tables or views must name one", "set hive.jdbcUrl in weft-site.json")
		return nil
	}
	if err != nil {
		return err
	}
	version, err := session.Version(ctx)
	if err == nil {
		d.ok("hive", "HiveServer2 %s: Hive %s", session.Address(), version)
		d.services = append(d.services, hadoop.HiveServerLocation("", nil))
	}
	return errors.Join(err, session.Close())
}
