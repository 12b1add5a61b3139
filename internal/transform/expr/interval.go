package expr

// intervalMicros reads the text of an interval of PostgreSQL. A writer converts that to its distance from 1970, in the
// microseconds in which a datetime is kept.
func intervalMicros(c *compiler, args []*node) *node {
	interval := typeString
	interval.SourceType = "interval"
	return c.convert(args[0].as(interval), typeDatetime).as(typeBigint)
}
