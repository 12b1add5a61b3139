package plugins

// AnyScale is the Scale of times whose source declares none, such as a text file. Each value is
// written with 0, 3 or 6 digits, as needed.
const AnyScale = -1

// Column describes one column of a batch, a source or a target. A plan fixes
// columns once per run; nobody recomputes them.
type Column struct {
	// Name is the column's name as its system spells it.
	Name string `json:"name"`
	// Kind says what the values are.
	Kind Kind `json:"kind"`
	// Precision is the total number of digits of a decimal; 0 if unbounded
	// or not a decimal.
	Precision int `json:"precision,omitempty"`
	// Scale is the number of digits after the point of a decimal, or of
	// fractional seconds (0 to 6, or AnyScale) of a time, datetime or timestamp.
	Scale int `json:"scale,omitempty"`
	// Length is the largest number of characters (string) or bytes (bytes),
	// 0 if unbounded or unknown; of an int64 or uint64 it is the width in
	// bytes, 1 to 8, 0 for 8 (a MySQL MEDIUMINT has 3).
	Length int `json:"length,omitempty"`
	// Bits is the number of digits of a string of bits: BIT(8) of MySQL, an
	// integer here, and bit(8) of PostgreSQL, a string of the digits 0 and 1,
	// have 8. It is -1 for any number of digits (bit varying), and 0 for all
	// other columns.
	Bits int `json:"bits,omitempty"`
	// Nested is the Hive type of a json column whose values are lists, maps or structs in the
	// system's own form, such as "array<int>"; "" for all other columns.
	Nested string `json:"nested,omitempty"`
	// List is not nil for the arrays of PostgreSQL, and for the lists of a target that takes them.
	List *List `json:"list,omitempty"`
	// IsUUID says that each text of a source's string column is a UUID.
	IsUUID bool `json:"uuid,omitempty"`
	// Nullable says that NULL may occur.
	Nullable bool `json:"nullable,omitempty"`
	// SourceType is the declared type in the system's own words, such as
	// "bigint(20) unsigned"; for people and error messages only.
	SourceType string `json:"sourceType,omitempty"`
	// Constant, if not nil, is the text of a value that every row gets
	// instead of one from the source.
	Constant *string `json:"constant,omitempty"`
	// Rules say how values are converted into this column of a target; "" is
	// weft's own way, which changes none.
	Rules Rules `json:"rules,omitempty"`
	// ReadAs, if not nil, is the type of a string column of a source. A Converter reads each text
	// as that type before it converts it, but keeps an empty text. Only FitSource sets it.
	ReadAs *Column `json:"readAs,omitempty"`
	// KeepsEmpty says that a column of a target takes an empty text, although it is no string.
	KeepsEmpty bool `json:"keepsEmpty,omitempty"`
	// MayHaveFraction says that an integer column of a source may have other numbers, as the documents of an index may. It
	// is read exactly if the target takes them; see FitSource.
	MayHaveFraction bool `json:"mayHaveFraction,omitempty"`
	// IsInferred says that a source has texts, and that its reader has only guessed their type. The
	// target then decides how they are read; see FitSource.
	IsInferred bool `json:"inferred,omitempty"`
	// HasCodes says that the sample of an inferred text has values such as 01067 or A-1, which no column of numbers holds.
	HasCodes bool `json:"hasCodes,omitempty"`
	// HasFirstValues says that the earlier files of the job had no rows, so that they could not show the type of an inferred column.
	HasFirstValues bool `json:"firstValues,omitempty"`
	// KeepsSpelling says that the texts of a source's column are meant as texts. A Converter refuses those that a
	// number would change, such as 007. The engine sets it.
	KeepsSpelling bool `json:"keepsSpelling,omitempty"`
	// SampledDigits is the precision that the sampled values of an inferred decimal need; otherwise 0.
	SampledDigits int `json:"sampledDigits,omitempty"`
	// Digits lets Map choose the type of a decimal by its values, if the target has none for all that it could have. The
	// engine sets it, and only for Map.
	Digits *Digits `json:"digits,omitempty"`
	// HasGrown says that a column of a source had a smaller type at the last sync. The engine sets it, and only for Map.
	HasGrown bool `json:"-"`
	// Sizing is set in a column of a target whose type Map has chosen in that way.
	Sizing *Sizing `json:"sizing,omitempty"`
	// Collation is set by the engine for a column of a source whose pseudonyms must be equal for all spellings of a value.
	Collation string `json:"collation,omitempty"`
	// KeepsNaN lets a reader deliver the words NaN, Infinity and -Infinity as decimals. The engine sets it.
	KeepsNaN bool `json:"keepsNaN,omitempty"`
	// ShowsOffset says that the text of an instant ends with its offset, in a string column of a target.
	// A run whose plan lacks it goes on writing instants without an offset.
	ShowsOffset bool `json:"showsOffset,omitempty"`
	// IsInline says that a json column of a target stands within a line of JSON. Its values lose their white space, and
	// the texts of arrays become lists.
	IsInline bool `json:"inline,omitempty"`
	// NameInFiles is how the files of a target spell Name. If it is empty, their format decides: JSON has lower case, as in Hive.
	NameInFiles string `json:"nameInFiles,omitempty"`
	// HasStandardTimes says that the Parquet files of a target store the times of this column as INT64, and not as Hive does.
	HasStandardTimes bool `json:"standardTimes,omitempty"`
	// Untyped says that each value of a string column has a type of its own, as in SQLite.
	Untyped bool `json:"untyped,omitempty"`
	// MayHaveBytes says that a string column has a type that its reader does not know. A target of bytes gets its values as
	// bytes, and so it does from an Untyped column. A plan does not store it, because the digests of a sync must not change.
	MayHaveBytes bool `json:"-"`
	// MayHaveOffset says that some values of a datetime column may end with an offset, as in SQLite. For a target of instants the
	// reader delivers instants, and takes the other values in the zone of the job. A plan does not store it either.
	MayHaveOffset bool `json:"-"`
	// Tagged says that the texts of an Untyped column show these types: 10, 1.5, x'41 and 'text. A text lacks its
	// quote if it cannot be taken for another type. Only FitSource sets it, in a source and its target.
	Tagged bool `json:"tagged,omitempty"`
}

// Rules name the conversions of another tool for one kind of target. They are part
// of the plan, so that every process of a run, and a later check of what it wrote,
// converts in the same way.
type Rules string

// RulesOf returns the rules that a job's dialect has for a target: "mysql",
// "postgresql", or "text" for text files.
func RulesOf(d Dialect, target string) Rules {
	if d == DialectNative || d == "" {
		return ""
	}
	return Rules(string(d) + "/" + target)
}
