package remedy

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Some hints have only a text: those of plugins that give no advice, those that were stored without it, and those that
// have passed through YARN or Kubernetes. This file alone may search such a text.

// remedyWords matches each remedy and each promise in such a text. Stored texts have these words, so they must not
// follow when a spelling changes.
var remedyWords = lazyregexp.New(`nothing was changed|start a new run|under a new --run-id|repeat the command|password` +
	`|weft resume (?P<runOfFlag>\S+) --(?P<flagOfRun>[a-z-]+)` +
	`|weft resume(?: (?P<run>[\w~-]*[A-Z\d~_-][\w~-]*(?:[./:+=@][\w~-]+)*))?` +
	`|--run-id (?P<id>[\w~-]*[\d~_-][\w~-]*(?:[./:+=@][\w~-]+)*)` +
	`|with --rebuild (?P<table>'[^']*'|[^\s,;]+)` +
	`|\B--(?P<flag>[a-z][a-z-]*)` +
	`|\bweft (?:check|clean|copy|diff|dirty|kill|list|logs|plan|position|run|status|submit|sync|verify)\b`)

// readPlainText finds the remedies in the text of a hint. No front end changes their words: a flag for a setting becomes a
// command, because the text does not tell where its value ends.
func readPlainText(hint string) plugins.Advice {
	if hint == "" {
		return None
	}
	var parts []plugins.AdvicePart
	end := 0
	for _, at := range remedyWords().FindAllStringSubmatchIndex(hint, -1) {
		group := func(name string) string {
			return string(remedyWords().ExpandString(nil, "${"+name+"}", hint, at))
		}
		start := at[0]
		if group("table") != "" {
			start += len("with ")
		}
		parts = append(parts, plugins.AdvicePart{Text: hint[end:start]}, partOfWords(hint[start:at[1]], group))
		end = at[1]
	}
	return joined(append(parts, plugins.AdvicePart{Text: hint[end:]}))
}

func partOfWords(words string, group func(name string) string) plugins.AdvicePart {
	if words == NothingChanged.String() {
		return NothingChanged.Parts()[0]
	}
	r := Remedy{Kind: kindCommand, Value: words}
	flag := plugins.RemedyKind(group("flagOfRun") + group("flag"))
	switch {
	case spellings[flag].isOfRun:
		r = Remedy{Kind: flag, Run: group("runOfFlag")}
	case strings.HasPrefix(words, "weft resume") && flag == "":
		r = Resume.Of(group("run"))
	case group("table") != "":
		r = Rebuild.To(strings.Trim(group("table"), "'"))
	case group("id") != "":
		r = RunID.To(group("id"))
	}
	for _, fixed := range []Remedy{NewRun, Resubmit, Repeat, Password} {
		if words == CommandLine.Words(fixed) {
			r = fixed
		}
	}
	return plugins.AdvicePart{Text: words, Remedy: plugins.Remedy(r)}
}
