package remedy

// FileFlag is a flag that stands for one setting of a reader of files.
type FileFlag struct {
	Name, Key string
	// Value is set for a flag that takes none.
	Value string
	Usage string
}

// FileFlags are shared by weft copy, sync, diff, head and describe.
var FileFlags = []FileFlag{
	{Name: "delimiter", Key: "fieldDelimiter", Usage: "the `TEXT` between the fields of CSV, such as ';', '\\t' or whitespace; for the target, unless the source is a text file"},
	{Name: "encoding", Key: "encoding", Usage: "the `CHARSET` of text files, such as GB18030 or Windows-1252; for the target, unless the source is a text file"},
	{Name: "header", Key: "header", Value: "true", Usage: "the first row has the names of the columns (default: weft finds out)"},
	{Name: "no-header", Key: "header", Value: "false", Usage: "the first row is data"},
	{Name: "skip-rows", Key: "skipLines", Usage: "skip `N` title lines above the header of each file"},
	{Name: "skip-last-rows", Key: "skipLastLines", Usage: "skip `N` lines at the end of each file, such as totals"},
	{Name: "comment", Key: "commentPrefix", Usage: "skip the lines of CSV that begin with this `SIGN`, such as '#'"},
	{Name: "short-rows", Key: "shortRows", Value: "true", Usage: "read CSV rows without their last fields, which become NULL"},
	{Name: "sheet", Key: "sheet", Usage: "read the sheet of a workbook with this `NAME`"},
	{Name: "rows-path", Key: "rowsPath", Usage: "the `KEYS` that lead to the list of rows in a JSON object, such as result.items; a dot reads each object as one row"},
	{Name: "explode", Key: "explode", Usage: "make a row of each element of the JSON list at this `KEY`, with the keys of its parent"},
	{Name: "flatten", Key: "flatten", Value: "true", Usage: "make a column of each key of nested JSON objects, such as address_city"},
}

// asFileFlag spells a setting of the reader by its own flag; "" if it has none.
func (r Remedy) asFileFlag() string {
	for _, flag := range FileFlags {
		switch {
		case !r.Is(Reader(flag.Key, "")):
		case flag.Value == r.Value:
			return "--" + flag.Name
		case flag.Value == "":
			return "--" + flag.Name + " " + ShellWord(r.Value)
		}
	}
	return ""
}
