// Package outputkeys has only tests. They write docs/reference/output-keys.md from the types that the commands print.
package outputkeys
