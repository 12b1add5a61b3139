package fileurl

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// formats and codecs are found by the file extension.
var (
	formats = map[string]string{".csv": "csv", ".txt": "csv", ".tsv": "tsv", ".jsonl": "jsonl", ".ndjson": "jsonl", ".json": "jsonl",
		".orc": "orc", ".parquet": "parquet", ".avro": "avro", ".xlsx": "xlsx"}
	codecs = map[string]string{".gz": "gzip", ".zst": "zstd", ".bz2": "bzip2", ".lzo": "lzop", ".zip": "zip"}
)

// name is the last part of a path.
type name struct {
	stem, extension, format, codec string
	hasExtension                   bool
}

func nameOf(location string) name {
	n := name{stem: path.Base(location)}
	if n.stem == "." || n.stem == ".." || n.stem == "/" {
		return name{}
	}
	if strings.HasSuffix(location, "/") {
		return n
	}
	if n.codec = codecs[strings.ToLower(path.Ext(n.stem))]; n.codec != "" {
		n.stem = strings.TrimSuffix(n.stem, path.Ext(n.stem))
	}
	extension := path.Ext(n.stem)
	n.format, n.hasExtension = formats[strings.ToLower(extension)], extension != "" || n.codec != ""
	n.stem, n.extension = strings.TrimSuffix(n.stem, extension), strings.ToLower(extension)
	return n
}

// Source returns the address of files to read, without settings. A path with an extension or a pattern is one table.
func Source(location string) plugins.Address {
	n := nameOf(location)
	return plugins.Address{Table: n.stem, IsFolder: !n.hasExtension && !strings.ContainsAny(n.stem, "*?[")}
}

// IsBinary reports whether the extension of a path names a format without lines, such as Parquet.
func IsBinary(location string) bool {
	return !(&Target{Address: plugins.Address{Format: nameOf(location).format}}).IsText()
}

// Target is where and how files are written.
type Target struct {
	plugins.Address
	// Folder receives the files. File is the name of the only one; empty if there may be several.
	Folder, File string
	// Codec is the compression that the name asks for.
	Codec string
}

// IsText reports whether the files have lines.
func (t *Target) IsText() bool {
	return t.Format != "orc" && t.Format != "parquet" && t.Format != "avro" && t.Format != "xlsx"
}

// IsJSON reports whether the files are JSON Lines, or JSON arrays. Only the format json asks for arrays: the extension .json
// stands for JSON Lines.
func (t *Target) IsJSON() bool { return t.Format == "jsonl" || t.Format == "json" }

const formatHint = "end the name of the file with .csv, .tsv, .jsonl, .xlsx, .avro, .orc or .parquet"

// wrongFormat returns an error with a hint of its own, because the rest of the URL is right.
func wrongFormat(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// TargetOf reads a path that may be written. A name with an extension is one file, and a slash at the end makes a folder
// with one folder for each table. usual is the default format.
func TargetOf(location string, r plugins.URLRequest, usual string) (Target, error) {
	n := nameOf(location)
	if (!n.hasExtension || n.stem == "") && r.Table != "" {
		location = strings.TrimSuffix(location, "/") + "/" + r.Table
		if n = nameOf(location); n.format == "" { // a dot in the name of a table
			n = name{}
		}
		if n.format == "" && r.Format == "xlsx" { // a table is one workbook, not a folder of parts
			location += ".xlsx"
			n = nameOf(location)
		}
	}
	t := Target{Folder: location, Codec: n.codec}
	t.Format, t.IsFolder = cmp.Or(r.Format, n.format, usual), !n.hasExtension
	if !strings.HasSuffix(location, "/") {
		t.Table = n.stem
	}
	switch {
	case t.Format != "csv" && t.Format != "tsv" && !t.IsJSON() && t.IsText():
		return t, wrongFormat(formatHint, "weft writes csv, tsv, json, jsonl, xlsx, avro, orc and parquet, not %s", t.Format)
	case n.hasExtension && n.format == "" && r.Format == "":
		return t, wrongFormat(formatHint, "the file extension names no format: give the format, or end the name of a folder with a slash")
	case n.format != "" && n.format != t.Format && !strings.HasSuffix(strings.ToLower(location), ".txt") && n.extension != "."+t.Format:
		return t, wrongFormat("change one of them", "the file extension means %s, but the format is %s", n.format, t.Format)
	case n.codec == "zip" || n.codec != "" && !t.IsText():
		return t, wrongFormat("remove the last file extension; text files may end with .gz, .zst or .bz2", "weft does not pack %s files with %s", t.Format, n.codec)
	case n.hasExtension && (t.IsText() || t.Format == "xlsx" || t.Format == "avro" || r.SingleFile && t.Format == "parquet"): // otherwise the name is that of a folder
		i := strings.LastIndexByte(location, '/')
		t.Folder, t.File = cmp.Or(location[:i+1], "."), location[i+1:]
	}
	t.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: {"writeMode": "nonConflict"}, plugins.LoadReplace: {"writeMode": "overwrite"},
		plugins.LoadSync: {"writeMode": "sync"}}
	if t.File == "" {
		t.Modes[plugins.LoadAppend] = nil
	}
	t.Settings = plugins.Settings{"path": t.Folder}
	for key, value := range map[string]string{"singleFile": t.File, "compress": t.Codec} {
		if value != "" {
			t.Settings[key] = value
		}
	}
	switch t.Format {
	case "tsv":
		t.Settings["fieldDelimiter"], t.Settings["header"] = "\t", true
	case "csv":
		t.Settings["header"] = true
	case "json":
		t.Settings["jsonArray"] = true
	case "orc", "parquet", "avro", "xlsx":
		t.Settings["fileType"] = t.Format
	}
	return t, nil
}
