package upgrade

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// LedgerLoadWithoutLease is how long a direct load counts as alive if it has no lease, and nothing can show its end. Only weft
// 0.7.0 has stored such loads. The time is shorter than a day, so that a run which was killed before an upgrade does not stop
// the next night. No usual clock is wrong by so much.
const LedgerLoadWithoutLease = 12 * time.Hour

// Beside the files of a table, weft 0.7.0 has given each text of a ledger a folder of its own, as .NAME/.v-000042. Today they
// are all in one folder. The folder of the head stays, because it has the mark that names the new place.

const ledgerHead = "head"

// IsLedgerRevision reports whether an entry of such a folder is a revision of its text. The mark is a folder or an empty file.
func IsLedgerRevision(text string, e fsys.Info) bool {
	return text != ledgerHead || !e.Dir && e.Size > 0
}

// LedgerTextsApart names the texts that still have files in folders of their own. The head is the last one. It takes the
// listings of the ledger's folder, and of that of the head.
func LedgerTextsApart(entries, ofHead []fsys.Info) (texts []string) {
	for _, e := range entries {
		if name, isHidden := strings.CutPrefix(e.Name, "."); isHidden && e.Dir && name != ledgerHead {
			texts = append(texts, name)
		}
	}
	if slices.ContainsFunc(ofHead, func(e fsys.Info) bool { return IsLedgerRevision(ledgerHead, e) }) {
		texts = append(texts, ledgerHead)
	}
	return texts
}

// MoveLedgerTexts lets copyText store each of these texts in its new place, and then removes its old files. Any number of runs
// can do that at the same time, if the texts keep their revisions.
func MoveLedgerTexts(ctx context.Context, files fsys.FS, dir string, texts []string, copyText func(name string) error) error {
	for _, name := range texts {
		if err := copyText(name); err != nil {
			return err
		}
		folder := path.Join(dir, "."+name)
		entries, err := files.List(ctx, folder)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, e := range entries {
			if IsLedgerRevision(name, e) {
				_ = files.Remove(ctx, path.Join(folder, e.Name)) // the next writer tries again
			}
		}
		if name != ledgerHead {
			_ = files.Remove(ctx, folder) // the same
		}
	}
	return nil
}

// SourceAddress leads from the servers of a source to the text with its positions. Up to weft 0.9.0, a ledger had a list of
// these for each job, and no index.
type SourceAddress struct {
	Servers   [][]string `json:"servers"`
	ServerIDs []string   `json:"server_ids"`
	// FirstServers give the name of the text with the positions.
	FirstServers [][]string `json:"first_servers"`
}

// SourceAddressesOf returns the name of that list, for the digest of a job without its servers.
func SourceAddressesOf(digest string) string { return "addresses-" + digest }
