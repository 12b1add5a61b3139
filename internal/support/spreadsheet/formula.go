package spreadsheet

import (
	"bytes"
	"strconv"
	"strings"
)

// This file keeps spreadsheets from executing the values of a CSV file (CSV injection).

// FormulaGuard stands before a value that a spreadsheet must take as text.
const FormulaGuard = "'"

// IsFormula reports whether a spreadsheet would execute a value. A number such as -5 or -1.234,50 is no formula.
func IsFormula(value []byte) bool {
	value = bytes.TrimLeft(value, " \n")
	if len(value) == 0 || strings.IndexByte("=+-@\t\r", value[0]) < 0 {
		return false
	}
	if value[0] != '+' && value[0] != '-' || len(value) == 1 {
		return true
	}
	_, err := strconv.ParseFloat(string(value), 64)
	return err != nil && len(bytes.Trim(value[1:], "0123456789.,")) > 0
}

// EscapeFormula returns a value with FormulaGuard before it, if it is a formula.
func EscapeFormula(value string) string {
	if IsFormula([]byte(value)) {
		return FormulaGuard + value
	}
	return value
}
