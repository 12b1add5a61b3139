// Package jsonconfig decodes JSON settings into structs, and describes such structs for the manual and
// the editor. Both follow the tags that plugins.Setting explains.
package jsonconfig
