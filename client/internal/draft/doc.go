// Package draft lets somebody edit a job file who must not see its secrets.
//
// A Draft hides each secret, and puts it back only for the server that it was given for. It also makes the changes that
// need a plugin, such as a new location or mode. Package jobedit has the other changes.
package draft
