package sqlconn

import (
	"cmp"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
)

// Text returns a value of a query's result; "" for NULL.
func Text(cell *string) string {
	if cell == nil {
		return ""
	}
	return *cell
}

// Texts returns the values of a row; "" for NULL.
func Texts(row []*string) []string {
	texts := make([]string, len(row))
	for i, cell := range row {
		texts[i] = Text(cell)
	}
	return texts
}

// Scan copies a row of the catalog into strings, booleans and integers, like sql.Rows.Scan. A destination
// keeps its value if its column is NULL or missing, as in old servers, or if it has no valid number.
func Scan(row []*string, dest ...any) {
	for i, cell := range row[:min(len(row), len(dest))] {
		if cell == nil {
			continue
		}
		switch to := dest[i].(type) {
		case *string:
			*to = *cell
		case *bool:
			*to = slices.Contains([]string{"1", "t", "true", "Y", "YES"}, *cell)
		default:
			if _, err := strconv.ParseInt(*cell, 10, 64); err == nil {
				_, _ = fmt.Sscanf(*cell, "%d", to) // it fails only for a number that is too large for the type
			}
		}
	}
}

// ReadRows reads and closes a result. It returns the names of the columns, and the rows as texts, in
// which nil is NULL.
func ReadRows(rows *sql.Rows) (names []string, list [][]*string, err error) {
	defer func() { err = cmp.Or(err, rows.Close()) }()
	if names, err = rows.Columns(); err != nil {
		return nil, nil, err
	}
	for rows.Next() {
		row, dest := make([]*string, len(names)), make([]any, len(names))
		for i := range row {
			dest[i] = &row[i]
		}
		if err := rows.Scan(dest...); err != nil {
			return nil, nil, err
		}
		list = append(list, row)
	}
	return names, list, rows.Err()
}

// FirstRow takes the result of a query and returns its first row; nil if there is none.
func FirstRow(rows [][]*string, err error) ([]*string, error) {
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[0], nil
}

// FirstValue takes the result of a query and returns its first value; "" if there is none.
func FirstValue(rows [][]*string, err error) (string, error) {
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return Text(rows[0][0]), nil
}

// FirstColumn takes the result of a query and returns the first value of each row.
func FirstColumn(rows [][]*string, err error) ([]string, error) {
	if err != nil {
		return nil, err
	}
	var list []string
	for _, row := range rows {
		list = append(list, Text(row[0]))
	}
	return list, nil
}

// Groups cuts the rows of a query into runs that have the same first value.
func Groups(rows [][]*string) [][][]*string {
	var groups [][][]*string
	for i, row := range rows {
		if i == 0 || Text(row[0]) != Text(rows[i-1][0]) {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], row)
	}
	return groups
}
