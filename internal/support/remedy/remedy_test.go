package remedy

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestAgainAfterDiffersFromEarlierKeys(t *testing.T) {
	for want, keys := range map[string][]string{"--again 1": {"", "monday"}, "--again 8": {"7", "2"}} {
		if got := AgainAfter(keys...).String(); got != want {
			t.Errorf("after %q: %s, want %s", keys, got, want)
		}
	}
}

func TestForJobChangesOnlyCommands(t *testing.T) {
	hint := Hint("JOB: add %s, or call %s", Table.To(AnyJob), Command("position set", AnyJob, "--at", "5"))
	if got, want := ForJob(hint, "a.json --cluster").String(), "JOB: add --table JOB, or call weft position set a.json --cluster --at 5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEachFrontEndHasItsOwnWords(t *testing.T) {
	for r, want := range map[Remedy][3]string{
		Upsert:                     {"--upsert", `"writeMode": "update" in the writer`, "--update-key COLUMNS --update-mode allowinsert"},
		Key.Named("idColumn"):      {"--key", "idColumn", "--update-key"},
		Deletes.To("mark"):         {"--deletes mark", `"sync": {"deletes": "mark"} in the writer`, "--writer sync.deletes=mark"},
		Type.To("column a=text"):   {"--type 'column a=text'", `"types": {"column a": "text"} in the writer`, "--writer 'types.column a=text'"},
		Column.To("a=b").For("t"):  {"--column t.a=b", `"columns": {"a": "b"} in the transform of the rule for t`, "--query"},
		Reader("sheet", ""):        {"--sheet", "sheet", "--reader sheet"},
		Writer("partitions", "N"):  {"--writer partitions=N", `"partitions": N in the writer`, "--writer partitions=N"},
		Slots.To("1"):              {"--slots 1", `"speed": {"channel": 1} in setting`, "--num-mappers 1"},
		TakeOver:                   {"--take-over", "--take-over", "--writer sync.takeOver=true"},
		ErrorLimit.To("N").Of("r"): {"weft resume r --error-limit N", "weft resume r --error-limit N", "weft resume r --error-limit N"},
	} {
		if got := [3]string{CommandLine.Words(r), JobFile.Words(r), Sqoop.Words(r)}; got != want {
			t.Errorf("%s: %q, want %q", r, got, want)
		}
	}
	for kind := range spellings {
		if JobFile.Words(Remedy{Kind: kind, Key: "key"}) == "" || Sqoop.Words(Remedy{Kind: kind}) == "" {
			t.Errorf("%s has no words in some front end", kind)
		}
	}
}

func TestAdviceTravelsAsJSON(t *testing.T) {
	hint := Hint("%s; 100%% of %.3q need %s, or %[3]s", NothingChanged, "orders", Upsert)
	text, err := json.Marshal(hint)
	var back plugins.Advice
	if err != nil || json.Unmarshal(text, &back) != nil || back != hint || !back.NothingChanged() {
		t.Fatalf("%s comes back as %s: %v", text, back, err)
	}
	if want := `nothing was changed; 100% of "ord" need --upsert, or --upsert`; back.String() != want {
		t.Errorf("%s, want %s", back, want)
	}
}

// A plugin of 0.6.0 may change the Hint of an error that has advice.
func TestChangedHintOutranksItsAdvice(t *testing.T) {
	if got, advice := JobFile.Respell("ask the owner", Hint("add %s", Upsert)); got != "ask the owner" || advice != None {
		t.Errorf("%q with %q", got, advice)
	}
}

func TestSecretsLeaveNoPart(t *testing.T) {
	for _, secret := range []string{"hush", "add --reader"} { // the second spans two parts
		hint, advice := Hint("add %s", Reader("url", "hush")).Fields()
		hint, advice = Masked(hint, advice, func(text string) string { return strings.ReplaceAll(text, secret, "***") })
		if text, _ := json.Marshal(advice); strings.Contains(hint+string(text), secret) {
			t.Errorf("%s and %s have %s", hint, text, secret)
		}
	}
}

func TestHintsOfReleasesAreRead(t *testing.T) {
	for hint, want := range map[string][]Remedy{
		"weft resume night --error-limit N continues without these rows":       {ErrorLimit.Of("night")},
		"correct the causes, then weft resume a-1 repeats only these tables":   {Resume.Of("a-1")},
		"weft resume continues it. Or run it once with --take-over":            {Resume, TakeOver},
		"to rebuild the table, run it once with --rebuild 'a b'":               {Rebuild.To("a b")},
		"repeat the command with --run-id a-1, or submit under a new --run-id": {Repeat, RunID.To("a-1"), Resubmit},
		"a table with a key has no such limit":                                 nil,
	} {
		read := Of(hint, None)
		isSame := slices.EqualFunc(read.Remedies(), want, func(a plugins.Remedy, b Remedy) bool { return Remedy(a) == b })
		if !isSame || JobFile.Spell(read).String() != hint {
			t.Errorf("%s has %v, and reads %s", hint, read.Remedies(), JobFile.Spell(read))
		}
	}
}

func TestClauses(t *testing.T) {
	hint := Hint("%s; correct the rows, then %s. Or add %s", NothingChanged, Resume.Of("r"), Upsert)
	for want, got := range map[string]plugins.Advice{
		"nothing was changed; correct the rows":                 BeforeCommands(hint),
		"correct the rows, then weft resume r. Or add --upsert": Withdraw(hint, ""),
		"Or add --upsert":     FromSentence(hint, Upsert),
		"name it in idColumn": BeforeCommands(JobHint("name it in %s", Key.Named("idColumn"))),
	} {
		if got.String() != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
