package abilities

import "github.com/weft-hadoop/weft/plugins"

// find sets a field to the outermost wrapper or plugin that has the field's type. It leaves the field nil if none has.
func find[T any](plugin any, field *T) {
	*field, _ = plugins.As[T](plugin)
}
