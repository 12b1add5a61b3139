package schedules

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

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// scheduledVariables are copied into a schedule. They name places, and no secrets.
var scheduledVariables = []string{"WEFT_CONF_DIR", "HADOOP_CONF_DIR", "HADOOP_HOME", "HADOOP_USER_NAME", "HADOOP_PROXY_USER", "YARN_CONF_DIR",
	"HIVE_CONF_DIR", "HIVE_HOME", "HBASE_CONF_DIR", "HBASE_HOME", "KRB5_CONFIG", "KUBECONFIG", "TNS_ADMIN", "TZ", "SSL_CERT_FILE", "SSL_CERT_DIR",
	"AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE",
	"AWS_CA_BUNDLE", "AWS_EC2_METADATA_DISABLED", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy"}

// scheduledEnviron returns the environment of a scheduled run, and says what it lacks.
func scheduledEnviron(env *operation.Env) (environ, notes []string) {
	environ, names := []string{"HOME=" + env.Config.Home()}, slices.Concat(scheduledVariables, clientlogin.TLSVariables())
	for _, s := range jobfile.SiteSettings() {
		if origin := env.Config.Site.Origin(s.Key); strings.HasPrefix(origin, "WEFT_") {
			names = append(names, origin)
		}
	}
	for _, name := range names {
		if value, _ := env.Config.Getenv(name); siteconf.HasPassword(value) {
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
		if value, _ := env.Config.Getenv(login[0]); value != "" {
			notes = append(notes, "the schedule lacks "+login[0]+": if the job needs it, use "+login[1])
		}
	}
	return environ, notes
}

// planEntry completes the schedule and its entry for a scheduler of this machine.
func planEntry(env *operation.Env, s *Schedule, e *schedule.Entry, file string, o Options) (err error) {
	if !filepath.IsAbs(env.Config.Program) {
		return apierror.Usage("schedule "+file, "", "Options.Program must be the absolute path of weft")
	}
	if e.Dir, err = os.Getwd(); err != nil {
		return err
	}
	e.Environ, s.Notes = scheduledEnviron(env)
	needs, err := needsOf(env, file, o)
	if err != nil {
		return err
	}
	if err := checkDaysInJobZone(env, s, file, o, needs.spec, e.Times, schedule.MachineZone()); err != nil {
		return err
	}
	scheduled := *env
	scheduled.Config.Environ = e.Environ
	op := scheduled.Begin("")
	inFiles := connect.ClientPasswordsOf(op, needs.spec)
	op.End(new(error))
	missing := slices.DeleteFunc(needs.variables, func(name string) bool {
		return name == "PWD" || inFiles[name] != "" || slices.ContainsFunc(e.Environ, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })
	})
	if len(missing) > 0 {
		return apierror.Usage("schedule "+file, "put a secret into a file that only you can read, and write file:/path in place of ${env:"+missing[0]+"}; write other values into the job",
			"the job needs %s from the environment, which %s does not have", strings.Join(missing, ", "), s.Scheduler)
	}
	for _, name := range needs.files {
		if _, err := diag.ReadAtMost(name, diag.MaxFileBytes); err != nil {
			return apierror.Usage("schedule "+file, "", "read the secret %s: %s", name, diag.Cause(err))
		}
	}
	e.Log, e.Command = scheduleLog(env, e.Name), scheduledCommand(env, file, o)
	if s.Scheduler == Systemd { // it makes up a missed start, perhaps on a later day
		e.Command = append(e.Command, "--planned-time", e.Times.String())
	}
	if strings.ContainsFunc(e.Dir+strings.Join(slices.Concat(e.Environ, e.Command), ""), unicode.IsControl) {
		return apierror.Usage("schedule "+file, "", "a path or a value has a line break or another control character")
	}
	if s.Scheduler == Systemd {
		s.Notes = append(s.Notes, "call loginctl enable-linger once, or the timer stops when you log out")
	}
	if s.Text, err = SchedulerOf(env, s.Scheduler).Text(*e); err != nil {
		return apierror.Usage("schedule "+file, "", "%w", err)
	}
	return nil
}

func scheduledCommand(env *operation.Env, file string, o Options) []string {
	command := []string{env.Config.Program, "run", file, "--scheduled"}
	if o.Submit {
		command[1] = "submit"
	} else if env.StateDir != operation.DefaultStateDir(&env.Config) {
		command = append(command, "--state-dir", env.StateDir)
	}
	who, site := env.Config.Credentials, env.Config.Site.Kerberos
	if who.Principal != site.Principal || who.Keytab != site.Keytab {
		command = append(command, "--principal", who.Principal, "--keytab", who.Keytab)
	}
	if who.ProxyUser != "" {
		command = append(command, "--proxy-user", who.ProxyUser)
	}
	return append(command, scheduledFlags(env, o)...)
}

// scheduledFlags returns the flags that say how the job is read.
func scheduledFlags(env *operation.Env, o Options) (flags []string) {
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		flags = append(flags, "-p", name+"="+o.Params[name])
	}
	for _, define := range env.Defines {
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
func needsOf(env *operation.Env, file string, o Options) (n jobNeeds, err error) {
	if _, err := jobload.LoadScheduled(env, file, o.loadOptions(time.Time{})); err != nil {
		return n, errors.Unwrap(err)
	}
	site := env.Config.Site
	spec, found := jobfile.Load(file, jobfile.Options{Params: o.Params, Dialect: o.Dialect, Registry: env.Registry, Site: site,
		Getenv: func(name string) (string, bool) {
			n.variables = append(n.variables, name)
			return env.Config.Getenv(name)
		}})
	if spec == nil {
		return n, apierror.Usage("schedule "+file, "", "a schedule needs a file that can be read again")
	}
	n.spec = spec
	n.hasClearSecret = slices.ContainsFunc(found, func(d diag.Diagnostic) bool { return d.Code == diag.CodePlainSecret })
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
			return n, apierror.Usage("schedule "+file, "put it into a file that only you can read, and write file:/path in the job",
				"the variable %s has a secret, which every user could see in the list of processes", name)
		}
	}
	slices.Sort(n.variables)
	slices.Sort(n.files)
	n.variables, n.files = slices.Compact(n.variables), slices.Compact(n.files)
	return n, nil
}

// planCronJob completes a schedule for Kubernetes. The job and the site's settings go into a ConfigMap.
func planCronJob(env *operation.Env, s *Schedule, times schedule.Times, file string, o Options) error {
	needs, err := needsOf(env, file, o)
	site := *env.Config.Site
	switch {
	case err != nil:
		return err
	case site.Kubernetes.Image == "" || site.Kubernetes.Staging == "":
		return apierror.Usage("schedule "+file, "set them in a site file, or with -D", "a CronJob needs kubernetes.image and kubernetes.staging")
	case needs.hasClearSecret:
		return apierror.Usage("schedule "+file, "use ${env:NAME} or file:/path", "the job has a secret in clear text, which a ConfigMap must not hold")
	case slices.ContainsFunc(needs.files, func(name string) bool { return !filepath.IsAbs(name) }):
		return apierror.Usage("schedule "+file, "", "the files of secrets need absolute paths, at which the pod gets them")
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
		return apierror.Usage("schedule "+file, "rename the file", "a ConfigMap takes only file names of a-z, A-Z, 0-9, _, - and .")
	}
	s.Notes = []string{"the time zone is that of the cluster, usually UTC",
		"the pod needs the service account weft-submit, and a login for " + site.Kubernetes.Staging + "; the keys of the Secret " + s.Name + " become its variables"}
	if err := checkDaysInJobZone(env, s, file, o, needs.spec, times, time.UTC); err != nil {
		return err
	}
	s.Text, err = schedule.CronJob{Name: s.Name, Times: times, Site: site.Kubernetes,
		Args:            append([]string{"submit", filepath.Join(siteconf.DefaultConfDir, name)}, scheduledFlags(env, o)...),
		Files:           map[string]string{"weft-site.json": string(settings) + "\n", name: string(diag.PlainText(text))},
		SecretVariables: needs.variables, SecretFiles: needs.files}.Text()
	return err
}
