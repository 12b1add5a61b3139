package backend

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// DoctorOptions say how a site is checked.
type DoctorOptions struct {
	// Version names this program.
	Version string
	// Container also checks from a node. Wait limits the wait for that.
	Container bool
	Wait      time.Duration
	// Try executes a small job with the site's settings, but with this staging folder and this limit for the start of a process.
	Try func(ctx context.Context, staging string, wait time.Duration) (*job.Result, error)
}

// TrialRun is the id of the run of DoctorOptions.Try.
const TrialRun = "doctor"

// Doctor has the checks of `weft doctor` that all clusters share.
type Doctor struct {
	*Checks
	Setting job.Setting
	// Services are those of Hive that have answered. A container needs their tokens.
	Services []hadoop.Location
}

// NewDoctor returns a Doctor that adds to c.
func NewDoctor(c *Checks) *Doctor { return &Doctor{Checks: c, Setting: c.Site.Setting()} }

// DoctorTimeout limits the retries of one call. It covers the change to another NameNode or ResourceManager.
const DoctorTimeout = 8 * time.Second

// DescribeSite names the files of the site.
func (d *Doctor) DescribeSite() {
	d.OK("site", "%s", cmp.Or(strings.Join(d.Site.Files(), ", "), "no weft-site.json: the defaults apply"))
}

func isOnStore(uri string) bool {
	scheme, _, _ := strings.Cut(uri, ":")
	return !slices.Contains([]string{"hdfs", "viewfs", "file"}, scheme)
}

// Check runs one check, and reports whether it has passed. remedy is for an error without a hint of its own.
func (d *Doctor) Check(ctx context.Context, subject, remedy string, check func(context.Context) error) bool {
	before := len(d.Results)
	d.WithDeadline(ctx, subject, d.Setting.Timeout.Call, check)
	passed := true
	for i := before; i < len(d.Results); i++ {
		if l := &d.Results[i]; l.Severity == plugins.Fail {
			l.Hint, passed = cmp.Or(l.Hint, remedy), false
		}
	}
	return passed
}

// OK adds a check that has passed.
func (d *Doctor) OK(subject, format string, args ...any) {
	d.Add(plugins.OK, "", subject, fmt.Sprintf(format, args...), "")
}

// DescribeMachine names this program and its machine.
func (d *Doctor) DescribeMachine(version string) {
	host, _ := os.Hostname()                               // it only informs
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease") // other systems lack it
	d.OK("weft", "%s (%s) on %s: %s", version, runtime.Version(), host, strings.TrimSpace(runtime.GOOS+"/"+runtime.GOARCH+" "+string(kernel)))
}

// CheckFiles writes and reads a file in a folder, which needs the DataNodes. The time of that file is the
// clock of the NameNode or the store.
func (d *Doctor) CheckFiles(ctx context.Context, opener *fsys.Opener, folder string) bool {
	remedy, server := "hdfs dfs -put must work on this machine; hdfs dfsadmin -report shows the DataNodes. If their addresses cannot be reached from here, set dfs.client.use.datanode.hostname", "NameNode"
	if isOnStore(folder) {
		remedy, server = "the login needs the privileges to list, read, write and delete in the staging folder", "store"
	}
	return d.Check(ctx, "files", remedy, func(ctx context.Context) error {
		files, dir, err := opener.Open(ctx, folder)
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
		if err := (checkpoint.Folder{FS: files, Dir: dir}).CheckStore(ctx); err != nil {
			return err
		}
		d.OK("files", "a test file was written and read")
		d.Results = append(d.Results, clockResult(server, written.Sub(info.ModTime)))
		return nil
	})
}

// clockResult grades how far this machine's clock is ahead of a server's.
func clockResult(server string, ahead time.Duration) CheckResult {
	const tolerated = time.Minute
	w := job.Warning{Subject: "clock", Message: fmt.Sprintf("it differs from the %s's by %v", server, ahead.Abs().Round(time.Second))}
	if ahead.Abs() <= tolerated {
		return Grade(plugins.OK, w)
	}
	w.Message += "; Kerberos refuses logins from 5 minutes on"
	w.Hint = "synchronize both machines by NTP; chronyc tracking shows the state"
	return Grade(plugins.Warn, w)
}

// RemoveFolder removes the folder of CheckFiles.
func (d *Doctor) RemoveFolder(ctx context.Context, opener *fsys.Opener, folder string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), DoctorTimeout)
	defer cancel()
	files, dir, err := opener.Open(ctx, folder)
	if err == nil {
		err = files.RemoveAll(ctx, dir)
	}
	if err != nil {
		hint := "hdfs dfs -rm -r " + job.ShellWord(folder)
		if isOnStore(folder) {
			hint = "delete " + folder
		}
		d.Add(plugins.Warn, "", "staging", "the test folder was not removed: "+err.Error(), hint)
	}
}

// CheckHive checks the metastore and HiveServer2, if the site has them.
func (d *Doctor) CheckHive(ctx context.Context) {
	d.Check(ctx, "hive", "check hive.metastore.uris in hive-site.xml; HIVE_CONF_DIR names its folder", d.checkMetastore)
	d.Check(ctx, "hive", "beeline -u URL must work on this machine with the same address", d.checkHiveServer)
}

func (d *Doctor) checkMetastore(ctx context.Context) error {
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
		d.OK("hive", "metastore %s: Hive %s", uris, version)
		d.Services = append(d.Services, hadoop.Location{URI: "thrift://"})
	}
	return errors.Join(err, client.Close())
}

func (d *Doctor) checkHiveServer(ctx context.Context) error {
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
		d.OK("hive", "HiveServer2 %s: Hive %s", session.Address(), version)
		d.Services = append(d.Services, hadoop.HiveServerLocation("", nil))
	}
	return errors.Join(err, session.Close())
}
