// Package jobedit changes the rules, the transforms and the settings of tables in the text of a job. It needs no plugin
// and no secret.
package jobedit
