package oldjobs

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
)

// table has rows of texts. The first field of a row is its id.
type table [][]string

// source makes the input of a job, and returns its reader.
type source struct {
	name, only string
	columns    []column
	make       func(j *job, types []string, rows table) rig.Side
}

// hasNull reports whether NULL can fill the other columns of a probe's row. In constants and
// in the text files of DataX the first value of each column does that, so it must fit all targets.
func (s source) hasNull(tool string) bool {
	return s.name != "stream" && (tool == flinkX || slices.Contains([]string{"mysql", "postgresql", "orc", "orcstar"}, s.name))
}

// target makes an empty target. It returns its writer, and a function that reads it after the run.
type target struct {
	name, only string
	// types has the target's type for each kind of column.
	types map[string]string
	make  func(j *job, types []string) (rig.Side, func(stdout string) table)
}

var sources = []source{
	{"mysql", "", mysqlColumns, func(j *job, types []string, rows table) rig.Side { return j.mysql.reader(j, types, rows) }},
	{"postgresql", "", postgresColumns, func(j *job, types []string, rows table) rig.Side { return j.postgres.reader(j, types, rows) }},
	{"txtfile", dataX, textColumns, textReader("txtfilereader", rig.Params{"nullFormat": `\N`})},
	{"ftp", "", textColumns, textReader("ftpreader", nil)},
	{"text", "", textColumns, textReader("hdfsreader", nil)},
	{"textstar", dataX, starColumns, textReader("hdfsreader", rig.Params{"column": []string{"*"}})},
	{"orc", "", typedColumns, typedReader("orc", nil)},
	{"orcstar", dataX, typedStarColumns, typedReader("orc", rig.Params{"column": []string{"*"}})},
	{"parquet", flinkX, typedColumns, typedReader("parquet", nil)},
	{"stream", "", constantColumns, streamReader},
}

var (
	untyped   = map[string]string{"text": "string"}
	hiveTypes = map[string]string{"text": "string", "int": "int", "bigint": "bigint", "float": "float", "double": "double",
		"decimal": "decimal(18,2)", "bool": "boolean", "boolOfText": "boolean", "date": "date", "datetime": "timestamp"}
	mysqlTypes = map[string]string{"text": "text", "tinyint": "tinyint", "int": "int", "bigint": "bigint", "float": "float", "double": "double",
		"decimal": "decimal(18,2)", "bool": "tinyint(1)", "boolOfText": "tinyint(1)", "date": "date", "datetime": "datetime(6)", "seconds": "datetime",
		"instant": "timestamp NULL", "time": "time(6)", "bytes": "blob"}
	postgresTypes = map[string]string{"text": "text", "int": "integer", "bigint": "bigint", "float": "real", "double": "float8",
		"decimal": "numeric(18,2)", "bool": "boolean", "boolOfText": "boolean", "date": "date", "datetime": "timestamp", "seconds": "timestamp(0)",
		"instant": "timestamptz", "time": "time", "bytes": "bytea"}
)

var targets = []target{
	{"mysql", dataX, without(mysqlTypes, "boolOfText"), mysqlWriter},
	{"mysql", flinkX, mysqlTypes, mysqlWriter},
	{"postgresql", dataX, postgresTypes, postgresWriter},
	// FlinkX loses all rows after the first one that PostgreSQL refuses, and a text column refuses none.
	{"postgresql", flinkX, map[string]string{"text": "text"}, postgresWriter},
	{"txtfile", dataX, untyped, fileWriter("txtfilewriter", rig.Params{"column": nil})},
	{"csv", dataX, untyped, fileWriter("txtfilewriter", rig.Params{"column": nil, "fileFormat": "csv", "nullFormat": "", "dateFormat": "yyyy/MM/dd HH:mm:ss.SSS"})},
	{"ftp", dataX, untyped, fileWriter("ftpwriter", rig.Params{"column": nil})}, // that of FlinkX hangs
	{"text", dataX, without(hiveTypes, "decimal"), fileWriter("hdfswriter", nil)},
	{"text", flinkX, hiveTypes, fileWriter("hdfswriter", nil)},
	{"orc", dataX, without(hiveTypes, "decimal", "date"), fileWriter("hdfswriter", rig.Params{"fileType": "orc"})},
	{"orc", flinkX, hiveTypes, fileWriter("hdfswriter", rig.Params{"fileType": "orc"})},
	{"parquet", flinkX, hiveTypes, fileWriter("hdfswriter", rig.Params{"fileType": "parquet"})},
	{"stream", dataX, untyped, func(*job, []string) (rig.Side, func(string) table) {
		return rig.Side{Name: "streamwriter", Parameter: rig.Params{"print": true, "fieldDelimiter": delimiter}}, split
	}},
}

// without removes the kinds with which a tool fails, or writes a file that cannot be read.
func without(types map[string]string, kinds ...string) map[string]string {
	types = maps.Clone(types)
	for _, kind := range kinds {
		delete(types, kind)
	}
	return types
}

func mysqlWriter(j *job, types []string) (rig.Side, func(string) table) {
	return j.mysql.writer(j, types)
}

func postgresWriter(j *job, types []string) (rig.Side, func(string) table) {
	return j.postgres.writer(j, types)
}

const delimiter = "|"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func names(n int) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprint("c", i)
	}
	return list
}

// database is a MariaDB or a PostgreSQL.
type database struct {
	plugin, url string
	execute     func(statement string) error
	// query returns the values of a query with one column.
	query func(statement string) ([]string, error)
	// literal is the SQL of a value, and text is a format that makes the SQL for the text of a column.
	literal func(typ, value string) string
	text    func(typ string) string
}

func (d *database) create(j *job, name string, types []string) {
	columns := names(len(types))
	for i, typ := range types {
		columns[i] += " " + typ
	}
	must(j.t, d.execute("DROP TABLE IF EXISTS "+name))
	must(j.t, d.execute(fmt.Sprintf("CREATE TABLE %s (%s)", name, strings.Join(columns, ", "))))
}

func (d *database) reader(j *job, types []string, rows table) rig.Side {
	d.create(j, "source", types)
	var tuples []string
	for _, row := range rows {
		values := make([]string, len(row))
		for i, value := range row {
			if values[i] = "NULL"; value != null {
				values[i] = d.literal(types[i], value)
			}
		}
		tuples = append(tuples, "("+strings.Join(values, ", ")+")")
	}
	must(j.t, d.execute("INSERT INTO source VALUES "+strings.Join(tuples, ", ")))
	return rig.Side{Name: d.plugin + "reader", Parameter: rig.Params{"username": "test", "password": "test", "column": names(len(types)),
		"connection": []rig.Params{{"jdbcUrl": []string{d.url}, "table": []string{"source"}}}}}
}

func (d *database) writer(j *job, types []string) (rig.Side, func(string) table) {
	d.create(j, "target", types)
	side := rig.Side{Name: d.plugin + "writer", Parameter: rig.Params{"username": "test", "password": "test", "column": names(len(types)),
		"batchSize": 1, "connection": []rig.Params{{"jdbcUrl": d.url, "table": []string{"target"}}}}}
	if j.tool == flinkX {
		side.Parameter["writeMode"] = "insert"
	}
	return side, func(string) table {
		columns := names(len(types))
		for i, typ := range types {
			columns[i] = fmt.Sprintf("COALESCE("+d.text(typ)+", '%s')", columns[i], null)
		}
		lines, err := d.query("SELECT CONCAT_WS('" + delimiter + "', " + strings.Join(columns, ", ") + ") FROM target")
		must(j.t, err)
		return split(strings.Join(lines, "\n"))
	}
}

// folder returns a new folder with the settings that lead a plugin to it.
func (j *job) folder(plugin string) (string, rig.Params) {
	if strings.HasPrefix(plugin, "ftp") {
		dir, err := j.ftp.NewFolder()
		must(j.t, err)
		return dir, rig.Params(j.ftp.Settings(dir)).And(rig.Params{"connectPattern": "PASV"})
	}
	dir := j.t.TempDir()
	if strings.HasPrefix(plugin, "hdfs") {
		return dir, rig.Params{"defaultFS": "file:///", "fileType": "text", "path": dir}
	}
	return dir, rig.Params{"path": dir}
}

// join returns the text of a file.
func (rows table) join(delimiter, nullText string) []byte {
	var text []byte
	for _, row := range rows {
		text = append(append(text, strings.ReplaceAll(strings.Join(row, delimiter), null, nullText)...), '\n')
	}
	return text
}

// split returns the rows of a text. It leaves out lines that do not begin with an id.
func split(text string) (rows table) {
	for line := range strings.SplitSeq(text, "\n") {
		row := strings.Split(line, delimiter)
		if _, err := strconv.Atoi(row[0]); err == nil {
			rows = append(rows, row)
		}
	}
	return rows
}

// indexed returns the setting column of a file reader.
func indexed(types []string) []rig.Params {
	columns := make([]rig.Params, len(types))
	for i, typ := range types {
		typ, format, hasFormat := strings.Cut(typ[strings.Index(typ, ">")+1:], ":")
		if columns[i] = (rig.Params{"index": i, "type": typ}); hasFormat {
			columns[i]["format"] = format
		}
	}
	columns[0]["type"] = "long"
	return columns
}

// named returns the setting column of a file writer.
func named(types []string) []rig.Params {
	columns := make([]rig.Params, len(types))
	for i, name := range names(len(types)) {
		typ, _, _ := strings.Cut(types[i], ">")
		columns[i] = rig.Params{"name": name, "type": typ}
	}
	return columns
}

func textReader(plugin string, more rig.Params) func(*job, []string, table) rig.Side {
	return func(j *job, types []string, rows table) rig.Side {
		dir, settings := j.folder(plugin)
		nullText := `\N`
		if j.tool == flinkX && plugin == "ftpreader" {
			nullText = ""
		}
		must(j.t, os.WriteFile(filepath.Join(dir, "rows"), rows.join("\t", nullText), 0o644))
		return rig.Side{Name: plugin, Parameter: settings.And(rig.Params{"fieldDelimiter": "\t", "column": indexed(types)}).And(more)}
	}
}

// typedReader lets a native job write the file.
func typedReader(format string, more rig.Params) func(*job, []string, table) rig.Side {
	return func(j *job, types []string, rows table) rig.Side {
		text, from := j.folder("hdfs")
		must(j.t, os.WriteFile(filepath.Join(text, "rows"), rows.join("\x01", null), 0o644))
		_, file := j.folder("hdfs")
		file["fileType"] = format
		j.native(rig.Side{Name: "hdfs", Parameter: from.And(rig.Params{"column": named(types), "nullFormat": null})},
			rig.Side{Name: "hdfs", Parameter: file})
		columns := indexed(types)
		if j.tool == flinkX {
			for i, name := range names(len(types)) {
				columns[i]["name"] = name
			}
		}
		return rig.Side{Name: "hdfsreader", Parameter: file.And(rig.Params{"column": columns}).And(more)}
	}
}

func streamReader(j *job, types []string, rows table) rig.Side {
	columns := make([]rig.Params, len(types))
	for i, name := range names(len(types)) {
		columns[i] = rig.Params{"type": types[i], "value": rows[0][i]}
		if j.tool == flinkX {
			columns[i]["name"] = name
		}
	}
	columns[0]["type"] = "long"
	count := map[string]any{dataX: 1, flinkX: []int{1}}[j.tool]
	return rig.Side{Name: "streamreader", Parameter: rig.Params{"column": columns, "sliceRecordCount": count}}
}

var instant = regexp.MustCompile(`\d{4,}-\d\d-\d\d [\d:.]{15}Z`)

// inToolZone shows the instants in a text as wall-clock times of the tools. FlinkX converts INT96 to
// UTC as weft does, but its files do not say from which zone.
func inToolZone(t *testing.T, text string) string {
	const layout = "2006-01-02 15:04:05.000000"
	return instant.ReplaceAllStringFunc(text, func(utc string) string {
		at, err := time.Parse(layout+"Z", utc)
		must(t, err)
		return at.Add(8 * time.Hour).Format(layout)
	})
}

func fileWriter(plugin string, more rig.Params) func(*job, []string) (rig.Side, func(string) table) {
	return func(j *job, types []string) (rig.Side, func(string) table) {
		dir, settings := j.folder(plugin)
		settings = settings.And(rig.Params{"fieldDelimiter": delimiter, "writeMode": "append", "column": named(types)})
		if j.tool == dataX || plugin == "hdfswriter" {
			settings["fileName"] = "out"
		}
		settings = settings.And(more)
		return rig.Side{Name: plugin, Parameter: settings}, func(string) (rows table) {
			must(j.t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
				if err != nil || entry.IsDir() || strings.Contains(path[len(dir):], "/.") {
					return err
				}
				if format := settings["fileType"]; format == "orc" || format == "parquet" {
					rows = append(rows, split(inToolZone(j.t, j.native(
						rig.Side{Name: "hdfs", Parameter: rig.Params{"path": "file://" + path, "fileType": format, "column": []string{"*"}}},
						rig.Side{Name: "print", Parameter: rig.Params{"fieldDelimiter": delimiter, "nullFormat": null}})))...)
					return nil
				}
				text, err := os.ReadFile(path)
				rows = append(rows, split(string(text))...)
				return err
			}))
			return rows
		}
	}
}
