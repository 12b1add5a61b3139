package plugins

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Part names the rows of a target that one run loads, such as one day. It comes from the entries KEY=VALUE in the setting
// partition of a writer. It is empty if the run loads the whole target.
//
// A writer that can load a part says so in Traits.PartValues, and returns it in TargetInfo.Part. The engine then makes sure
// that each row has these values, and the ledger orders the loads of each part. The writer limits its Removal, CountRemoved
// and FindRows to the part, and sets Target.Partition.
type Part []PartValue

// PartValue is the value that all rows of a Part have in one column.
type PartValue struct {
	// Column and Value say which value a column has in all rows of the part.
	Column string `json:"column"`
	Value  string `json:"value"`
}

// PartPlace says where a target keeps the values of a Part. It is empty if its writer loads no Part.
type PartPlace string

// The places of the values.
const (
	// PartInRows means that the values are columns of the target. The engine adds those that the source lacks.
	PartInRows PartPlace = "rows"
	// PartInNames means that the values are in the name of a folder. The engine only checks those that the source has.
	PartInNames PartPlace = "names"
)

// SplitPartition divides the entries of a setting partition into the Part and all others, such as "region" or "day(created)".
// It refuses a value for anything but a name, as in toDate(at)=2026-03-01. A writer would take that entry for the layout of a
// new table, and load the whole target.
func SplitPartition(entries []string) (part Part, others []string, _ error) {
	var scanner expressionScanner // a flag cuts an expression at its commas, so one may go on in the next entry
	for _, entry := range entries {
		column, value, isValue := cutPartValue(entry)
		isUnsafe := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune(`'"\/`, r) }
		switch {
		case !isValue && scanner.givesValue(entry):
			return nil, nil, fmt.Errorf("%.100q is not COLUMN=VALUE: only the name of a column can have a value, and no expression", entry)
		case !isValue:
			others = append(others, entry)
		case value == "":
			return nil, nil, fmt.Errorf("partition key %q has an empty value", column)
		case strings.ContainsFunc(value, isUnsafe) || strings.TrimSpace(value) != value:
			return nil, nil, fmt.Errorf("the value in %.100q has a quote, a slash or a control character, or spaces around it", entry)
		case part.Has(column):
			return nil, nil, fmt.Errorf("partition key %q is given twice", column)
		default:
			part = append(part, PartValue{Column: column, Value: value})
		}
	}
	return part, others, nil
}

// PartitionColumns returns the entries of a setting partition without their values. They describe the layout of a new table.
func PartitionColumns(entries []string) []string {
	layout := slices.Clone(entries)
	for i, entry := range entries {
		if column, _, isValue := cutPartValue(entry); isValue {
			layout[i] = column
		}
	}
	return layout
}

// cutPartValue divides KEY=VALUE. An expression such as id % 2 == 0 has no such form.
func cutPartValue(entry string) (column, value string, isValue bool) {
	column, value, isValue = strings.Cut(entry, "=")
	isNoName := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return column, value, isValue && column != "" && !strings.ContainsFunc(column, isNoName) && !strings.HasPrefix(value, "=")
}

// expressionScanner follows the parentheses and quotes of an expression.
type expressionScanner struct {
	depth    int
	isQuoted bool
}

// givesValue reports whether the next piece of the expression has a single = outside of all parentheses and quotes.
func (s *expressionScanner) givesValue(piece string) bool {
	for i, r := range piece {
		switch {
		case r == '\'':
			s.isQuoted = !s.isQuoted
		case s.isQuoted:
		case r == '(':
			s.depth++
		case r == ')':
			s.depth--
		case r == '=' && s.depth <= 0:
			isOperator := strings.HasPrefix(piece[i+1:], "=") || i > 0 && strings.ContainsRune("=!<>", rune(piece[i-1]))
			if !isOperator {
				return true
			}
		}
	}
	return false
}

// Has reports whether the part gives a column its value. Case does not count.
func (p Part) Has(column string) bool {
	return slices.ContainsFunc(p, func(v PartValue) bool { return strings.EqualFold(v.Column, column) })
}

// String returns a text such as dt=2026-03-01/region=cn.
func (p Part) String() string {
	var entries []string
	for _, v := range p {
		entries = append(entries, v.Column+"="+v.Value)
	}
	return strings.Join(entries, "/")
}

// Partition returns the part as Target.Partition has it. It is empty for a whole target.
func (p Part) Partition() string {
	if len(p) == 0 {
		return ""
	}
	return "/" + p.String()
}

// Of names the part of a target in a message, as in "partition dt=2026-03-01 of table orders".
func (p Part) Of(target string) string {
	if len(p) == 0 {
		return target
	}
	return "partition " + p.String() + " of " + target
}

// Excludes reports whether no row can belong to both parts, because they give one column different values.
func (p Part) Excludes(other Part) bool {
	return slices.ContainsFunc(p, func(v PartValue) bool {
		return slices.ContainsFunc(other, func(w PartValue) bool {
			return strings.EqualFold(v.Column, w.Column) && !strings.EqualFold(v.Value, w.Value)
		})
	})
}

// NextDay returns the day after a value such as 2026-03-01. It returns "" for any other value.
func (v PartValue) NextDay() string {
	day, err := time.Parse(time.DateOnly, v.Value)
	if err != nil {
		return ""
	}
	return day.AddDate(0, 0, 1).Format(time.DateOnly)
}

// In returns the value as a column of the target stores it. It fails if the value does not fit. It also fails for a kind
// whose values no text names exactly, such as a float or an instant, and for a day in a column that has times of day.
func (v PartValue) In(c Column) (*Vector, error) {
	refuse := func(hint string, cause error) error {
		return &Error{Class: Fatal, Reason: ReasonSchema, Op: "partition " + Part{v}.String(), Hint: hint, Err: cause}
	}
	if !slices.Contains([]Kind{KindString, KindInt64, KindUint64, KindDecimal, KindDate, KindDatetime}, c.Kind) || c.Kind == KindDatetime && v.NextDay() != "" {
		return nil, refuse("choose a column of texts, whole numbers or dates", fmt.Errorf("column %q is %s", c.Name, c.SourceType))
	}
	converter, err := NewConverter(Column{Name: v.Column, Kind: KindString}, c, nil)
	if err != nil {
		return nil, refuse("", err)
	}
	var value Vector
	var refused Refusals
	value.Reset(KindString)
	value.AppendString(v.Value)
	refused.Reset(1)
	converter.Convert(&value, &refused)
	if refused.Len() > 0 || value.IsNull(0) || c.Kind == KindDate && v.NextDay() == "" { // the ledger knows a day by one spelling
		hint := "write the value as the table has it. For a day, ${yesterday} gives 20260301"
		if c.Kind == KindDate || c.Kind == KindDatetime {
			hint = "write a day as 2026-03-01, or as ${yesterday:yyyy-MM-dd}"
		}
		return nil, refuse(hint, fmt.Errorf("the value does not fit column %q, which is %s", c.Name, c.SourceType))
	}
	return &value, nil
}

// TextIn is In for a literal of SQL. The text has no quote and no backslash.
func (v PartValue) TextIn(c Column) (string, error) {
	value, err := v.In(c)
	if err != nil {
		return "", err
	}
	return string(AppendText(nil, value, 0, AnyScale)), nil
}
