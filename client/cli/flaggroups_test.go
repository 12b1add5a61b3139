package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestHelpShowsEachFlagOnceInItsGroup(t *testing.T) {
	for _, verb := range []string{"copy", "sync"} {
		help := weft(t, nil, verb, "--help").stdout
		cmd, _, err := newRootCommand(&env{}).Find([]string{verb})
		if err != nil {
			t.Fatal(err)
		}
		var shown []string
		for _, match := range regexp.MustCompile(`(?m)^  (?:-\w,|   ) --([\w-]+)`).FindAllStringSubmatch(help, -1) {
			shown = append(shown, match[1])
		}
		if len(shown) == 0 || shown[0] != "table" || len(slices.Compact(slices.Sorted(slices.Values(shown)))) != len(shown) {
			t.Errorf("weft %s shows the flags %v", verb, shown)
		}
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			if slices.Contains(shown, flag.Name) == flag.Hidden {
				t.Errorf("weft %s --%s: hidden is %v, but the help has %v", verb, flag.Name, flag.Hidden, shown)
			}
		})
		if first := map[string]string{"copy": "allow-mass-delete", "sync": "deletes"}[verb]; !strings.Contains(help, "\nDeletes and overwrites:\n      --"+first+" ") {
			t.Errorf("the group of deletes of weft %s does not begin with --%s:\n%s", verb, first, help)
		}
	}
}

func TestFlagWithoutAGroupIsShown(t *testing.T) {
	flags := pflag.NewFlagSet("copy", pflag.ContinueOnError)
	flags.Bool("brand-new", false, "new")
	flags.Bool("append", false, "old")
	want := "\nCommon flags:\n      --append   old\n\nOther flags:\n      --brand-new   new\n"
	if got := groupedFlagsText(flags); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
