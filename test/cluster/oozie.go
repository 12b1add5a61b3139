package cluster

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

//go:embed oozie.xml
var ooziePom string

//go:embed hcat.xml
var hcatPom string

//go:embed OozieServer.java
var oozieServer string

//go:embed JHSCredentials.java
var jhsCredentials string

// oozieLimit is how long Oozie may take to start: 10 s on an idle machine.
const oozieLimit = 8 * time.Minute

// shareLib is the folder in HDFS with the classes of Oozie's launcher.
const shareLib = "/oozie/share/lib"

// Oozie is an Oozie server on loopback. It logs in to Hadoop with Kerberos and gives its actions only tokens. Its REST
// interface has no authentication.
type Oozie struct {
	url string
	box *sandbox
}

// StartOozie starts an Oozie server for a Hadoop without HA. The first call on a machine fetches 180 MB of jars. The caller must
// Close.
func StartOozie(ctx context.Context, h *SecureHadoop) (*Oozie, error) {
	box, err := newSandbox("oozie")
	if err != nil {
		return nil, fmt.Errorf("start oozie: %w", err)
	}
	o := &Oozie{box: box}
	if err := o.bringUp(ctx, h); err != nil {
		return nil, fmt.Errorf("start oozie: %w", errors.Join(err, o.Close()))
	}
	return o, nil
}

// prepareOozie returns a folder with "jars" and "classes".
func prepareOozie(ctx context.Context, cache string, j jvm) (string, error) {
	return cachedFolder(ctx, cache, "oozie-"+shortHash(ooziePom+jhsCredentials+j.build), 3*fetchLimit, func(ctx context.Context, dir string) error {
		if err := mavenJars(ctx, cache, j, ooziePom, dir); err != nil {
			return err
		}
		jars, err := classPath(dir)
		if err != nil {
			return err
		}
		classes := filepath.Join(dir, "classes")
		if err := os.MkdirAll(filepath.Join(classes, "webapp"), 0o755); err != nil { // the server requires a folder for its pages
			return err
		}
		return j.compile(ctx, classes, jars, "JHSCredentials.java", jhsCredentials)
	})
}

func (o *Oozie) bringUp(ctx context.Context, h *SecureHadoop) error {
	j, err := java17(ctx, o.box.cache) // the launcher sets a security manager, which Java 24 has removed
	if err != nil {
		return err
	}
	dir, err := prepareOozie(ctx, o.box.cache, j)
	if err != nil {
		return err
	}
	hcat, err := cachedFolder(ctx, o.box.cache, "hcat-"+shortHash(hcatPom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, o.box.cache, j, hcatPom, dir)
	})
	if err != nil {
		return err
	}
	jars, err := classPath(dir)
	if err != nil {
		return err
	}
	main, err := j.cachedClass(ctx, o.box.cache, jars, "OozieServer", oozieServer)
	if err != nil {
		return err
	}
	launcher, err := os.ReadFile(filepath.Join(dir, "jars", "oozie-sharelib-oozie-5.2.1.jar"))
	if err != nil {
		return err
	}
	if err := h.WriteFile(ctx, shareLib+"/lib_20260101000000/oozie/launcher.jar", launcher); err != nil {
		return err
	}
	if err := o.configure(ctx, h, j, dir+"/jars/*"); err != nil {
		return err
	}
	argv := slices.Concat(j.serverArgv(o.box.dir, 512), h.kit.flags, []string{"--add-opens", "java.base/java.net=ALL-UNNAMED",
		"-Doozie.home.dir=" + o.box.dir, "-Doozie.config.dir=" + o.box.path("conf"), "-Doozie.log.dir=" + o.box.path("log"),
		"-Doozie.data.dir=" + o.box.path("data"), "-Doozie.log4j.file=log4j.properties", "-Dderby.system.durability=test",
		"-cp", dir + "/classes:" + dir + "/jars/*:" + o.box.path("conf") + ":" + hcat + "/jars/*:" + main, "OozieServer"})
	server := o.box.newProcess("oozie", argv, h.kit.env(o.box.dir, ""))
	if err := server.start(); err != nil {
		return err
	}
	return awaitJVM(ctx, oozieLimit, "oozie in "+o.box.dir, func(ctx context.Context) error {
		if err := server.alive(); err != nil {
			return err
		}
		if complaint := server.lastErrors(); strings.Contains(complaint, `in thread "main"`) { // the process does not exit
			return fmt.Errorf("%w: %s", errPermanent, complaint)
		}
		return getJSON(ctx, o.url+"/v1/admin/status", nil)
	})
}

// configure writes the files of Hadoop and of Oozie into one folder. Launchers run on j, with the class path jars.
func (o *Oozie) configure(ctx context.Context, h *SecureHadoop, j jvm, jars string) error {
	port, err := o.box.ports.take()
	if err != nil {
		return err
	}
	o.url = fmt.Sprintf("http://127.0.0.1:%d/oozie", port)
	keytab, err := h.KDC.Keytab(ctx, "oozie", "oozie/localhost")
	if err != nil {
		return err
	}
	hadoop, conf := h.lay.confDirs()["client"], o.box.path("conf")
	hadoop.yarn = hadoop.yarn.with(props{"yarn.application.classpath": jars + "," + conf, "mapreduce.application.classpath": jars,
		"oozie.launcher.env": "JAVA_HOME=" + j.home, "oozie.launcher.javaopts": "-Xmx256m " + strings.Join(append(quickStartFlags(), h.kit.flags...), " ")})
	if h.KMS != nil { // Oozie passes the site files on to its actions, but not ssl-client.xml
		hadoop.core["ssl.client.truststore.location"] = h.KMS.Truststore
	}
	if err := errors.Join(o.box.mkdirs("log", "tmp", "data", "conf/action-conf"), hadoop.write(conf)); err != nil {
		return err
	}
	const access = "oozie.service.HadoopAccessorService."
	hive := props{"hive.metastore.uri.selection": "SEQUENTIAL"} // the random choice of Hive 3 fails on Java 17
	return writeSites(conf, map[string]props{"hive-site.xml": hive, "oozie-site.xml": {
		"oozie.credentials.credentialclasses":                              "hcat=org.apache.oozie.action.hadoop.HCatCredentials",
		"oozie.service.CoordMaterializeTriggerService.scheduling.interval": "2",
		"oozie.http.hostname":                                              "127.0.0.1",
		"oozie.http.port":                                                  strconv.Itoa(port),
		"oozie.base.url":                                                   o.url,
		"oozie.service.JPAService.create.db.schema":                        "true",
		"oozie.service.WorkflowAppService.system.libpath":                  shareLib,
		// The callback of a launcher may come before YARN knows of its end.
		"oozie.service.ActionCheckerService.action.check.interval": "5",
		"oozie.service.ActionCheckerService.action.check.delay":    "5",
		access + "hadoop.configurations":                           "*=" + conf,
		access + "kerberos.enabled":                                "true",
		access + "kerberos.principal":                              "oozie/localhost@" + Realm,
		access + "keytab.file":                                     keytab,
	}})
}

// Workflow is the status of one run of a workflow.
type Workflow struct {
	ID, Status string
	Actions    []Action
}

// Action is one node of a workflow that has been reached.
type Action struct {
	Name, Status, ErrorMessage string
	// ExternalID is the application of the launcher, and ExternalChildIDs are those that the action has started.
	ExternalID, ExternalChildIDs string
	// Data is the captured output.
	Data string
}

// Run starts a workflow or a coordinator as "oozie job -run" does, and returns its id. The property user.name says for whom.
func (o *Oozie) Run(ctx context.Context, properties map[string]string) (string, error) {
	answer, err := o.send(ctx, http.MethodPost, "/v2/jobs?action=start", properties["user.name"], props(properties).xml())
	if err != nil {
		return "", err
	}
	var w Workflow
	err = json.Unmarshal(answer, &w)
	return w.ID, err
}

// Wait waits for the end of a workflow and returns what "oozie job -info" shows. It polls only once a second, because
// each request queries Oozie's database.
func (o *Oozie) Wait(ctx context.Context, id string, limit time.Duration) (Workflow, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for tick := time.Tick(time.Second); ; <-tick {
		var w Workflow
		if err := getJSON(ctx, o.url+"/v2/job/"+id+"?show=info", &w); err != nil || w.Status != "PREP" && w.Status != "RUNNING" {
			return w, err
		}
	}
}

// Kill is "oozie job -kill".
func (o *Oozie) Kill(ctx context.Context, id, user string) error {
	_, err := o.send(ctx, http.MethodPut, "/v2/job/"+id+"?action=kill", user, "")
	return err
}

// Rerun is "oozie job -rerun".
func (o *Oozie) Rerun(ctx context.Context, id string, properties map[string]string) error {
	_, err := o.send(ctx, http.MethodPut, "/v2/job/"+id+"?action=rerun", properties["user.name"], props(properties).xml())
	return err
}

// CoordinatorAction is one period of a coordinator.
type CoordinatorAction struct {
	ID, Status string
	// ExternalID is its newest workflow.
	ExternalID string
}

// CoordinatorAction is "oozie job -info COORDINATOR@NUMBER". The first action has the number 1.
func (o *Oozie) CoordinatorAction(ctx context.Context, coordinator string, number int) (a CoordinatorAction, err error) {
	err = getJSON(ctx, fmt.Sprintf("%s/v2/job/%s@%d?show=info", o.url, coordinator, number), &a)
	return a, err
}

// RerunAction is "oozie job -rerun COORDINATOR -action NUMBER".
func (o *Oozie) RerunAction(ctx context.Context, coordinator string, number int, user string) error {
	const path = "/v2/job/%s?action=coord-rerun&type=action&scope=%d&refresh=false&nocleanup=false"
	_, err := o.send(ctx, http.MethodPut, fmt.Sprintf(path, coordinator, number), user, "")
	return err
}

// KillAction is "oozie job -kill COORDINATOR -action NUMBER".
func (o *Oozie) KillAction(ctx context.Context, coordinator string, number int, user string) error {
	_, err := o.send(ctx, http.MethodPut, fmt.Sprintf("/v2/job/%s?action=kill&type=action&scope=%d", coordinator, number), user, "")
	return err
}

// Change is "oozie job -change COORDINATOR -value VALUE".
func (o *Oozie) Change(ctx context.Context, coordinator, value, user string) error {
	_, err := o.send(ctx, http.MethodPut, "/v2/job/"+coordinator+"?action=change&value="+url.QueryEscape(value), user, "")
	return err
}

// Errors returns the last errors in the log of the server.
func (o *Oozie) Errors() string { return o.box.lastErrors() }

func (o *Oozie) send(ctx context.Context, method, path, user, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, o.url+path+"&user.name="+url.QueryEscape(user), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/xml;charset=UTF-8")
	resp, err := loopback.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return nil, fmt.Errorf("oozie %s: %s: %s", path, resp.Status, resp.Header.Get("oozie-error-message"))
	}
	return io.ReadAll(resp.Body)
}

// Close ends the server and removes its files.
func (o *Oozie) Close() error {
	if err := o.box.close(); err != nil {
		return fmt.Errorf("close oozie: %w", err)
	}
	return nil
}
