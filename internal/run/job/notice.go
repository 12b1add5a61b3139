package job

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/mail"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
)

// The events of notices. Only a person causes EventTest.
const (
	EventFailure  = "failure"
	EventRecovery = "recovery"
	EventDirty    = "dirty"
	EventSchema   = "schema"
	EventDrift    = "drift"
	EventTest     = "test"
)

// The formats of notices.
const (
	NoticeWebhook  = "webhook"
	NoticeSlack    = "slack"
	NoticeDingTalk = "dingtalk"
	NoticeFeishu   = "feishu"
	NoticeWeCom    = "wecom"
	NoticeMail     = "mail"
)

var (
	noticeEvents  = []string{EventFailure, EventRecovery, EventDirty, EventSchema, EventDrift}
	noticeFormats = []string{NoticeWebhook, NoticeSlack, NoticeDingTalk, NoticeFeishu, NoticeWeCom, NoticeMail}
)

// Receiver gets notices. In a site file and in a Spec its secrets are always references.
type Receiver struct {
	Format string `json:"format"`
	URL    string `json:"url"`
	// Secret signs the notices, or is the password of Username at a mail server.
	Secret string   `json:"secret,omitempty"`
	On     []string `json:"on,omitempty"`
	// Repeat is the least time between two notices about a lasting problem; 0 for the default.
	Repeat jsonconfig.Duration `json:"repeat,omitempty"`

	Username string   `json:"username,omitempty"`
	From     string   `json:"from,omitempty"`
	To       []string `json:"to,omitempty"`
	// TLS is nil for the default: STARTTLS with all checks if the server offers it, and none on this machine.
	TLS *tlsconfig.TLS `json:"tls,omitempty"`
}

// NamedReceiver is a Receiver with the key under which a file has it.
type NamedReceiver struct {
	Name string `json:"name"`
	Receiver
}

// ReceiversOf lists the receivers of a job by name. Its own replace those of the site that have the same names.
func ReceiversOf(site, own map[string]Receiver) (list []NamedReceiver) {
	all := map[string]Receiver{}
	maps.Copy(all, site)
	maps.Copy(all, own)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		list = append(list, NamedReceiver{name, all[name]})
	}
	return list
}

// Events returns the events that the receiver wants.
func (r Receiver) Events() []string {
	if r.On == nil {
		return slices.Clone(noticeEvents)
	}
	return slices.Clone(r.On)
}

const referenceForms = "file:/path, ${env:NAME} or ${secret:ALIAS}"

// Check returns the first mistake. It quotes no value, which may be a secret.
func (r Receiver) Check() error {
	isUnknown := func(event string) bool { return !slices.Contains(noticeEvents, event) }
	switch {
	case !slices.Contains(noticeFormats, r.Format):
		return errors.New(`"format" must be one of ` + strings.Join(noticeFormats, ", "))
	case r.On != nil && len(r.On) == 0, slices.ContainsFunc(r.On, isUnknown):
		return errors.New(`"on" must list some of ` + strings.Join(noticeEvents, ", "))
	case r.Repeat < 0:
		return errors.New(`"repeat" is below 0`)
	case r.Secret != "" && !secrettext.IsReference(r.Secret):
		return errors.New(`"secret" must be ` + referenceForms)
	case r.Format == NoticeMail:
		return cmp.Or(r.checkURL("smtp", "smtps"), r.checkMail())
	case r.Username+r.From != "" || r.To != nil || r.TLS != nil:
		return errors.New(`only mail has "username", "from", "to" and "tls"`)
	case r.Secret != "" && (r.Format == NoticeSlack || r.Format == NoticeWeCom):
		return fmt.Errorf(`%s has no signatures, so it takes no "secret"`, r.Format)
	case r.Format != NoticeWebhook && !secrettext.IsReference(r.URL):
		return fmt.Errorf(`the URL of %s is a secret, so "url" must be %s`, r.Format, referenceForms)
	}
	return r.checkURL("http", "https")
}

func (r Receiver) checkURL(plain, secure string) error {
	if secrettext.IsReference(r.URL) {
		return nil
	}
	u, err := url.Parse(r.URL)
	if err != nil || u.Scheme != plain && u.Scheme != secure || u.Hostname() == "" || u.User != nil || u.RawQuery != "" {
		return fmt.Errorf(`"url" must begin with %s:// or %s:// and have no login and no query, or be %s`, plain, secure, referenceForms)
	}
	return nil
}

func (r Receiver) checkMail() error {
	isWrong := func(text string) bool {
		address, err := mail.ParseAddress(text)
		return err != nil || address.Address != text
	}
	if len(r.To) == 0 || isWrong(r.From) || slices.ContainsFunc(r.To, isWrong) {
		return errors.New(`mail needs an address such as etl@example.com in "from", and a list of them in "to"`)
	}
	if (r.Username == "") != (r.Secret == "") {
		return errors.New(`a login needs both "username" and "secret"`)
	}
	if found := r.MailSecurity().Validate("tls.mode"); len(found) > 0 {
		return errors.New(`"tls": ` + found[0].Text)
	}
	return nil
}

// NoticeRoute returns the words by which a receiver tells a job from others with its name. It may be empty.
func (s *Spec) NoticeRoute() string { return cmp.Or(s.Route, s.TeamFile) }

// NoticeKey returns what tells the stored notices of a job from those of others with its name. It may be empty. The path of
// a file outside of a team does not count, because a scheduler may write that file to another place for each run.
func (s *Spec) NoticeKey() string { return cmp.Or(s.JobID, s.TeamFile, s.Route) }

// WithRoute returns a name that differs between jobs with one name and different routes.
func WithRoute(name, route string) string {
	if route == "" {
		return name
	}
	return fmt.Sprintf("%.4x-%s", sha256.Sum256([]byte(route)), name)
}

// MailSecurity returns the setting tls with its default mode.
func (r Receiver) MailSecurity() tlsconfig.TLS {
	security := *cmp.Or(r.TLS, new(tlsconfig.TLS))
	security.Mode = cmp.Or(security.Mode, tlsconfig.VerifyFull)
	return security
}
