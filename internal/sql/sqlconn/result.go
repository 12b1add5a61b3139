package sqlconn

// Text returns a value of a query's result; "" for NULL.
func Text(cell *string) string {
	if cell == nil {
		return ""
	}
	return *cell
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
