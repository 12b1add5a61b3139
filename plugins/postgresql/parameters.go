package postgresql

import (
	"fmt"
	"slices"
	"strings"
)

// This file has all parameters that weft sets in a new session. Any other parameter keeps the value that the owner of the
// server has chosen.

// textSettings decide how the server reads the statements themselves.
var textSettings = []string{
	"SET client_encoding = 'UTF8'",
	"SET standard_conforming_strings = on", // sqltext.QuoteText relies on it
}

// valueSettings give each value one text, which each server reads as the same value.
var valueSettings = []string{
	"SET DateStyle = 'ISO, YMD'",
	"SET IntervalStyle = 'postgres'", // in the style sql_standard, one sign counts for all fields
	"SET extra_float_digits = 3",     // a float keeps all its bits
	"SET bytea_output = 'hex'",
}

// optionalSetting is a parameter that some versions or relatives lack.
type optionalSetting struct {
	name, value string
	// replaces, if not empty, is the only value that weft changes.
	replaces string
}

var commonSettings = []optionalSetting{
	// A read may take long, and each side may wait for the other.
	{name: "transaction_timeout", value: "0"},
	{name: "idle_in_transaction_session_timeout", value: "0"},
	{name: "idle_session_timeout", value: "0"},
	{name: "array_nulls", value: "on"},            // NULL in an array would become a text
	{name: "xmloption", value: "content"},         // a fragment of XML would be refused
	{name: "quote_all_identifiers", value: "off"}, // the names of types would get quotes
	{name: "gin_fuzzy_search_limit", value: "0"},  // an index would return only some of its rows
	{name: "exit_on_error", value: "off"},         // a dirty row would end the session
}

// sessionSetup has the first statements of a session, in their order. They are no start-up parameters, which PgBouncer refuses.
type sessionSetup struct {
	// fixed are repeated after the job's statements, which must not change them.
	fixed, usual []string
	optional     []optionalSetting
	fromJob      []string
}

// readSetup is for a reader. Each of its transactions makes itself read-only.
func readSetup(zone string, fromJob []string) sessionSetup {
	hidesNoRows := optionalSetting{name: "row_security", value: "off"} // a policy that hides rows becomes an error, as in pg_dump
	return sessionSetup{
		fixed:    textSettings,
		usual:    slices.Concat(valueSettings, []string{zone, "SET statement_timeout = 0"}),
		optional: append(slices.Clone(commonSettings), hidesNoRows),
		fromJob:  fromJob,
	}
}

// writeSetup is for a writer.
func writeSetup(zone string, fromJob []string) sessionSetup {
	isDurable := optionalSetting{name: "synchronous_commit", value: "on", replaces: "off"} // an accepted unit must be on disk
	return sessionSetup{
		fixed: slices.Concat(textSettings, valueSettings, []string{zone}),
		usual: []string{
			"SET statement_timeout = 0",
			"SET lock_timeout = '30s'",
			readCommitted,
			"SET client_min_messages = 'warning'",
		},
		optional: append(slices.Clone(commonSettings), isDurable),
		fromJob:  fromJob,
	}
}

// readCommitted lets a writer see the checkpoints that others commit.
const readCommitted = "SET default_transaction_isolation = 'read committed'"

// knownSettings follows FROM in a query of the optional settings that apply to the server. Its columns are name and wanted.
func (s sessionSetup) knownSettings() string {
	var rows []string
	for _, o := range s.optional {
		rows = append(rows, fmt.Sprintf("('%s', '%s', '%s')", o.name, o.value, o.replaces))
	}
	return "pg_settings JOIN (VALUES " + strings.Join(rows, ", ") + ") AS weft (name, wanted, replaces) USING (name) " +
		"WHERE replaces IN ('', setting)"
}

// messages returns what a connection with a session of its own sends.
func (s sessionSetup) messages() []string {
	own := slices.Concat(s.fixed, s.usual)
	if len(s.optional) > 0 {
		own = append(own, "SELECT set_config(name, wanted, false) FROM "+s.knownSettings())
	}
	list := append([]string{strings.Join(own, "; ")}, s.fromJob...)
	if len(s.fromJob) > 0 {
		list = append(list, strings.Join(s.fixed, "; "))
	}
	return list
}
