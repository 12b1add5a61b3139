package oracle

import (
	"database/sql/driver"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/configurations"
)

// fetchRows is the number of rows for one round trip. Memory does not depend on it.
const fetchRows = 2000

// fetch yields the rows of the result, and then io.EOF or another error.
//
// The driver would hold all bytes and all rows of a fetch before it returns the first row. With
// LOBs that can be gigabytes. So each time the driver turns to its socket, fetch yields the rows
// that are complete, and drops the bytes that are parsed.
func (r *rows) fetch(yield func([]driver.Value, error) bool) {
	c, parsed, input := r.conn, parsedRowsOf(r.Rows.(*ora.DataSet)), inputOf(r.conn.driver)
	columns, wanted, held := columnsOf(r.statement), true, 0
	drain := func() bool {
		input.dropParsed()
		if len(*parsed) > held {
			c.rowBytes = 0
			dropEncodedValues(columns)
		}
		// One row stays, because the driver takes a fetch without rows for the end. Rows with
		// locators stay, because the driver reads their LOBs after the fetch.
		for wanted && len(*parsed) > 1 && r.lobs == configurations.INLINE {
			row := (*parsed)[0]
			(*parsed)[0], *parsed = nil, (*parsed)[1:]
			wanted = yield(row, nil)
		}
		held = len(*parsed)
		return wanted
	}
	if r.lobs == configurations.INLINE {
		*fetchSizeOf(r.statement) = fetchRows
	}
	row, options := make([]driver.Value, len(r.traits)), optionsOf(c.driver)
	for {
		options.Lob = r.lobs // another query may have changed it
		c.beforeRead = drain
		err := recovered(func() error { return r.Rows.Next(row) })
		c.beforeRead = nil
		if !wanted || !yield(row, err) || err != nil {
			return
		}
		clear(row)
	}
}

// dropEncodedValues frees the bytes from which the driver has decoded the last value of each column.
// If the server leaves out a repeated value, the driver uses the decoded one.
func dropEncodedValues(columns []ora.ParameterInfo) {
	for i := range columns {
		columns[i].BValue = nil
	}
}
