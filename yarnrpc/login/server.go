package login

import (
	"context"
	"fmt"
	"net"
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// checkPrincipal refuses a server whose principal does not match the site files
// (SaslRpcClient.getServerPrincipal). realm is the realm of the service.
func checkPrincipal(ctx context.Context, conf *hadoopconf.Conf, key, address, service, realm string) error {
	if pattern := conf.String(key+".pattern", ""); pattern != "" {
		return checkPattern(conf, key, pattern, address, service+"@"+realm)
	}
	configured := conf.String(key, "")
	name, _, _ := strings.Cut(configured, "@")
	_, host, ok := strings.Cut(name, "/")
	if !ok {
		text := key + " is not set"
		if configured != "" {
			text = fmt.Sprintf("%s: %s is %q, which names no host", conf.Origin(key), key, configured)
		}
		return &krb.Error{Text: fmt.Sprintf("the server %s says that it is %s, which cannot be verified: %s", address, service, text),
			Hint: "use the site files of the cluster"}
	}
	if service == name {
		return nil
	}
	for _, candidate := range hostNames(ctx, address, host) {
		if service == strings.Replace(name, "_HOST", candidate, 1) {
			return nil
		}
	}
	return &krb.Error{Text: fmt.Sprintf("the server %s says that it is %s, but %s is %s (%s)", address, service, key, configured, conf.Origin(key)),
		Hint: "check the address, and the name that the address has in DNS; " + key + ".pattern allows several names"}
}

// hostNames returns the possible values of _HOST: the configured host name and its reverse DNS names.
func hostNames(ctx context.Context, address, host string) []string {
	if host != "_HOST" {
		return nil
	}
	name, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil
	}
	out := []string{strings.ToLower(name)}
	ips, err := net.DefaultResolver.LookupHost(ctx, name)
	if err != nil {
		return out
	}
	for _, n := range ips {
		names, err := net.DefaultResolver.LookupAddr(ctx, n)
		if err != nil {
			continue
		}
		for _, found := range names {
			out = append(out, strings.ToLower(strings.TrimSuffix(found, ".")))
		}
	}
	return out
}

func checkPattern(conf *hadoopconf.Conf, key, pattern, address, principal string) error {
	glob, err := globPattern(pattern)
	if err != nil {
		return &krb.Error{Text: fmt.Sprintf("%s: %s.pattern %q: %v", conf.Origin(key+".pattern"), key, pattern, err), Hint: "correct it; * allows every name"}
	}
	if glob.MatchString(principal) {
		return nil
	}
	return &krb.Error{Text: fmt.Sprintf("the server %s says that it is %s, which does not match %s.pattern %s (%s)", address, principal, key, pattern, conf.Origin(key+".pattern")),
		Hint: "check the address, or widen the pattern"}
}

// globPattern reads a pattern as org.apache.hadoop.fs.GlobPattern does; * matches everything, slashes too.
func globPattern(glob string) (*regexp.Regexp, error) {
	var out strings.Builder
	out.WriteString("^")
	braces := 0
	for _, r := range glob {
		switch {
		case r == '*':
			out.WriteString(".*")
		case r == '?':
			out.WriteString(".")
		case r == '{':
			out.WriteString("(?:")
			braces++
		case r == '}' && braces > 0:
			out.WriteString(")")
			braces--
		case r == ',' && braces > 0:
			out.WriteString("|")
		case r == '[' || r == ']' || r == '-' || r == '^':
			out.WriteRune(r)
		default:
			out.WriteString(regexp.QuoteMeta(string(r)))
		}
	}
	return regexp.Compile(out.String() + "$")
}

// hostTicket gets a ticket for service/instance on a host. _HOST stands for the first name of the host that the KDC knows.
func (i *Identity) hostTicket(ctx context.Context, service, instance, host string) (t *krb.Ticket, known string, err error) {
	names := []string{instance}
	if instance == "_HOST" {
		names = hostNames(ctx, net.JoinHostPort(host, "0"), instance)
	}
	var first error
	for _, name := range names {
		if t, err = i.kerberos.Ticket(ctx, service+"/"+name); err == nil {
			return t, name, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, "", first
}
