// Package look shows the tables, the columns and the first rows of a source. It is weft ls, weft describe and weft head.
package look
