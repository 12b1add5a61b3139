package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// addWhereFlag adds --where, which may be repeated. joined gets one condition that is true if all of them are.
func addWhereFlag(flags *pflag.FlagSet, joined *string, usage string) {
	flags.Var(&conditions{joined: joined}, "where", usage+"; several are joined with AND")
}

// conditions is the value of --where. It is a pflag.SliceValue, so hints repeat the flags as the user has written them.
type conditions struct {
	list   []string
	joined *string
}

func (c *conditions) Type() string             { return "stringArray" }
func (c *conditions) String() string           { return *c.joined }
func (c *conditions) GetSlice() []string       { return c.list }
func (c *conditions) Append(text string) error { return c.Set(text) }

// Set implements pflag.Value.
func (c *conditions) Set(text string) error {
	if slices.Contains(c.list, text) {
		return nil
	}
	return c.Replace(append(c.list, text))
}

// Replace implements pflag.SliceValue.
func (c *conditions) Replace(list []string) (err error) {
	c.list = list
	*c.joined, err = joinConditions(list)
	return err
}

// joinConditions leaves a single condition as it is, because its text identifies positions and syncs.
func joinConditions(list []string) (string, error) {
	if len(list) == 1 {
		return list[0], nil
	}
	var parts []string
	for i, condition := range list {
		condition = strings.TrimRight(condition, "; \t\r\n")
		if condition == "" { // an unset variable of a script
			return "", &repeatedFlagError{text: "--where is empty", hint: "remove it"}
		}
		if why := whyUnbalanced(condition); why != "" {
			return "", &repeatedFlagError{text: fmt.Sprintf("--where number %d cannot be joined with the others: %s", i+1, why),
				hint: "correct it, or write all conditions in one --where"}
		}
		if strings.Contains(condition, "${") { // the value of a variable may end with a comment
			parts = append(parts, "("+condition+"\n)")
		} else {
			parts = append(parts, sqltext.Parenthesize(condition))
		}
	}
	return strings.Join(parts, " AND "), nil
}

// whyUnbalanced says how a condition could reach out of its parentheses; "" if it cannot. The source is not known yet,
// so a backslash may or may not escape a quote.
func whyUnbalanced(condition string) string {
	for _, escapes := range []bool{false, true} {
		syntax := sqltext.Syntax{Quotes: "'\"`", Escapes: func(string, int) bool { return escapes }}
		if why := syntax.Unbalanced(condition); why != "" {
			return why
		}
	}
	return ""
}
