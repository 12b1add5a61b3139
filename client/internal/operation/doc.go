// Package operation has what each call of package client begins with.
//
// An Env has the site settings and the plugins of one Client. An Op is one call: it has its own login, secrets and
// warnings, and opens the Place where a back end keeps its runs.
package operation
