// Package spreadsheet knows what Excel and its kin make of a value: which numbers and times a cell can hold, and which
// texts would run as formulas.
package spreadsheet
