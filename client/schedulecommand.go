package client

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/ui/schedule"
)

// scheduledVariables are copied into a schedule. They name places, and no secrets.
var scheduledVariables = []string{"WEFT_CONF_DIR", "HADOOP_CONF_DIR", "HADOOP_HOME", "HADOOP_USER_NAME", "HADOOP_PROXY_USER", "YARN_CONF_DIR",
	"HIVE_CONF_DIR", "HIVE_HOME", "HBASE_CONF_DIR", "HBASE_HOME", "KRB5_CONFIG", "KUBECONFIG", "TNS_ADMIN", "TZ", "SSL_CERT_FILE", "SSL_CERT_DIR",
	"AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE",
	"AWS_CA_BUNDLE", "AWS_EC2_METADATA_DISABLED", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy"}

// scheduledEnviron returns the environment of a scheduled run, and says what it lacks.
func (c *Client) scheduledEnviron() (environ, notes []string) {
	environ, names := []string{"HOME=" + c.config.Home()}, slices.Clone(scheduledVariables)
	for _, s := range jobfile.SiteSettings() {
		if origin := c.config.Site.Origin(s.Key); strings.HasPrefix(origin, "WEFT_") {
			names = append(names, origin)
		}
	}
	for _, name := range names {
		if value, _ := c.config.Getenv(name); siteconf.HasPassword(value) {
			notes = append(notes, name+" has a password, so the schedule lacks it")
		} else if value != "" {
			environ = append(environ, name+"="+value)
		}
	}
	for _, login := range [][2]string{
		{"AWS_SECRET_ACCESS_KEY", "~/.aws/credentials"},
		{"KRB5CCNAME", "a keytab"},
		{"HADOOP_CREDSTORE_PASSWORD", "a password file for the credential store"},
	} {
		if value, _ := c.config.Getenv(login[0]); value != "" {
			notes = append(notes, "the schedule lacks "+login[0]+": if the job needs it, use "+login[1])
		}
	}
	return environ, notes
}

// planEntry completes the schedule and its entry for a scheduler of this machine.
func (c *Client) planEntry(s *Schedule, e *schedule.Entry, file string, o ScheduleOptions) (err error) {
	if !filepath.IsAbs(c.config.Program) {
		return usageError("schedule "+file, "", "Options.Program must be the absolute path of weft")
	}
	if e.Dir, err = os.Getwd(); err != nil {
		return err
	}
	e.Environ, s.Notes = c.scheduledEnviron()
	needs, err := c.needsOf(file, o)
	if err != nil {
		return err
	}
	if err := c.checkDaysInJobZone(s, file, o, needs.spec, e.Times, schedule.MachineZone()); err != nil {
		return err
	}
	scheduled := *c
	scheduled.config.Environ = e.Environ
	op := scheduled.begin("")
	inFiles := op.clientPasswordsOf(needs.spec)
	op.end(new(error))
	missing := slices.DeleteFunc(needs.variables, func(name string) bool {
		return name == "PWD" || inFiles[name] != "" || slices.ContainsFunc(e.Environ, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })
	})
	if len(missing) > 0 {
		return usageError("schedule "+file, "put a secret into a file that only you can read, and write file:/path in place of ${env:"+missing[0]+"}; write other values into the job",
			"the job needs %s from the environment, which %s does not have", strings.Join(missing, ", "), s.Scheduler)
	}
	for _, name := range needs.files {
		if _, err := diag.ReadAtMost(name, diag.MaxFileBytes); err != nil {
			return usageError("schedule "+file, "", "read the secret %s: %s", name, diag.Cause(err))
		}
	}
	e.Log, e.Command = c.scheduleLog(e.Name), c.scheduledCommand(file, o)
	if s.Scheduler == Systemd { // it makes up a missed start, perhaps on a later day
		e.Command = append(e.Command, "--planned-time", e.Times.String())
	}
	if strings.ContainsFunc(e.Dir+strings.Join(slices.Concat(e.Environ, e.Command), ""), unicode.IsControl) {
		return usageError("schedule "+file, "", "a path or a value has a line break or another control character")
	}
	if s.Scheduler == Systemd {
		s.Notes = append(s.Notes, "call loginctl enable-linger once, or the timer stops when you log out")
	}
	if s.Text, err = c.scheduler(s.Scheduler).Text(*e); err != nil {
		return usageError("schedule "+file, "", "%w", err)
	}
	return nil
}

func (c *Client) scheduledCommand(file string, o ScheduleOptions) []string {
	command := []string{c.config.Program, "run", file, "--scheduled"}
	if o.Submit {
		command[1] = "submit"
	} else if c.stateDir != defaultStateDir(&c.config) {
		command = append(command, "--state-dir", c.stateDir)
	}
	who, site := c.config.Credentials, c.config.Site.Kerberos
	if who.Principal != site.Principal || who.Keytab != site.Keytab {
		command = append(command, "--principal", who.Principal, "--keytab", who.Keytab)
	}
	if who.ProxyUser != "" {
		command = append(command, "--proxy-user", who.ProxyUser)
	}
	return append(command, c.scheduledFlags(o)...)
}

// scheduledFlags returns the flags that say how the job is read.
func (c *Client) scheduledFlags(o ScheduleOptions) (flags []string) {
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		flags = append(flags, "-p", name+"="+o.Params[name])
	}
	for _, define := range c.defines {
		flags = append(flags, "-D", define)
	}
	if o.Dialect != "" {
		flags = append(flags, "--dialect", string(o.Dialect))
	}
	if o.Strict {
		flags = append(flags, "--strict")
	}
	return flags
}

// jobNeeds are the environment variables and the files of secrets that a job and its reports read.
type jobNeeds struct {
	variables, files []string
	hasClearSecret   bool
	spec             *job.Spec
}

// needsOf loads a job, and reads no secret. It refuses a variable that is a part of one.
func (c *Client) needsOf(file string, o ScheduleOptions) (n jobNeeds, err error) {
	if _, err := c.Load(file, o.loadOptions(time.Time{})); err != nil {
		return n, errors.Unwrap(err)
	}
	site := c.config.Site
	spec, found := jobfile.Load(file, jobfile.Options{Params: o.Params, Dialect: o.Dialect, Registry: c.registry, Site: site,
		Getenv: func(name string) (string, bool) {
			n.variables = append(n.variables, name)
			return c.config.Getenv(name)
		}})
	if spec == nil {
		return n, usageError("schedule "+file, "", "a schedule needs a file that can be read again")
	}
	n.spec = spec
	n.hasClearSecret = slices.ContainsFunc(found, func(d Diagnostic) bool { return d.Code == diag.CodePlainSecret })
	const unread = "\x00"
	recorder := job.Environment{
		Stat:       os.Stat,
		Credential: func(string) (string, error) { return unread, nil },
		Getenv: func(name string) (string, bool) {
			n.variables = append(n.variables, name)
			return unread, true
		},
		ReadFile: func(name string) ([]byte, error) {
			n.files = append(n.files, name)
			return []byte(unread), nil
		},
	}
	_, secrets, _ := spec.Resolve(recorder)
	reports := job.Monitoring{Metrics: site.Metrics, Lineage: site.Lineage, Notices: job.ReceiversOf(site.Notices, spec.Notices)}
	reports.Resolve(recorder)
	for name, value := range o.Params {
		_, isShown := spec.Variables[name]
		isPart := value != "" && slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(secret, value) })
		if isPart && !isShown || secrettext.IsURLWithPassword(value) {
			return n, usageError("schedule "+file, "put it into a file that only you can read, and write file:/path in the job",
				"the variable %s has a secret, which every user could see in the list of processes", name)
		}
	}
	slices.Sort(n.variables)
	slices.Sort(n.files)
	n.variables, n.files = slices.Compact(n.variables), slices.Compact(n.files)
	return n, nil
}

// planCronJob completes a schedule for Kubernetes. The job and the site's settings go into a ConfigMap.
func (c *Client) planCronJob(s *Schedule, times schedule.Times, file string, o ScheduleOptions) error {
	needs, err := c.needsOf(file, o)
	site := *c.config.Site
	switch {
	case err != nil:
		return err
	case site.Kubernetes.Image == "" || site.Kubernetes.Staging == "":
		return usageError("schedule "+file, "set them in a site file, or with -D", "a CronJob needs kubernetes.image and kubernetes.staging")
	case needs.hasClearSecret:
		return usageError("schedule "+file, "use ${env:NAME} or file:/path", "the job has a secret in clear text, which a ConfigMap must not hold")
	case slices.ContainsFunc(needs.files, func(name string) bool { return !filepath.IsAbs(name) }):
		return usageError("schedule "+file, "", "the files of secrets need absolute paths, at which the pod gets them")
	}
	for _, name := range []string{site.Kerberos.Keytab, site.Kubernetes.MasterTemplate, site.Kubernetes.WorkerTemplate} {
		if name != "" && !slices.Contains(needs.files, name) {
			needs.files = append(needs.files, name)
		}
	}
	site.Cluster, site.Kubernetes.Context, site.Metrics.TextfileDir = siteconf.ClusterKubernetes, "", ""
	settings, err := json.MarshalIndent(&site, "", "  ")
	if err != nil {
		return err
	}
	text, err := diag.ReadAtMost(file, diag.MaxFileBytes)
	if err != nil {
		return err
	}
	name := filepath.Base(file) // it is the default name of the job
	if !job.IsObjectName(strings.ReplaceAll(strings.ToLower(name), "_", "a")) {
		return usageError("schedule "+file, "rename the file", "a ConfigMap takes only file names of a-z, A-Z, 0-9, _, - and .")
	}
	s.Notes = []string{"the time zone is that of the cluster, usually UTC",
		"the pod needs the service account weft-submit, and a login for " + site.Kubernetes.Staging + "; the keys of the Secret " + s.Name + " become its variables"}
	if err := c.checkDaysInJobZone(s, file, o, needs.spec, times, time.UTC); err != nil {
		return err
	}
	s.Text, err = schedule.CronJob{Name: s.Name, Times: times, Site: site.Kubernetes,
		Args:            append([]string{"submit", filepath.Join(siteconf.DefaultConfDir, name)}, c.scheduledFlags(o)...),
		Files:           map[string]string{"weft-site.json": string(settings) + "\n", name: string(diag.PlainText(text))},
		SecretVariables: needs.variables, SecretFiles: needs.files}.Text()
	return err
}
