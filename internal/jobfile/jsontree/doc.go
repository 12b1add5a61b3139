// Package jsontree reads JSON that people have written. It keeps the position of every value, so
// that a later error can point to it.
//
//	root, problems := jsontree.Parse(text, jsontree.Lenient)
//	channel := root.At("job.setting.speed.channel")
//
// It has two modes:
//
//   - Standard: RFC 8259, with comments (// and /* */) and a comma after the last element.
//   - Lenient: also what Gson's lenient reader and fastjson accept in FlinkX and DataX jobs: #
//     comments, single quotes, names and words without quotes, control characters in strings, and
//     octal escapes. It also accepts a missing comma in a list, like fastjson, and reports it.
//
// Parse does not stop at a mistake. It reports the mistake, assumes the most likely meaning and
// continues. It always returns a tree. If a Problem is Fatal, the tree is not what the author
// meant.
//
// A duplicate key is reported. The tree has both members, and Get returns the last one, as Gson
// and fastjson do. Numbers keep their text.
package jsontree
