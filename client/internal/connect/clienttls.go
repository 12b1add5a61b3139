package connect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// WithClientTLS returns an Env whose logins obey the demands of psql and mysql for TLS, unless they have a password of
// their own. That also holds for the attempt without a password, which any impostor of a server would accept.
// It also presents their certificate, so do not give it a URL from somebody else.
func WithClientTLS(env *operation.Env) *operation.Env {
	with := *env
	with.Config.Protect = addClientTLS
	return &with
}

// addClientTLS implements backend.Config.Protect. A run stores the settings with its job, so they also hold in its
// containers and after a resume.
func addClientTLS(s *backend.Session, given, open *job.Spec) (found []diag.Diagnostic) {
	for _, name := range []string{"reader", "writer"} {
		side := sideOf(open, name)
		if !logsInAsClient(s, given, name) {
			continue
		}
		added, err := clientTLS(s, *side)
		if err != nil {
			found = append(found, tlsRefusal(name, err))
			continue
		}
		edits := job.Edits{}
		for _, setting := range [][2]string{{"mode", added.Mode}, {"modeFrom", added.ModeFrom}, {"ca", added.CA}, {"cert", added.Cert}, {"key", added.Key}} {
			if setting[1] == "" {
				continue
			}
			pointer := "/tls/" + setting[0]
			edits[pointer], _ = json.Marshal(setting[1]) // a text has no error
			if tlsconfig.IsPEM(setting[1]) {
				open.Secrets = append(open.Secrets, "/"+name+pointer)
			}
		}
		if len(edits) > 0 {
			side.Config = jobtext.EditedSettings(*side, edits).JSON()
		}
	}
	return found
}

func sideOf(spec *job.Spec, name string) *job.Side {
	if name == "reader" {
		return &spec.Reader
	}
	return &spec.Writer
}

// logsInAsClient reports whether a side lacks a password of its own, so that weft looks for that of psql or mysql. The
// jobs of other tools do so only if they have got that password.
func logsInAsClient(s *backend.Session, given *job.Spec, name string) bool {
	side := *sideOf(given, name)
	account, isSingle := serverOf(s.Registry, side)
	if !isSingle || slices.Contains(given.Secrets, "/"+name+"/url") {
		return false
	}
	isNative := given.Dialect == plugins.DialectNative && given.FrontEnd() != remedy.Sqoop
	password := jobtext.FirstText(jobtext.EditedSettings(side, nil), "password")
	if password == "" {
		_, isDefined := s.Getenv(location.PasswordVariableOf(name))
		return isNative && !isDefined
	}
	account.IsOnlyServer = true
	ofClient, _ := clientlogin.Find(account, s.Home(), valuesOf(s))
	return slices.ContainsFunc([]string{"reader", "writer"}, func(owner string) bool { // the way back of a cut-over swaps them
		variable := location.PasswordVariableOf(owner)
		return password == "${env:"+variable+"}" && valuesOf(s)(variable) == "" &&
			(isNative || ofClient.Password != "" && s.Secrets[variable] == ofClient.Password)
	})
}

// valuesOf returns os.Getenv for the environment of a session.
func valuesOf(s *backend.Session) func(string) string {
	return func(name string) string {
		value, _ := s.Getenv(name)
		return value
	}
}

// clientTLS returns what psql or mysql demand beyond the settings of a side.
func clientTLS(s *backend.Session, side job.Side) (tlsconfig.TLS, error) {
	account, _ := serverOf(s.Registry, side)
	settings := jobtext.EditedSettings(side, nil)
	own := tlsconfig.TLS{Mode: jobtext.FirstText(settings, "tls.mode"), CA: jobtext.FirstText(settings, "tls.ca"),
		Cert: jobtext.FirstText(settings, "tls.cert")}
	_, query, _ := strings.Cut(jobtext.FirstText(settings, "url"), "?")
	parameters := map[string]string{}
	for pair := range strings.SplitSeq(strings.ToLower(query), "&") {
		key, value, _ := strings.Cut(pair, "=")
		parameters[key] = value
	}
	own.CA = cmp.Or(own.CA, parameters["sslrootcert"])
	own.Mode = cmp.Or(own.Mode, modesOfURLs[parameters["sslmode"]], modesOfURLs["ssl="+parameters["ssl"]], modesOfURLs["usessl="+parameters["usessl"]])
	return clientlogin.TLS(account, own, s.Home(), valuesOf(s))
}

// modesOfURLs has the parameters of URLs that override the mode of a client. The others, such as useSSL=true, only permit TLS.
var modesOfURLs = map[string]string{"disable": tlsconfig.Off, "disabled": tlsconfig.Off, "ssl=false": tlsconfig.Off, "usessl=false": tlsconfig.Off,
	"allow": tlsconfig.Preferred, "prefer": tlsconfig.Preferred, "preferred": tlsconfig.Preferred,
	"verify-ca": tlsconfig.VerifyCA, "verify_ca": tlsconfig.VerifyCA,
	"verify-full": tlsconfig.VerifyFull, "verify_identity": tlsconfig.VerifyFull, "ssl=true": tlsconfig.VerifyFull}

func tlsRefusal(side string, err error) diag.Diagnostic {
	return diag.Diagnostic{Code: diag.CodeSecretRef, Severity: plugins.Fail, Text: "TLS to the " + location.Role(side) + ": " + err.Error(),
		Hint: "correct that setting; or put the password into " + location.PasswordVariableOf(side) + ", so that only the setting tls of the job counts"}
}

// CheckClientTLS refuses to give the passwords of psql and mysql to a stored job that does not obey their demands for TLS.
// passwords is the result of ClientPasswordsOf.
func CheckClientTLS(op *operation.Op, stored *job.Spec, passwords map[string]string) error {
	var found []diag.Diagnostic
	for _, name := range []string{"reader", "writer"} {
		if passwords[location.PasswordVariableOf(name)] == "" {
			continue
		}
		added, err := clientTLS(op.Session, *sideOf(stored, name))
		if err == nil && added.Mode+added.CA != "" {
			err = fmt.Errorf("the run has begun without the demands of psql or mysql, such as %s, and cannot take them over", cmp.Or(added.Mode, "an authority"))
		}
		if err != nil {
			found = append(found, tlsRefusal(name, err))
		}
	}
	return op.Diagnose(op.Run, "secrets", found)
}
