package launcher

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/javaoptions"
)

const (
	queueSetting     = "yarn.application.queue"
	hadoopSetting    = "env.hadoop.conf.dir"
	krb5Setting      = "security.kerberos.krb5-conf.path"
	keytabSetting    = "security.kerberos.login.keytab"
	principalSetting = "security.kerberos.login.principal"
)

// variableOfSetting has the settings of Flink that weft has too.
var variableOfSetting = map[string]string{
	queueSetting:                "WEFT_YARN_QUEUE",
	"yarn.application.priority": "WEFT_YARN_PRIORITY",
	hadoopSetting:               "HADOOP_CONF_DIR",
	krb5Setting:                 "KRB5_CONFIG",
	keytabSetting:               "WEFT_KERBEROS_KEYTAB",
	principalSetting:            "WEFT_KERBEROS_PRINCIPAL",
	"kubernetes.namespace":      "WEFT_KUBERNETES_NAMESPACE",
	"kubernetes.context":        "WEFT_KUBERNETES_CONTEXT",
	"kubernetes.config.file":    "KUBECONFIG",
}

// settings merges Flink's settings from flink-conf.yaml, from -confProp and from the options. The later ones count.
func (o FlinkX) settings(flinkHome string) (map[string]string, error) {
	folder := cmp.Or(o["flinkconf"], o["flinkConfDir"])
	if folder == "" && flinkHome != "" {
		folder = filepath.Join(flinkHome, "conf")
	}
	settings, err := readFlinkConf(folder)
	if err != nil {
		return nil, err
	}
	given, err := parseObject("-confProp", o["confProp"])
	maps.Copy(settings, given)
	settings[hadoopSetting] = cmp.Or(settings[hadoopSetting], settings["fs.hdfs.hadoopconf"])
	for _, option := range slices.Sorted(maps.Keys(settingOfOption)) {
		if o[option] != "" {
			settings[settingOfOption[option]] = o[option]
		}
	}
	return settings, err
}

// readFlinkConf reads lines of "key: value", as Flink does. The folder is gone once a site has removed Flink.
func readFlinkConf(folder string) (map[string]string, error) {
	settings := map[string]string{}
	if folder == "" {
		return settings, nil
	}
	text, err := diag.ReadAtMost(filepath.Join(folder, "flink-conf.yaml"), diag.MaxFileBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, refuse("flink-conf.yaml", "let this user read it, because it may have the login and the time zone", "%w", err)
	}
	for line := range strings.Lines(string(diag.PlainText(text))) {
		line, _, _ = strings.Cut(line, "#")
		if key, value, ok := strings.Cut(line, ": "); ok {
			settings[strings.TrimSpace(key)] = strings.TrimSpace(value)
		}
	}
	return settings, nil
}

// parseObject reads an object of JSON, which may be URL-encoded. A number keeps its digits.
func parseObject(option, text string) (map[string]string, error) {
	if decoded, err := url.QueryUnescape(text); err == nil && strings.HasPrefix(text, "%") {
		text = decoded
	}
	var object map[string]json.RawMessage
	if json.Unmarshal([]byte(cmp.Or(strings.TrimSpace(text), "{}")), &object) != nil {
		return nil, refuse(option, `put it in single quotes, as in '{"key": "value"}'`, "the value is no object of JSON")
	}
	values := map[string]string{}
	for key, raw := range object {
		value := string(raw)
		_ = json.Unmarshal(raw, &value) // all but a string stays as it is written
		values[key] = value
	}
	return values, nil
}

// useSettings ignores those that concern only Flink, such as its memory and its checkpoints.
func (c *Call) useSettings(settings map[string]string) error {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		switch value := settings[key]; {
		case value == "":
		case variableOfSetting[key] != "":
			c.Environ[variableOfSetting[key]] = value
		case key == "table.local-time-zone" && value != "default":
			c.Environ[zoneVariable] = zoneOf(value)
		case key == "execution.savepoint.path":
			return refuseSavepoint(key)
		case strings.HasSuffix(key, ".dirty-data.max-rows"):
			return refuse(key, `remove it, and set "errorLimit": {"record": ...} in job.setting`, "weft takes the limit of dirty rows only from the job")
		case strings.HasSuffix(key, ".dirty-data.jdbc.url"):
			return refuse(key, "remove it; weft dirty shows the rows, and the site setting dirty.location keeps them in Hive", "weft writes no dirty rows into that table")
		case strings.HasPrefix(key, "flink.hadoop."):
			return refuse(key, "move it into the hadoopConfig of the job, or into the files of Hadoop", "weft takes no setting of Hadoop from Flink")
		case c.Cluster != "" && slices.Contains([]string{"env.java.opts", "env.java.opts.all", "env.java.opts.taskmanager"}, key):
			if err := c.useJavaOptions(key, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// useJavaOptions takes the options of the processes on the nodes. Their paths are not those of this machine.
func (c *Call) useJavaOptions(key, text string) error {
	for word := range strings.FieldsSeq(strings.NewReplacer(`"`, "", "'", "").Replace(text)) {
		name, value, _ := strings.Cut(strings.TrimPrefix(word, "-D"), "=")
		if name == "java.security.krb5.conf" {
			continue
		}
		if err := c.useProperty(key, javaoptions.Property{Name: name, Value: value}); err != nil {
			return err
		}
	}
	return nil
}
