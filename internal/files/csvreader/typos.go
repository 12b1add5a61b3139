package csvreader

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// sampledKeys are the keys in the sample of JSON files whose job lists its columns.
type sampledKeys struct {
	// isSeen has each listed key. unread has the keys that the job does not list.
	isSeen, unread map[string]bool
}

func newSampledKeys() *sampledKeys {
	return &sampledKeys{isSeen: map[string]bool{}, unread: map[string]bool{}}
}

// addUnread does nothing if k is nil.
func (k *sampledKeys) addUnread(key []byte) {
	if k != nil && len(k.unread) < maxColumns && !k.unread[string(key)] {
		k.unread[string(key)] = true
	}
}

// addListed takes the listed keys, and whether one file has each of them.
func (k *sampledKeys) addListed(keys []string, isSeen []bool) {
	for i, is := range isSeen {
		k.isSeen[keys[i]] = k.isSeen[keys[i]] || is
	}
}

// checkFields is plugins.SourceInfo.CheckFields.
func (r *Reader) checkFields(context.Context) error {
	if r.sampledKeys == nil {
		return nil
	}
	unread := slices.Sorted(maps.Keys(r.sampledKeys.unread))
	for _, listed := range slices.Sorted(maps.Keys(r.sampledKeys.isSeen)) {
		if r.sampledKeys.isSeen[listed] {
			continue
		}
		if at := slices.IndexFunc(unread, func(key string) bool { return spelling.IsSameWord(listed, key) }); at >= 0 {
			return fieldpath.Typo{Listed: listed, Found: unread[at]}.Refusal("the first rows")
		}
	}
	return nil
}
