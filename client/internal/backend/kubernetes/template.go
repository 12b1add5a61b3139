package kubernetes

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// fields is an object of Kubernetes, or a part of one.
type fields = map[string]any

// podBuilder adds the fields of weft to a template. It notes each field that the template must not have.
type podBuilder struct {
	pod      fields
	problems []string
}

// readTemplate returns the builder of a template file; an empty one without a file.
func readTemplate(file string) (*podBuilder, error) {
	p := &podBuilder{pod: fields{}}
	if file == "" {
		return p, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if _, rest, found := strings.Cut(strings.TrimPrefix(strings.TrimSpace(string(text)), "---"), "\n---"); found && strings.TrimSpace(rest) != "" {
		return nil, errors.New("it has more than one document")
	}
	if err := yaml.UnmarshalStrict(text, &p.pod); err != nil {
		return nil, err
	}
	if p.pod == nil {
		p.pod = fields{}
	}
	for _, key := range slices.Sorted(maps.Keys(p.pod)) {
		switch value := p.pod[key]; {
		case key == "metadata", key == "spec":
		case key == "apiVersion" && value == "v1", key == "kind" && value == "Pod":
			delete(p.pod, key)
		default:
			return nil, fmt.Errorf("%s: want a Pod with metadata and spec", key)
		}
	}
	return p, nil
}

// part is an object within a pod, with the path that names it in messages.
type part struct {
	*podBuilder
	path   string
	fields fields
}

func (p *podBuilder) root() part { return part{p, "", p.pod} }

func (p part) refuse(key, why string) { p.problems = append(p.problems, p.path+key+" "+why) }

// child returns an object within this one, which it makes if that is missing.
func (p part) child(key string) part {
	inner, ok := p.fields[key].(fields)
	if !ok {
		if p.fields[key] != nil {
			p.refuse(key, "must be an object")
		}
		inner = fields{}
		p.fields[key] = inner
	}
	return part{p.podBuilder, p.path + key + ".", inner}
}

// items returns the objects of a list, each named by one of its fields.
func (p part) items(key, nameField string) (list []part) {
	all, ok := p.fields[key].([]any)
	for _, item := range all {
		inner, isObject := item.(fields)
		if ok = ok && isObject; isObject {
			list = append(list, part{p.podBuilder, fmt.Sprintf("%s%s[%v].", p.path, key, inner[nameField]), inner})
		}
	}
	if !ok && p.fields[key] != nil {
		p.refuse(key, "must be a list of objects")
	}
	return list
}

func (p part) text(key string) string { text, _ := p.fields[key].(string); return text }

func (p part) add(key string, items ...any) {
	all, _ := p.fields[key].([]any) // items has reported another type
	p.fields[key] = append(all, items...)
}

// own sets a field that belongs to weft; nil leaves it out. setting is what changes it, and may be empty.
func (p part) own(key string, value any, setting string) {
	switch {
	case p.fields[key] != nil && setting != "":
		p.refuse(key, "belongs to weft: use "+setting)
	case p.fields[key] != nil:
		p.refuse(key, "belongs to weft")
	case value != nil && value != "":
		p.fields[key] = value
	}
}

// preset sets a field unless the template has it.
func (p part) preset(key string, value any) {
	if p.fields[key] == nil {
		p.fields[key] = value
	}
}

// refuseWeaker refuses the values of a security context that Pod Security's level restricted forbids.
func (p part) refuseWeaker() {
	if p.fields["runAsUser"] == float64(0) {
		p.refuse("runAsUser", "must not be root")
	}
	if profile, _ := p.fields["seccompProfile"].(fields); profile["type"] == "Unconfined" {
		p.refuse("seccompProfile", "must not be Unconfined")
	}
}

// isOwnName reports whether a label or an annotation is one of weft or of the controller of Jobs.
func isOwnName(key string) bool {
	return strings.HasPrefix(key, "weft/") || strings.HasPrefix(key, "batch.kubernetes.io/") || slices.Contains([]string{labelManagedBy, "job-name", "controller-uid"}, key)
}

// isOwnFolder reports whether a mount would hide files of weft, or lie among them.
func isOwnFolder(dir string) bool {
	dir = path.Clean(dir)
	return dir == tmpDir || dir == "/" || strings.HasPrefix(dir+"/", "/weft/")
}

// templateError says what is wrong with the template that a setting names.
func templateError(setting, file string, err error) error {
	problem := errcode.New(diag.CodeSiteValue, setting+" "+file, err)
	problem.Hint = "docs/clusters/kubernetes.md lists the fields that a template may have"
	return problem
}
