package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
)

// A flag that is given twice must not lose its first value unnoticed. A list collects its values. Any other flag refuses
// a second value that differs, unless it is a switch or one of jobsetting.RepeatableFlags.

// refuseRepeatedFlags applies this rule to a command and to those below it.
func refuseRepeatedFlags(cmd *cobra.Command) {
	harmless := jobsetting.RepeatableFlags()
	guard := func(flag *pflag.Flag) {
		_, isList := flag.Value.(pflag.SliceValue)
		isSwitch := flag.Value.Type() == "bool"
		isOverridable := slices.Contains(harmless, flag.Name) || slices.Contains(harmless, cmd.Name()+" "+flag.Name)
		if !isList && !isSwitch && !isOverridable {
			flag.Value = &singleValue{Value: flag.Value, flag: flag}
		}
	}
	cmd.Flags().VisitAll(guard)
	cmd.PersistentFlags().VisitAll(guard)
	for _, below := range cmd.Commands() {
		refuseRepeatedFlags(below)
	}
}

// singleValue is the value of a flag that takes only one.
type singleValue struct {
	pflag.Value
	flag *pflag.Flag
}

// Set implements pflag.Value.
func (v *singleValue) Set(text string) error {
	old := v.String()
	wasBare := v.flag.NoOptDefVal != "" && old == v.flag.NoOptDefVal // as in --history --history=now
	if err := v.Value.Set(text); err != nil || !v.flag.Changed || wasBare || v.String() == old {
		return err
	}
	hint := "remove one of them"
	if more := severalValues[v.flag.Name]; more != "" {
		hint += "; " + more
	}
	return &repeatedFlagError{text: fmt.Sprintf("--%s is given twice with different values, and takes only one", v.flag.Name), hint: hint}
}

// severalValues says how to get what a repeated flag may have meant.
var severalValues = map[string]string{
	"incremental": "for several tables write --incremental orders.id,events.created_at",
	"subset":      "a subset starts at one table, and --subset-whole adds all rows of others",
	"table":       "a pattern such as '(orders|items)' selects several tables",
}

// repeatedFlagError shows no value, because that may be a password.
type repeatedFlagError struct{ text, hint string }

func (e *repeatedFlagError) Error() string { return e.text }
