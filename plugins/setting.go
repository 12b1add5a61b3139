package plugins

// Setting describes one setting for people and for programs that edit jobs. weft makes it from the
// field of a Config, from the value that the field has in a new Config, and from these tags:
//
//	doc:"..."            one or two sentences
//	level:"required"     a Level; the default is common. "hidden" accepts a key but does not show it
//	unless:"a,b"         keys that can take the place of a required one
//	values:"a,b"         the allowed values; weft:"anycase" allows them in any case
//	also:"c,d.*"         other spellings of these values; * stands for any characters
//	range:"1,256"        the smallest and the largest number; the second may be missing
//	default:"a"          what the zero value stands for
//	type:"..."           the Type of a field of type any, or with its own UnmarshalJSON
//	keys:"name,type"     the keys of a nested object that apply here; the others are hidden
//	when:"a=x,y b!=z"    the setting has an effect only if a is x or y, and b is not z. An empty value stands for a missing key,
//	                     and the key dialect for that of the job. weft reports a setting that has no effect
//
// The tags only describe: Config.Validate must check the values.
//
// In a struct that several configs share, a tag can have a suffix for one side, one plugin or both:
// doc.writer:"...", level.sqlite:"hidden", default.oracle.reader:"1". A blank field of a struct type
// describes the keys of the map before it.
type Setting struct {
	// Key is the path of the setting: "connection[].table".
	Key string `json:"key"`
	// Type is string, number, boolean, object, secret, duration or any, or several of them joined by
	// "or". A list comes last, and has the types of its elements: "string or list of strings or objects".
	Type string `json:"type"`
	// Integer says that a number has no fraction.
	Integer bool `json:"integer,omitempty"`
	// Level of a nested setting counts only if its object is there.
	Level Level `json:"level"`
	// Unless lists keys of the same object that can take the place of a required setting.
	Unless []string `json:"unless,omitempty"`
	// Default is the JSON of the value in a native job without the key. It is empty if that is the
	// zero value, or if weft works it out as Doc says.
	Default string `json:"default,omitempty"`
	// Values are the allowed values, if there is a fixed set. OtherValues are further spellings of
	// them, in which * stands for any characters. AnyCase says that their case does not matter.
	Values      []string `json:"values,omitempty"`
	OtherValues []string `json:"other_values,omitempty"`
	AnyCase     bool     `json:"any_case,omitempty"`
	// Min and Max limit a number; nil is no limit.
	Min *int64 `json:"min,omitempty"`
	Max *int64 `json:"max,omitempty"`
	// Aliases are other spellings of the key.
	Aliases []string `json:"aliases,omitempty"`
	// Ignored says that the key is accepted and has no effect.
	Ignored bool `json:"ignored,omitempty"`
	// Doc is the description, as plain text. For an ignored key it is the reason.
	Doc string `json:"doc,omitempty"`
}

// Level says who needs a setting.
type Level string

// The levels.
const (
	// LevelRequired is for settings that every job needs.
	LevelRequired Level = "required"
	// LevelCommon is for settings that many jobs have.
	LevelCommon Level = "common"
	// LevelAdvanced is for settings that few jobs need.
	LevelAdvanced Level = "advanced"
	// LevelOld is for settings that exist only for jobs of FlinkX and DataX.
	LevelOld Level = "old"
)

// Description is what users can know of a plugin. Its JSON is the output of `weft plugins show`.
type Description struct {
	// Name is what a job calls the plugin.
	Name string `json:"name"`
	// Summary says what it is for.
	Summary string `json:"summary"`
	// Reads and Writes say whether it can be a source and a target.
	Reads  bool `json:"reads"`
	Writes bool `json:"writes"`
	// Reader and Writer have the order of the config's fields. Nested settings follow their object.
	Reader []Setting `json:"reader_options,omitempty"`
	Writer []Setting `json:"writer_options,omitempty"`
	// Sample is a commented job that uses the plugin.
	Sample string `json:"sample,omitempty"`
}
