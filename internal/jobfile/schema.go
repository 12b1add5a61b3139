package jobfile

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// schema is an object of JSON Schema.
type schema = map[string]any

// variablePattern matches a string with a variable, whose value the schema cannot know.
const variablePattern = `\$\{`

// Schema returns a JSON Schema of job files for these plugins. It has draft 7, which all editors know.
// It checks native jobs. Jobs of FlinkX and DataX pass, because their rules forgive nearly everything.
func Schema(list []plugins.Plugin) map[string]any {
	definitions := schema{}
	reader, readerNeeds := sideSchema(list, "reader", definitions)
	writer, writerNeeds := sideSchema(list, "writer", definitions)
	rule := withKeys(schema{"type": "object"}, jsonconfig.Describe(&ruleShape{}))
	if properties, ok := rule["properties"].(schema); ok {
		properties["transform"] = transformSchema(false)
	}
	tables := schema{"description": "Rules that select many tables. The first rule that matches a table takes it.",
		"type": "array", "minItems": 1, "items": rule}
	content := closed(schema{"reader": reader, "writer": writer, "tables": tables, "transform": transformSchema(true)}, "reader", "writer")
	// With rules, the settings are complete only for each table.
	content["if"], content["else"] = schema{"required": []string{"tables"}}, schema{"properties": schema{"reader": readerNeeds, "writer": writerNeeds}}
	content["patternProperties"] = schema{"^transformer$": schema{"maxItems": 0}}
	job := closed(schema{
		"content": schema{"description": "One reader and one writer.", "type": "array", "minItems": 1, "maxItems": 1, "items": content},
		"setting": withKeys(schema{"description": "How the job runs.", "type": []string{"object", "null"}}, jsonconfig.Describe(defaultShape())),
	}, "content")
	native := closed(schema{"$schema": true, "weft": true, "name": true, "description": true, scheduleKey: true, "job": job})
	native["patternProperties"] = schema{"^(core|entry)$": true}
	return schema{
		"$schema": "http://json-schema.org/draft-07/schema#", "title": "weft job", "definitions": definitions,
		"allowComments": true, "allowTrailingCommas": true, // for VS Code
		"type": "object", "required": []string{"job"},
		"properties": schema{
			"$schema":     schema{"description": "The file that `weft schema` has printed."},
			"weft":        schema{"description": "Makes this a native job. Without it weft follows the rules of FlinkX or DataX.", "anyOf": []any{schema{"const": 1}, schema{"type": "string", "pattern": "^1$|" + variablePattern}}},
			"name":        schema{"description": "The name of the job. Default: the file name without its extension.", "type": "string", "minLength": 1},
			"description": schema{"description": "A note for people. It has no effect."},
			scheduleKey: withKeys(schema{"description": "When the server of a team starts the job, and the values of its variables.",
				"type": []string{"object", "null"}}, jsonconfig.Describe(&Schedule{})),
			"job": schema{"description": "What the job reads and writes, and how it runs.", "type": "object", "required": []string{"content"}},
		},
		"if": schema{"required": []string{"weft"}}, "then": native,
	}
}

// closed is an object without other keys.
func closed(properties schema, required ...string) schema {
	return schema{"type": "object", "properties": properties, "additionalProperties": false, "required": append([]string{}, required...)}
}

// sideSchema lets the name select the parameters, which it adds to definitions. needs demands the required ones.
func sideSchema(list []plugins.Plugin, side string, definitions schema) (s, needs schema) {
	var names, summaries []string
	cases, required := []any{true}, []any{true} // they must not be empty
	patterns := []string{variablePattern}
	for _, p := range list {
		if side == "reader" && p.NewReader == nil || side == "writer" && p.NewWriter == nil {
			continue
		}
		stems := append([]string{p.Name}, p.Aliases...)
		for _, alias := range slices.Sorted(maps.Keys(aliases)) {
			if aliases[alias] == p.Name {
				stems = append(stems, alias)
			}
		}
		pattern := "^" + oneOf(stems, true) + oneOf([]string{sides[side][0], sides[side][1]}, true) + "?$"
		names, summaries, patterns = append(names, p.Name), append(summaries, p.Summary), append(patterns, pattern)
		parameter := withKeys(schema{}, jsonconfig.DescribeSide(p, side))
		definitions[p.Name+"-"+side] = parameter
		isPlugin := schema{"required": []string{"name"}, "properties": schema{"name": schema{"pattern": pattern}}}
		cases = append(cases, schema{"if": isPlugin, "then": schema{"properties": schema{"parameter": schema{"$ref": "#/definitions/" + p.Name + "-" + side}}}})
		if keys := parameter["allOf"]; keys != nil {
			delete(parameter, "allOf")
			required = append(required, schema{"if": isPlugin, "then": schema{"required": []string{"parameter"}, "properties": schema{"parameter": schema{"allOf": keys}}}})
		}
	}
	s = closed(schema{
		"name": schema{"description": "The plugin.", "type": "string",
			"anyOf": []any{schema{"enum": names, "enumDescriptions": summaries}, schema{"pattern": strings.Join(patterns, "|")}}},
		"parameter":  schema{"description": "The settings of the plugin.", "type": []string{"object", "null"}},
		"connection": schema{"description": "The name of a connection in a site file. It gives the plugin, the server and the login.", "type": "string"},
	})
	hasConnection := schema{"required": []string{"connection"}}
	s["allOf"], s["if"], s["else"] = cases, hasConnection, schema{"required": []string{"name"}}
	return s, schema{"if": hasConnection, "else": schema{"allOf": required}}
}

// withKeys adds the settings of an object to its schema. Aliases and hidden keys are patterns, so that
// editors accept them but do not offer them.
func withKeys(object schema, list []jsonconfig.Described) schema {
	properties, patterns := schema{}, schema{variablePattern: true}
	var required []any
	for _, d := range list {
		s, others := settingSchema(d), d.Aliases
		if d.Level == jsonconfig.LevelHidden {
			others = append(others, d.Key)
		} else {
			properties[d.Key] = s
		}
		if len(others) > 0 {
			patterns["^"+oneOf(others, false)+"$"] = s
		}
		if d.Level == plugins.LevelRequired {
			var choices []any
			for _, other := range list {
				if other.Key == d.Key || slices.Contains(d.Unless, other.Key) {
					for _, key := range append([]string{other.Key}, other.Aliases...) {
						choices = append(choices, schema{"required": []string{key}})
					}
				}
			}
			required = append(required, schema{"anyOf": choices})
		}
	}
	object["properties"], object["patternProperties"], object["additionalProperties"] = properties, patterns, false
	if required != nil {
		object["allOf"] = required
	}
	return object
}

func settingSchema(d jsonconfig.Described) schema {
	s := schema{"description": d.Doc}
	if d.Level == plugins.LevelOld {
		s["description"], s["doNotSuggest"] = "Only for jobs of FlinkX and DataX. "+d.Doc, true
	}
	if d.Ignored {
		s["description"], s["deprecationMessage"] = "No effect: "+d.Doc, "No effect: "+d.Doc
		return s
	}
	if json.Valid([]byte(d.Default)) {
		s["default"] = json.RawMessage(d.Default)
	}
	single, elements, isList := strings.Cut(d.Type, "list of ")
	if isList {
		s["items"] = withTypes(schema{}, d, elements)
		single += "array"
	}
	return withTypes(s, d, single)
}

// withTypes allows the types that a part of plugins.Setting.Type names. null means "not set" everywhere.
func withTypes(s schema, d jsonconfig.Described, names string) schema {
	types := []string{}
	for name := range strings.SplitSeq(names, " or ") {
		switch name = strings.TrimSuffix(name, "s"); name {
		case "string", "secret":
			types = append(types, "string")
			if len(d.Values) > 0 {
				all := slices.Concat(d.Values, d.OtherValues)
				s["anyOf"] = []any{schema{"enum": d.Values}, schema{"pattern": "^" + oneOf(all, d.AnyCase) + "?$|" + variablePattern}}
			} else if d.Loose {
				types = append(types, "number", "boolean")
			}
		case "duration":
			s["patternErrorMessage"] = `Expected a duration such as "90s" or "1h30m".`
			types, s["pattern"] = append(types, "string"), `^[-+]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h))+)$|`+variablePattern
		case "number", "boolean":
			if d.Integer {
				name = "integer"
			}
			if types = append(types, name); !strings.Contains(names, "string") {
				types, s["pattern"], s["patternErrorMessage"] = append(types, "string"), `^\$\{.*\}$`, "Expected a "+d.Type+", or a variable."
				if d.Loose {
					s["pattern"] = `^(-?\d*|true|false)$|` + variablePattern
				}
			}
		case "object":
			if types = append(types, name); d.Inner != nil {
				withKeys(s, d.Inner)
			}
		case "array":
			types = append(types, name)
		default:
			return s
		}
	}
	if d.Min != nil {
		s["minimum"] = *d.Min
	}
	if d.Max != nil {
		s["maximum"] = *d.Max
	}
	slices.Sort(types)
	s["type"] = append(slices.Compact(types), "null")
	return s
}

// oneOf returns a pattern for any of the words, in which * stands for any characters. JSON Schema has
// no flag that ignores the case.
func oneOf(words []string, anyCase bool) string {
	var b strings.Builder
	for _, c := range strings.Join(words, "|") {
		switch {
		case c == '|':
			b.WriteRune(c)
		case c == '*':
			b.WriteString(".*")
		case anyCase && unicode.IsLetter(c):
			b.WriteString("[" + string(unicode.ToLower(c)) + string(unicode.ToUpper(c)) + "]")
		default:
			b.WriteString(regexp.QuoteMeta(string(c)))
		}
	}
	return "(" + b.String() + ")"
}
