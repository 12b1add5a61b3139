package job

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// A reader or a writer may name a key of a Secret of Kubernetes:
//
//	"password": "${kubernetes:shop/password}"
//
// Resolve and Encrypt keep this reference, so the value is never in a run folder. It is read whenever a plugin is created.

// MountedSecret is a key of a Secret in the namespace of the run.
type MountedSecret struct{ Name, Key string }

// String returns the reference as a job has it.
func (m MountedSecret) String() string { return "${kubernetes:" + m.Name + "/" + m.Key + "}" }

// MountedSecretsDir is the folder in which pods have these secrets, each as <name>/<key>.
const MountedSecretsDir = "/weft/secrets"

var secretKeyExpr = lazyregexp.New(`^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$`)

func parseMounted(text string) (MountedSecret, bool) {
	name, key, _ := strings.Cut(text, "/")
	return MountedSecret{name, key}, IsObjectName(name) && secretKeyExpr().MatchString(key)
}

// keepMounted is Environment.lookUp for such a reference.
func keepMounted(pointer, what string) (string, error) {
	m, ok := parseMounted(what)
	switch {
	case !ok:
		return "", errors.New("want ${kubernetes:SECRET/KEY}, with the name of a Secret and one of its keys")
	case !strings.HasPrefix(pointer, "/reader/") && !strings.HasPrefix(pointer, "/writer/"):
		return "", errors.New("only a reader or a writer can have ${kubernetes:...}")
	}
	return m.String(), nil
}

// MountedSecrets returns the keys of Secrets that a resolved job names, sorted and each once.
func (s *Spec) MountedSecrets() (list []MountedSecret) {
	_, _ = s.replaceMounted("/", func(m MountedSecret) (string, error) { // the loader has written valid JSON
		list = append(list, m)
		return "", nil
	})
	slices.SortFunc(list, func(a, b MountedSecret) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key)) })
	return slices.Compact(list)
}

// withMounted returns the job with the values of the mounted secrets of one side, "reader" or "writer". A client
// that only cleans a target thus needs no privilege to read the password of the source.
func (s *Spec) withMounted(side string) (*Spec, error) {
	if s.ReadMounted == nil {
		return s, nil
	}
	below, later := "/"+side+"/", s.ReadMounted
	if s.Reader.Plugin == s.Writer.Plugin { // the other side is the Peer
		below, later = "/", nil
	}
	open, err := s.replaceMounted(below, s.ReadMounted)
	if err != nil {
		return nil, err
	}
	open.Resolved, open.Key, open.ReadMounted = s.Resolved, s.Key, later
	return open, nil
}

func (s *Spec) replaceMounted(below string, read func(MountedSecret) (string, error)) (*Spec, error) {
	return s.rewrite(func(pointer, text string) (_ string, err error) {
		if strings.HasPrefix(pointer, KeyPointer) || !strings.HasPrefix(pointer, below) {
			return text, nil
		}
		text = secrettext.MountedExpr().ReplaceAllStringFunc(text, func(ref string) (value string) {
			m, ok := parseMounted(secrettext.MountedExpr().FindStringSubmatch(ref)[1])
			if !ok || err != nil {
				return ref
			}
			value, err = read(m)
			return value
		})
		return text, err
	})
}

// MountedValue returns the secret that the bytes of a key stand for. As with file:, the last line break is no part of it.
func MountedValue(m MountedSecret, data []byte) (string, error) {
	value := strings.TrimRight(string(diag.ToUTF8(data)), "\r\n")
	if value == "" {
		return "", &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: fmt.Errorf("%v is empty", m)}
	}
	return value, nil
}

// subdomainExpr is a series of labels of RFC 1123.
var subdomainExpr = lazyregexp.New(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)

// IsObjectName reports whether Kubernetes takes text as the name of a Secret or a service account.
func IsObjectName(text string) bool { return len(text) <= 253 && subdomainExpr().MatchString(text) }
