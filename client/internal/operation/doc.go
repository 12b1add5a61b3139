// Package operation has what each call of a command, a page or package client begins with.
//
// An Env has the site settings and the plugins that these calls share. An Op is one call: it has its own login, secrets and
// warnings, and opens the Place where a back end keeps its runs.
package operation
