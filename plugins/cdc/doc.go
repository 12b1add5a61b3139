// Package cdc is the contract of a source for change data capture (CDC).
package cdc
