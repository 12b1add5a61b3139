package kubernetes

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func blueprintWith(t *testing.T, template, run string) (*blueprint, error) {
	t.Helper()
	site := siteconf.New()
	k := site.Kubernetes
	k.Image, k.MasterTemplate = "weft:1", filepath.Join(t.TempDir(), "pod.yaml")
	if err := os.WriteFile(k.MasterTemplate, []byte(template), 0o600); err != nil {
		t.Fatal(err)
	}
	return newBlueprint(k, &job.Spec{Setting: site.Setting()}, run, folderURI("s3://b/weft", run), "ann", 999_999)
}

func TestTemplatesThatAreRefused(t *testing.T) {
	container := func(text string) string { return "spec: {containers: [{name: weft, " + text + "}]}" }
	for template, want := range map[string]string{
		"kind: Deployment":                    "kind: want a Pod",
		"spec: {}\n---\nspec: {}":             "more than one document",
		"spec: {}\nspec: {}":                  "already set",
		"spec: []":                            "spec must be an object",
		"spec: {volumes: {a: b}}":             "spec.volumes must be a list",
		"metadata: {name: x}":                 "metadata.name belongs to weft",
		"metadata: {labels: {weft/run: x}}":   "metadata.labels.weft/run belongs",
		"spec: {restartPolicy: Always}":       "spec.restartPolicy belongs",
		"spec: {serviceAccountName: x}":       "use kubernetes.serviceAccount",
		"spec: {hostNetwork: true}":           "spec.hostNetwork belongs",
		"spec: {volumes: [{name: weft-run}]}": "spec.volumes[weft-run].name belongs",
		"spec: {containers: [{name: proxy}]}": "a sidecar belongs in initContainers",

		"spec: {automountServiceAccountToken: false}":                 "spec.automountServiceAccountToken belongs",
		"spec: {securityContext: {runAsUser: 0}}":                     "runAsUser must not be root",
		container("image: x"):                                         "spec.containers[weft].image belongs to weft: use kubernetes.image",
		container("resources: {limits: {memory: 1Gi}}"):               "use yarn.masterMemoryMiB",
		container("securityContext: {readOnlyRootFilesystem: false}"): "readOnlyRootFilesystem belongs",
		container("env: [{name: WEFT_POD}]"):                          "env[WEFT_POD].name belongs",
		container("volumeMounts: [{mountPath: /weft/run/}]"):          "mountPath belongs",
	} {
		if _, err := blueprintWith(t, template, "r"); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "kubernetes.masterTemplate") {
			t.Errorf("%s: got %v, want %q", template, err, want)
		}
	}
}

func TestTemplateKeepsItsFieldsAndReplacesDefaults(t *testing.T) {
	b, err := blueprintWith(t, `---
apiVersion: v1
kind: Pod
metadata: {labels: {team: a, sidecar.istio.io/inject: "true"}}
spec:
  securityContext: {runAsUser: 1000700000}
  tolerations: [{key: node.kubernetes.io/unreachable, tolerationSeconds: 5}]
  volumes: [{name: weft-tmp, emptyDir: {sizeLimit: 1Gi}}]
  containers: [{name: weft, env: [{name: TZ, value: UTC}], resources: {limits: {cpu: 2}}}]`, "r")
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(b.job)
	if err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]int{`"team":"a"`: 1, `inject":"true"`: 1, `"runAsUser":1000700000`: 1, "io/unreachable": 1, "io/not-ready": 1,
		`"emptyDir"`: 1, `"TZ"`: 1, `"WEFT_POD"`: 1, `"limits":{"cpu":2,"memory":"1024Mi"}`: 1} {
		if got := strings.Count(string(text), part); got != want {
			t.Errorf("%s appears %d times in %s", part, got, text)
		}
	}
}

func TestAnyRunIDGivesValidNames(t *testing.T) {
	seen := map[string]bool{}
	for _, text := range []string{"a", "a.b", "a_b", "a-b", "0", "任务", "---", "A b/c", strings.Repeat("x", 23) + "-y", strings.Repeat("x", 300), "x-0123456789-1-worker"} {
		b, err := blueprintWith(t, "", job.ID(text))
		if err != nil {
			t.Fatal(err)
		}
		name := b.launch.Job
		problems := validation.IsDNS1123Label(workerName(name, 999_999))
		for _, value := range b.launch.labels(roleWorker) {
			problems = append(problems, content.IsLabelValue(value)...)
		}
		if len(problems) > 0 || seen[name] || !jobNameExpr().MatchString(name) || jobOfPod(name+"-x7k2q") != name || jobOfPod(workerName(name, 12)) != name {
			t.Errorf("%q gives %s: %v", text, name, problems)
		}
		seen[name] = true
	}
}
