package job

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// Misfit is the error of an attempt that has met values for which weft has chosen too narrow a type. The master then plans
// the table again, with a type that holds them.
type Misfit struct {
	// Column is the name in Plan.Columns.
	Column string         `json:"column"`
	Digits plugins.Digits `json:"digits"`
	// Arrays names the columns whose lists have refused an array. Column is then empty.
	Arrays []string `json:"arrays,omitempty"`
	// Cells names the columns of a workbook in which a value needs a text. Column is then empty.
	Cells []string `json:"cells,omitempty"`
}

// Error implements error. It shows no value.
func (m *Misfit) Error() string {
	if m.Arrays != nil {
		return fmt.Sprintf("the lists of the columns %q cannot hold some arrays of the source", m.Arrays)
	}
	if m.Cells != nil {
		return fmt.Sprintf("the cells of the columns %q hold some values of the source only as text", m.Cells)
	}
	return fmt.Sprintf("column %q needs a wider type, because the source has %s", m.Column, numeric.DescribeDigits(m.Digits))
}
