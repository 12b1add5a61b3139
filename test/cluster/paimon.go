package cluster

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
)

var (
	//go:embed paimon.xml
	paimonPom string
	//go:embed PaimonJudge.java
	paimonJudge string
	//go:embed paimonhive.xml
	paimonHivePom string
	//go:embed PaimonInHive.java
	paimonInHive string
	//go:embed pypaimon.txt
	pyPaimonPackages []byte
)

// Paimon is a process with Paimon's Java library. It writes and reads tables on the local disk for the tests.
type Paimon struct {
	url string
	box *sandbox
}

// StartPaimon starts it on loopback.
func StartPaimon(ctx context.Context) (_ *Paimon, err error) {
	box, err := newSandbox("paimon")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start Paimon's library: %w", err), box.close())
		}
	}()
	port, err := box.ports.take()
	if err = errors.Join(err, box.mkdirs("log", "tmp")); err != nil {
		return nil, err
	}
	flags := slices.Concat(quickStartFlags(), hiveOpens(), []string{"-Djava.io.tmpdir=" + box.path("tmp")})
	java, err := javaProgram(ctx, findJVM, paimonPom, "PaimonJudge", paimonJudge, flags...)
	if err != nil {
		return nil, err
	}
	p := box.newProcess("paimon", append(java, fmt.Sprint(port)), []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC"})
	if err := p.start(); err != nil {
		return nil, err
	}
	judge := &Paimon{url: "http://" + addr(port), box: box}
	return judge, Await(ctx, readyLimit, "Paimon's library", func(ctx context.Context) error {
		_, err := judge.Script(ctx, box.dir)
		return errors.Join(p.alive(), err)
	})
}

// Script lets the library work on the table in a folder, and returns the output. Each command has arguments in JSON:
//
//	create {"id":"BIGINT"}, {"primary-key":"id"}   the columns and the options
//	add "name", "INT"                              also drop "name", rename "name", "other", and retype "name", "BIGINT"
//	set "option", "value"                          force also sets an option that does not fit the table
//	write [1,"a"], [2,"b"]                         commits rows; delete takes whole rows too
//	compact                                        compacts each bucket fully
//	stream [1,"a"]                                 commits rows by a writer that stays open; stream-compaction lets it compact
//	finish [1,"a"]                                 ends that writer with a last commit; stop ends it without one
//	truncate "key", "value"                        empties a partition
//	expire                                         removes all snapshots but the latest
//	tag "name"                                     also untag "name", and branch "name", "tag"
//	consume "name", 7                              sets the next snapshot of a consumer
//	rollback 7
//	read                                           prints each row as a JSON object; nothing for a missing table
//	read "scan.tag-name", "name"                   does so with an option, or with "branch"
//	schema, snapshots, files                       print the schema, each id and kind, or each bucket and level
//	check                                          fails unless each key is in its partition and bucket, and in order
//	filters                                        fails unless a filter for each value finds its row
func (p *Paimon) Script(ctx context.Context, folder string, commands ...string) (output []string, _ error) {
	script := strings.NewReader(strings.Join(commands, "\n"))
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url+"/?"+url.QueryEscape(folder), script)
	if err != nil {
		return nil, err
	}
	response, err := loopback.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && json.Unmarshal(body, &output) != nil {
		err = fmt.Errorf("the Java library fails on %s: %.2000s", folder, body)
	}
	return output, err
}

// Close ends the process.
func (p *Paimon) Close() error { return p.box.close() }

// PaimonInHive asks the connector of Paimon for Hive 3 one question, and returns the lines of its answer:
//
//	options                       each option of Paimon as name=default
//	serde FOLDER NAMES TYPES...   for each list of types, "accepted" or why the SerDe refuses it as the entry of that table
func PaimonInHive(ctx context.Context, question ...string) ([]string, error) {
	java, err := JavaProgram(ctx, paimonHivePom, "PaimonInHive", paimonInHive)
	if err != nil {
		return nil, err
	}
	answer, err := commandOutput(ctx, "", os.Environ(), append(java, question...)...)
	return strings.Split(strings.TrimSpace(string(answer)), "\n"), err
}

// PyPaimon returns an interpreter that has pypaimon.
func PyPaimon(ctx context.Context) (string, error) { return pythonWith(ctx, pyPaimonPackages) }
