// Package secrettext recognises secrets in settings by their form: the names of keys, passwords in URLs,
// and references such as ${env:NAME}. Package secretmask hides the values of known secrets.
package secrettext
