package kubernetes

import (
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
)

// privilege allows some verbs on a kind of object, or on its subresource.
type privilege struct {
	resource    api.Resource
	subresource string
	verbs       []string
}

func (r privilege) name() string { return strings.TrimSuffix(r.resource.Name+"/"+r.subresource, "/") }

// masterPrivileges are all that the master's pod needs. It can read no Secret.
var masterPrivileges = []privilege{
	{resource: api.Pods, verbs: []string{"create", "get", "list", "delete"}},
	{resource: api.Secrets, verbs: []string{"create", "delete"}},
	{resource: api.Leases, verbs: []string{"create", "get", "update"}},
	{resource: api.Jobs, verbs: []string{"get", "patch"}},
	{resource: api.Events, verbs: []string{"list"}},
}

// clientPrivileges are all that the commands need.
var clientPrivileges = []privilege{
	{resource: api.Jobs, verbs: []string{"create", "get", "list", "patch", "delete"}},
	{resource: api.Secrets, verbs: []string{"create", "delete"}},
	{resource: api.Pods, verbs: []string{"list", "delete"}},
	{resource: api.Pods, subresource: "log", verbs: []string{"get"}},
	{resource: api.Events, verbs: []string{"list"}},
}

// Roles returns two service accounts, each with its Role and RoleBinding: that of the site for the pods of runs, and one with
// the suffix -submit for whoever submits them.
func Roles(k siteconf.Kubernetes) []map[string]any {
	account := k.ServiceAccount
	return inNamespace(k, append(accountWith(account, masterPrivileges), accountWith(account+"-submit", clientPrivileges)...))
}

func accountWith(name string, privileges []privilege) []fields {
	const group = "rbac.authorization.k8s.io"
	var rules []any
	for _, r := range privileges {
		rules = append(rules, fields{"apiGroups": []string{r.resource.Group}, "resources": []string{r.name()}, "verbs": r.verbs})
	}
	return []fields{
		{"apiVersion": "v1", "kind": "ServiceAccount", "metadata": fields{"name": name}},
		{"apiVersion": group + "/v1", "kind": "Role", "metadata": fields{"name": name}, "rules": rules},
		{"apiVersion": group + "/v1", "kind": "RoleBinding", "metadata": fields{"name": name},
			"roleRef": fields{"apiGroup": group, "kind": "Role", "name": name}, "subjects": []any{fields{"kind": "ServiceAccount", "name": name}}},
	}
}
