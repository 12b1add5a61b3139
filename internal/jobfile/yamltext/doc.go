// Package yamltext translates job and site files from YAML to JSON and back. All checks work on the JSON, and a
// [Document] maps their places to the YAML.
//
// Only true, false, null and decimal numbers have a type. Any other word is the text that was written, such as no, 0123,
// 1e3 or 2026-03-01.
package yamltext
