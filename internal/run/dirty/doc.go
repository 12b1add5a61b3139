// Package dirty stores the dirty rows of a run in its run folder.
//
//	files := dirty.New(fs, "/runs/r1/dirty", attempt)
//	err := files.Add(ctx, dirty.Row{...})
//	name, err := files.Close() // "" if the unit has no dirty row
//
// Each unit with dirty rows has one file. It is closed before the unit is sealed, and the
// manifest of the unit names it. A dirty row therefore counts if and only if its unit is
// accepted. Files that no manifest names are ignored.
//
// A file has one JSON object for each row:
//
//	dirty/000012-000003-g000001-a02.jsonl   split 12, unit 3, generation 1, attempt 2
//
//	{"split":12,"unit":3,"row":1041,"stage":"write","column":"price",
//	 "code":"overflow","cause":"...","value":{"id":"7","price":"1e99"},"ts":"..."}
//
// Run, split, unit and row identify a dirty row. A repeated unit has the same ones. The
// value is the row as the reader delivered it, in the form of plugins.RawOf: all values are
// texts, NULL is null, and values longer than plugins.MaxRawValueBytes are cut.
package dirty
