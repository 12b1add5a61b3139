package draft

import (
	"fmt"
	"html"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Commands are the ways to run a job file without the editor. They have no secrets.
type Commands struct {
	// Run and Submit are command lines for a POSIX shell.
	Run, Submit string
	// Airflow is a task in Python, and Oozie an action of a workflow.
	Airflow, Oozie string
}

// Commands returns the ways to run a text once it is saved at a path. The value of a secret variable becomes "...".
func (d *Draft) Commands(path string, t *jobtext.Text) Commands {
	words, base := job.ShellWord(path), filepath.Base(path)
	id := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, strings.TrimSuffix(base, filepath.Ext(base)))
	var params []string
	var arguments string
	for _, v := range d.Variables(t) {
		if !v.IsSet {
			continue
		}
		if v.IsSecret {
			v.Value = "..."
		}
		words += " -p " + job.ShellWord(paramArgument(v))
		name, value, _ := strings.Cut(paramArgument(v), "=") // the operator joins them again
		params = append(params, airflowText(name)+": "+airflowText(value))
		arguments += "\n    <argument>-p</argument>\n    <argument>" + oozieText(paramArgument(v)) + "</argument>"
	}
	task := fmt.Sprintf("from weft_provider.operators.weft import WeftOperator\n\nWeftOperator(\n    task_id=%q,\n    job=%s,\n", id, airflowText(path))
	if len(params) > 0 {
		task += "    job_params={" + strings.Join(params, ", ") + "},\n"
	}
	submit := "weft submit " + words
	if d.env.Cluster() == operation.Kubernetes { // weft ui may have got it as a flag
		submit += " --cluster kubernetes"
	}
	file := html.EscapeString(strings.ReplaceAll(url.PathEscape(base), "$", "%24"))
	return Commands{"weft run " + words, submit, task + ")", fmt.Sprintf(oozieAction, "weft_"+id[:min(len(id), 40)], oozieText("./"+base), arguments, file)}
}

// paramArgument returns the argument of -p that gives a variable its value. If there is none, the value becomes "...".
func paramArgument(v Variable) string {
	for _, argument := range []string{v.Name + "=" + v.Value, "-D" + v.Name + `="` + v.Value + `"`, "-D" + v.Name + "=" + job.ShellWord(v.Value)} {
		if params, _ := jobfile.ParseParams([]string{argument}); params[v.Name] == v.Value {
			return argument
		}
	}
	return v.Name + "=..."
}

// airflowText returns a string of Python that Jinja leaves as it is.
func airflowText(text string) string {
	return strconv.Quote(strings.NewReplacer("{{", "{{ '{{' }}", "{%", "{{ '{%' }}", "{#", "{{ '{#' }}").Replace(text))
}

// oozieText returns XML that Oozie's expression language leaves as it is.
func oozieText(text string) string {
	return html.EscapeString(strings.ReplaceAll(text, "${", "${'$'}{"))
}

// oozieAction is the action of conf/oozie/submit.xml. It takes its name, the job file, further arguments, and the job
// file as part of a URI.
const oozieAction = `<action name="%[1]s">
  <shell xmlns="uri:oozie:shell-action:1.0">
    <resource-manager>${resourceManager}</resource-manager>
    <name-node>${nameNode}</name-node>
    <configuration>
      <property><name>oozie.action.shell.setup.hadoop.conf.dir</name><value>true</value></property>
      <property><name>mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
      <property><name>oozie.launcher.mapreduce.job.hdfs-servers</name><value>${fileSystems}</value></property>
    </configuration>
    <exec>weft</exec>
    <argument>submit</argument>
    <argument>%[2]s</argument>%[3]s
    <argument>--run-id=${name}-%[1]s-${day}</argument>
    <argument>--again=${wf:id()}.${wf:run()}</argument>
    <argument>--logical-date=${day}</argument>
    <argument>--accept-changed</argument>
    <file>${folder}/weft#weft</file>
    <file>${folder}/%[4]s#%[4]s</file>
  </shell>
  <ok to="end"/>
  <error to="failed"/>
</action>`
