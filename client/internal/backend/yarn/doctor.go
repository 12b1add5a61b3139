package yarn

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Doctor implements backend.Cluster.
func (Cluster) Doctor(ctx context.Context, c *backend.Checks, o backend.DoctorOptions) {
	d := &doctor{Doctor: backend.NewDoctor(c)}
	d.DescribeMachine(o.Version)
	d.checkSite(ctx, o.Container, o.Wait)
}

// doctor collects what `weft doctor` finds, on the machine of the command or on a node.
type doctor struct {
	*backend.Doctor
	cluster *hadoop.Cluster
}

// checkSite checks everything from the machine of the command, and then perhaps from a node.
func (d *doctor) checkSite(ctx context.Context, container bool, wait time.Duration) {
	d.DescribeSite()
	if !d.openCluster(ctx) {
		return
	}
	defer d.closeCluster()
	var folder string
	canSubmit := d.checkHDFS(ctx) && d.Check(ctx, "staging", stagingRemedy, func(ctx context.Context) error {
		staging, err := d.cluster.Staging(d.cluster.User, d.Setting.YARN.Staging)
		if err != nil {
			return err
		}
		folder = staging + "/" + job.NewRunID("doctor", time.Now())
		return checkStaging(ctx, d.Checks, d.cluster, staging)
	})
	if canSubmit {
		defer d.RemoveFolder(ctx, d.cluster.Files, folder)
		canSubmit = d.CheckFiles(ctx, d.cluster.Files, folder)
	}
	canSubmit = d.checkQueue(ctx) && canSubmit
	d.CheckHive(ctx)
	switch {
	case container && canSubmit:
		d.checkNode(ctx, folder, wait)
	case container:
		d.Add(plugins.Note, "", nodeSubject, "no container was started, because HDFS or YARN has a problem", "")
	}
}

// openCluster reads Hadoop's files and finds the user.
func (d *doctor) openCluster(ctx context.Context) bool {
	var conf *hadoopconf.Conf
	found := d.Check(ctx, "hadoop", "set HADOOP_CONF_DIR to the folder of core-site.xml, hdfs-site.xml and yarn-site.xml", func(context.Context) (err error) {
		if conf, err = hadoopconf.FromEnvironment(d.Getenv); err != nil {
			return errcode.New(errcode.NoHadoopConf, "", err)
		}
		d.OK("hadoop", "%s", listFiles(conf.Files()))
		return nil
	})
	return found && d.Check(ctx, "login", "run kinit, or give --principal and --keytab", func(ctx context.Context) (err error) {
		if d.cluster, err = openCluster(d.Session, backend.DoctorTimeout); err != nil {
			return err
		}
		who, err := d.Login.For(conf)
		if err == nil && who != nil && who.Kerberos() != nil {
			err = who.Kerberos().LogIn(ctx) // else each later check would send a wrong key, which may lock the account
		}
		if err != nil {
			return errors.Join(err, d.cluster.Close())
		}
		d.OK("login", "user %s, %s", d.cluster.User, credentialsOf(who))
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
	return d.Check(ctx, "hdfs", "hdfs dfs -ls / must work on this machine; check fs.defaultFS and the addresses in hdfs-site.xml", func(ctx context.Context) error {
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
		d.OK("hdfs", "%s", text)
		return nil
	})
}

const stagingRemedy = "name another folder with -D yarn.staging=..."

const yarnRemedy = "yarn application -list must work on this machine; check the addresses of the ResourceManagers in yarn-site.xml"

func (d *doctor) checkYARN(ctx context.Context) bool {
	return d.Check(ctx, "yarn", yarnRemedy, func(ctx context.Context) error {
		client, err := d.cluster.RM()
		if err != nil {
			return err
		}
		metrics, err := client.Metrics(ctx)
		if err == nil {
			version, err := d.cluster.YARNVersion(ctx)
			d.OK("yarn", "%s has %s: %s", client.Address(), phrase.Plural(int(metrics.Active), "active node"), versionText("Hadoop", version, err))
		}
		return errors.Join(err, client.Close())
	})
}

func (d *doctor) checkQueue(ctx context.Context) bool {
	return d.checkYARN(ctx) && d.Check(ctx, "yarn", "name another queue with -D yarn.queue=...", func(ctx context.Context) error {
		return checkRoom(ctx, d.Checks, d.cluster, d.Setting.YARN, plan.SizeOf(d.Setting, d.Setting.Channel))
	})
}
