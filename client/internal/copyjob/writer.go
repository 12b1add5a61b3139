package copyjob

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/keyvalue"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func (b *Builder) setWriter() error {
	t := b.To
	if b.Nested && t.Has("nestedJson") && slices.Contains([]string{"", "parquet", "orc", "avro"}, t.Format) {
		t.Settings["nestedJson"] = true
	}
	switch {
	case b.Format != "" && t.Format == "":
		return apierror.Usage("--format", "--reader fileType=... gives the format of files that are read", "%s has no formats of files", t.Provider.Name)
	case b.SingleFile && t.Settings["singleFile"] == nil:
		return apierror.Usage("--single-file", "end the target with a name such as orders.parquet or {table}.parquet", "the target is no file of Parquet or text")
	case b.Nested && t.Settings["nestedJson"] == nil:
		return apierror.Usage("--nested", "remove it", "the target is no JSON Lines, Parquet or ORC on a disk, HDFS or an object store, and no topic")
	case len(b.Partition) > 0 && !t.Has("partition"):
		return apierror.Usage("--partition", "put the day into the name of the target, as in /data/{table}/dt=2026-03-01 or orders-2026-03-01", "%s has no partitions", t.Provider.Name)
	case len(b.With) > 0 && !t.Has("createWith"):
		return apierror.Usage("--with", "", "%s cannot create tables with indexes and the like", t.Provider.Name)
	}
	if len(b.Partition) > 0 {
		t.Settings["partition"] = b.Partition
	}
	if slices.Contains(b.With, "schema") || slices.Contains(b.With, "all") {
		t.Settings["createWith"] = wholeParts(b.With)
	} else if len(b.With) > 0 {
		usual := []string{"key", "notNull", "comments"}
		t.Settings["createWith"] = append(usual, slices.DeleteFunc(slices.Clone(b.With), func(part string) bool { return slices.Contains(usual, part) })...)
	}
	if b.hasDefaultParts {
		t.SetDefault("createWith", t.Settings["createWith"])
	}
	for _, setting := range b.Writer {
		if key, _, _ := strings.Cut(setting, "="); b.Mode == plugins.LoadSync && t.Modes[b.Mode][key] != nil {
			return apierror.Usage("--writer", "remove it, or use weft copy", "a sync sets %s by itself", key)
		}
	}
	return t.SetAll(b.Writer)
}

// wholeParts returns one spelling for all lists with all or schema, so that equal jobs have equal digests.
func wholeParts(with []string) []string {
	parts := []string{"all"}
	if slices.Contains(with, "schema") {
		parts[0] = "schema"
	}
	if slices.Contains(with, "grants") {
		parts = append(parts, "grants")
	}
	return parts
}

func (b *Builder) setTypes() error {
	t := b.To
	var pairs []string
	for _, pair := range b.Types {
		key, typ, _ := strings.Cut(pair, "=")
		_, isJSON := t.Settings["types"].(json.RawMessage)
		switch {
		case !t.Has("types"):
			return apierror.Usage("--type", "--column 'NAME=cast(NAME as TYPE)' converts values", "%s has no declared types", t.Provider.Name)
		case key == "" || typ == "":
			return apierror.Usage("--type", "write 'price=decimal(12,2)' or 'tinyint(1)=boolean'", "%q needs a column or a type, = and the new type", pair)
		case slices.ContainsFunc(b.Types, func(other string) bool { return other != pair && strings.HasPrefix(other, key+"=") }):
			return apierror.Usage("--type", "remove one of them", "%s has two types", key)
		case isJSON:
			return apierror.Usage("--type", "remove one of them", "--writer types also sets the types")
		}
		pairs = append(pairs, "types."+pair)
	}
	always := func(string, any) bool { return true }
	return (&keyvalue.Editor{Flag: "--type", Known: t.KnownSettings(), IsFixed: always}).SetAll(t.Settings, pairs)
}

// nameTarget replaces {table} in the writer of a job with one table. The target gets the name that a rule would give it.
func (b *Builder) nameTarget() error {
	s, t := b.From, b.To
	if b.hasTables || !jobtext.HasPlaceholder(t.Settings) {
		return nil
	}
	if s.Table == "" || strings.ContainsAny(s.Table, "*?") {
		return t.Refuse("name it in the target's URL, or with --as", "the source gives its table no name")
	}
	settings := t.Connection.Settings()
	maps.Copy(settings, t.Settings)
	spec := job.Spec{Dialect: plugins.DialectNative, Writer: job.Side{Plugin: t.Provider.Name, Config: json.RawMessage(jobtext.Format(settings, ""))}}
	edits, err := spec.TargetEdits(b.Env.Registry, plugins.Table{Schema: s.Schema, Name: b.Spelled(s.Table)})
	if err != nil {
		return t.Refuse("name the table in the target's URL, or with --as", "%s", plugins.FindingOf("", err).Text)
	}
	for pointer, value := range edits {
		var list []string
		switch key := pointer[1:]; {
		case strings.Contains(key, "/"):
			return t.Refuse("write the name out", "{table} and {schema} cannot stand in %s", key)
		case string(value) == "null":
			delete(t.Settings, key)
		case json.Unmarshal(value, &list) == nil && len(list) == 1 && key == "table":
			t.Settings[key] = list[0]
		default:
			t.Settings[key] = value
		}
	}
	return nil
}
