package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/conf"
)

// privateCrontab keeps the tests away from the crontab of their user.
const privateCrontab = `#!/bin/sh
if [ "$1" = - ]; then cat >"$HOME/table"; else cat "$HOME/table"; fi
`

func TestScheduleKeepsTheRestOfTheCrontab(t *testing.T) {
	home, file := t.TempDir(), jobFile(t, string(conf.Quickstart))
	if err := os.Chmod(write(t, filepath.Join(home, "crontab"), privateCrontab), 0o700); err != nil {
		t.Fatal(err)
	}
	schedule := func(args ...string) ran {
		return weftAt(t, home, []string{"PATH=" + home + ":/usr/bin:/bin", "WEFT_YARN_QUEUE=etl"}, append([]string{"schedule", file}, args...)...)
	}
	schedule("--at", "@daily", "--install").want(t, 2, "crontab -l")
	const others = "MAILTO=me\n1 1 * * * true\n"
	table := write(t, filepath.Join(home, "table"), others)
	schedule().want(t, 0, "has no schedule")
	schedule("--at", "@daily", "--install").want(t, 0)
	schedule("--at", "0 2 * * *", "--install", "-p", "like=a%").want(t, 0)
	schedule().want(t, 0, "at         0 2 * * *", `--scheduled -p 'like=a\%'`, "WEFT_YARN_QUEUE=etl")
	weftAt(t, home, []string{"PATH=" + home + ":/usr/bin:/bin"}, "schedule").want(t, 0, file+"  0 2 * * *")
	schedule("--remove").want(t, 0, "removed")
	if left, err := os.ReadFile(table); err != nil || string(left) != others {
		t.Errorf("%s, %v", left, err)
	}
}

func TestScheduledRunsDoNotOverlap(t *testing.T) {
	home, file := t.TempDir(), jobFile(t, string(conf.Quickstart))
	c, err := operation.New(operation.Options{Environ: []string{"HOME=" + home, "WEFT_CONF_DIR=" + confDir(t, "{}")}})
	if err != nil {
		t.Fatal(err)
	}
	end, err := schedules.Begin(t.Context(), c, file)
	if err != nil {
		t.Fatal(err)
	}
	weftAt(t, home, nil, "run", file, "--scheduled").want(t, 11, "skipped")
	end()
	weftAt(t, home, nil, "run", file, "--scheduled").want(t, 0)
}

func TestScheduleHasNoPassword(t *testing.T) {
	schedule := func(password string, args ...string) ran {
		file := jobFile(t, `{"weft": 1, "job": {"content": [{"writer": {"name": "null"},
"reader": {"name": "mysql", "parameter": {"url": "mysql://u@127.0.0.1/d", "table": "t", "password": "`+password+`"}}}]}}`)
		r := weft(t, []string{"PW=sesame"}, append([]string{"schedule", file, "--at", "@daily"}, args...)...)
		if strings.Contains(r.stdout+r.stderr, "sesame") {
			t.Errorf("the password is shown: %v", r)
		}
		return r
	}
	schedule("${env:PW}").want(t, 2, "needs PW", "file:/path")
	schedule("${pw}", "-p", "pw=sesame").want(t, 2, "pw has a secret")
	schedule("file:"+write(t, filepath.Join(t.TempDir(), "pw"), "sesame"), "--for", "systemd").want(t, 0, "OnCalendar=*-*-* 00:00:00")
	cronJob := []string{"--for", "kubernetes", "-D", "kubernetes.image=weft:1", "-D", "kubernetes.staging=s3://b/weft"}
	schedule("sesame", cronJob...).want(t, 2, "clear text")
	first, _, _ := strings.Cut(schedule("${env:PW}", cronJob...).want(t, 0, "concurrencyPolicy: Forbid", "--from-file=PW=").stdout, "\n---\n")
	var configMap struct{ Data map[string]string }
	if err := yaml.Unmarshal([]byte(first), &configMap); err != nil {
		t.Fatal(err)
	}
	c, err := operation.New(operation.Options{Environ: []string{"HOME=" + t.TempDir(), "WEFT_CONF_DIR=" + confDir(t, configMap.Data["weft-site.json"])}})
	if err != nil || c.Cluster() != operation.Kubernetes {
		t.Errorf("the site file of the pod: %#v", err)
	}
}
