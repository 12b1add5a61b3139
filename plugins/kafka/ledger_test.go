//go:build long

package kafka

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// openLedger returns the ledger of a topic, as a new process has it.
func (p testTopic) openLedger() *ledgerStore {
	w := &writer{session: session{Connection: new(p.connection())}, config: new(WriterConfig)}
	p.t.Cleanup(func() { must(p.t, w.Close()) })
	return w.ledgerStore()
}

func TestLedgerLosesNoChange(t *testing.T) {
	const processes, changes = 4, 10
	target := newTopic(t, 1)
	var all sync.WaitGroup
	for range processes {
		store := target.openLedger()
		all.Go(func() {
			for done := 0; done < changes; {
				text, revision, err := store.Get(t.Context(), "count")
				if count, _ := strconv.Atoi(text); err == nil {
					err = store.Put(t.Context(), "count", fmt.Sprint(count+1), revision)
				}
				if err == nil {
					done++
				} else if !errors.Is(err, ledger.ErrChanged) {
					t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	text, revision, err := target.openLedger().Get(t.Context(), "count")
	if text != fmt.Sprint(revision) || revision < processes*changes || err != nil { // a change that was overtaken at once counts twice
		t.Errorf("the count is %s at revision %d: %v", text, revision, err)
	}
}

func TestLedgerOutlastsACompaction(t *testing.T) {
	target := newTopic(t, 1)
	store, records := target.openLedger(), testTopic{t, ledgerTopicOf(target.name)}
	must(t, store.Put(t.Context(), "old", "first", 0))
	records.send(&kgo.Record{Key: []byte("old 1 late"), Value: []byte("second")})
	_, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "segment.ms", Value: new("1")}}, records.name)
	must(t, err)
	var revision int64
	records.await("a compaction", func(ctx context.Context, _ *kadm.Client) bool {
		must(t, store.Put(ctx, "busy", "text", revision))
		revision++
		return !slices.ContainsFunc(records.records(), func(r *kgo.Record) bool { return strings.HasPrefix(string(r.Key), "busy 1 ") && r.Value != nil })
	})
	later := target.openLedger()
	for name, want := range map[string]string{"old": "first 1", "busy": fmt.Sprint("text ", revision)} {
		if text, revision, err := later.Get(t.Context(), name); fmt.Sprint(text, " ", revision) != want || err != nil {
			t.Errorf("%s is %q at revision %d, want %s: %v", name, text, revision, want, err)
		}
	}
}

func TestIncrementContinuesInANewContainer(t *testing.T) {
	source, target := newTopic(t, 1).add(0, "a"), newTopic(t, 1).add(0, "other")
	command := []string{"copy", source.url(), target.url(), "--incremental=offset", "--append"}
	newUser(t).does(command...)
	source.add(0, "b")
	newUser(t).does(command...)
	target.want("other", "a", "b")
}

func TestTwoTargetsShareTheLedgerThatTheUserNames(t *testing.T) {
	source, targets, shared := newTopic(t, 1), []testTopic{newTopic(t, 1), newTopic(t, 1)}, newName()
	for _, value := range []string{"a", "b"} {
		source.add(0, value)
		for _, target := range targets {
			newUser(t).does("copy", source.url(), target.url(), "--incremental=offset", "--append", "--writer=ledgerTopic="+shared)
		}
	}
	topics, err := admin.ListTopics(t.Context())
	must(t, err)
	for _, target := range targets {
		target.want("a", "b")
		if !topics.Has(shared) || topics.Has(ledgerTopicOf(target.name)) {
			t.Errorf("the ledger of %s must be in %s alone: %v", target.name, shared, topics.Names())
		}
	}
}

func TestExpiredRecordsStayLoaded(t *testing.T) {
	source, target := newTopic(t, 1).add(0, "a"), newTopic(t, 1)
	night := func(run string) rig.Ran {
		return newUser(t).does("copy", source.url(), target.url(), "--append", "--run-id", run)
	}
	night("first")
	target.awaitMarkers()
	ends, err := admin.ListEndOffsets(t.Context(), target.name)
	must(t, err)
	_, err = admin.DeleteRecords(t.Context(), ends.Offsets())
	must(t, err)
	night("second")
	night("first").Want(t, 0, "nothing was moved")
	target.want("a")
}

func TestKilledAppendContinuesInANewContainer(t *testing.T) {
	for _, rows := range []int{10, 20_000} {
		c := holdCopy(t, rows, "--setting=verify=checksum")
		c.weft.Kill(t)
		c.Release(t)
		newUser(t).says(1, "--run-id "+c.run, c.command...)
		retry := append(c.command, "--run-id", c.run)
		if written := newUser(t).does(append(retry, "-o", "json")...).Result(t).RowsWritten; written != int64(rows) {
			t.Errorf("the retry counts %d of %d rows", written, rows)
		}
		c.does(retry...)
		c.target.want(c.values...)
		wantSame(t, groupsOf(t, c.run), nil)
	}
}

func TestExpiredCheckpointsAreRefusedInANewContainer(t *testing.T) {
	c := killCopy(t, 10_000)
	deleted, err := admin.DeleteGroups(t.Context(), groupsOf(t, c.run)...)
	must(t, errors.Join(err, deleted.Error()))
	other, retry := newUser(t), append(c.command, "--run-id", c.run)
	other.says(1, "--give-up "+c.run, retry...)
	other.says(0, "10000 written", append(retry, "--give-up", c.run)...)
}

func TestLedgersAreNoSource(t *testing.T) {
	target := newTopic(t, 1)
	must(t, target.openLedger().Put(t.Context(), "head", "text", 0))
	tables, err := tableSource{}.List(t.Context(), &ReaderConfig{Connection: target.connection()}, plugins.Setup{}, "")
	must(t, err)
	var names []string
	for _, table := range tables {
		if strings.Contains(table.Name+".", target.name+".") {
			names = append(names, table.Name)
		}
	}
	wantSame(t, names, []string{target.name})
}

// account is a user of the broker whose rights on the ledger of a topic can be taken away. Other tests need no login.
type account struct {
	user
	// ledgers begins the names of the topics that deny is about.
	ledgers string
}

func newAccount(t *testing.T, topic string) account {
	return account{newUser(t, "WEFT_TARGET_PASSWORD="+cluster.DatabasePassword), ledgerPrefix + topic}
}

func (a account) url(topic string) string {
	return "kafka+tls://" + cluster.DatabaseUser + "@" + broker.PasswordAddr + "/" + topic
}

// deny allows all operations but some.
func (a account) deny(operations ...kadm.ACLOperation) {
	rules := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Topics(a.ledgers).ResourcePatternType(kadm.ACLPatternPrefixed)
	}
	_, err := admin.DeleteACLs(a.t.Context(), rules().Allow().AllowHosts().Deny().DenyHosts().Operations(kadm.OpAny))
	must(a.t, err)
	_, err = admin.CreateACLs(a.t.Context(), rules().Allow("User:*").Operations(kadm.OpAll))
	must(a.t, err)
	if len(operations) > 0 {
		_, err = admin.CreateACLs(a.t.Context(), rules().Deny("User:"+cluster.DatabaseUser).Operations(operations...))
		must(a.t, err)
	}
	testTopic{t: a.t}.await("the rules", func(ctx context.Context, c *kadm.Client) bool {
		found, err := c.DescribeACLs(ctx, rules().Allow().AllowHosts().Deny().DenyHosts().Operations(kadm.OpAny))
		count := 0
		for _, result := range found {
			count += len(result.Described)
		}
		return err == nil && count == 1+len(operations)
	})
}

// The state folder of an account without rights is as that of weft 0.8.0.
func TestClosedLedgerLeavesTheStateFolder(t *testing.T) {
	source, target := newTopic(t, 1), newTopic(t, 1)
	a := newAccount(t, target.name+".")
	command := []string{"copy", source.url(), a.url(target.name), "--writer=ca=" + broker.CA, "--incremental=offset", "--append"}
	a.deny(kadm.OpAll)
	a.says(6, "allowLocalLedger", command...)
	command = append(command, "--setting=allowLocalLedger=true")
	var sent []string
	night := func(u user, place string, denied ...kadm.ACLOperation) {
		t.Helper()
		a.deny(denied...)
		sent = append(sent, fmt.Sprint("night", len(sent)))
		source.add(0, sent[len(sent)-1])
		ran := u.does(append(command, "--run-id", sent[len(sent)-1], "-o", "json")...)
		if got := gjson.Get(ran.Stdout, "ledger").Str; got != place || strings.Contains(ran.Stdout, "no place for a ledger") {
			t.Errorf("without %v the ledger is %q, want %q and no warning:\n%s", denied, got, place, ran.Stdout)
		}
		target.want(sent...)
	}
	inFolder, inTarget := string(job.LedgerInStateFolder), string(job.LedgerInTarget)
	night(a.user, inFolder, kadm.OpAll)
	night(a.user, inTarget)
	a.says(0, "", append(command, "--run-id=night0")...)
	night(a.user, inFolder, kadm.OpWrite)
	night(a.user, inFolder, kadm.OpRead)
	night(a.user, inTarget)
	night(newAccount(t, target.name).user, inTarget)
}

func TestIncrementWithoutALedgerNeedsItsPosition(t *testing.T) {
	source, target := newTopic(t, 1).add(0, "a"), newTopic(t, 1)
	a := newAccount(t, target.name+".")
	command := []string{"copy", source.url(), a.url(target.name), "--writer=ca=" + broker.CA, "--incremental=offset", "--append",
		"--setting=allowLocalLedger=true"}
	a.deny(kadm.OpAll)
	a.does(command...)
	source.add(0, "b")
	fresh := newAccount(t, target.name)
	fresh.says(2, "could add the same rows again", command...)
	target.want("a")
	a.does(command...)
	target.want("a", "b")
	fresh.does("position", "reset", fresh.saves(command...))
	fresh.does(command...)
	target.want("a", "b", "a", "b")
}

func TestRunThatWasKilledWithoutALedger(t *testing.T) {
	values, target, run := numbered("%020d", 10_000), newTopic(t, 1), newName()
	a := newAccount(t, target.name+".")
	command := []string{"copy", newTopic(t, 1).add(0, values...).url(), a.url(target.name), "--writer=ca=" + broker.CA, "--append",
		"--setting=unitBytes=65536", "--setting=allowLocalLedger=true", "--run-id", run}
	a.deny(kadm.OpAll)
	a.Hold(t)
	weft := a.start(command...)
	target.awaitOffsets(int64(len(values)))
	weft.Kill(t)
	a.Release(t)
	a.deny()
	newAccount(t, target.name).says(1, "with the state folder of that try", command...)
	a.does(command...)
	target.want(values...)
}

func TestAccountThatMayNotCreateTheLedger(t *testing.T) {
	source, target := newTopic(t, 1).add(0, "a"), newTopic(t, 1)
	a := newAccount(t, target.name+".")
	onCluster := func() *kadm.ACLBuilder { return kadm.NewACLs().Clusters().ResourcePatternType(kadm.ACLPatternLiteral) }
	for _, rule := range []*kadm.ACLBuilder{onCluster().Allow("User:*").Operations(kadm.OpAll), onCluster().Deny("User:" + cluster.DatabaseUser).Operations(kadm.OpCreate)} {
		_, err := admin.CreateACLs(t.Context(), rule)
		must(t, err)
	}
	a.deny(kadm.OpCreate)
	command := []string{"copy", source.url(), a.url(target.name), "--writer=ca=" + broker.CA, "--append", "--run-id=night"}
	a.says(6, "create topic "+ledgerTopicOf(target.name), command...)
	command = append(command, "--setting=allowLocalLedger=true")
	a.says(0, "1 written", command...)
	a.says(0, "nothing was moved", command...)
	target.want("a")
}

func TestDoctorPromisesNoRetryWithoutALedger(t *testing.T) {
	a := newAccount(t, "weft_doctor_")
	a.deny(kadm.OpAll)
	var result struct {
		Steps []struct{ Name, Outcome, Text string }
	}
	must(t, json.Unmarshal([]byte(a.does("doctor", "--target="+a.url(""), "--writer=ca="+broker.CA, "-o", "json").Stdout), &result))
	var withOneFolder []string
	for _, step := range result.Steps {
		if step.Outcome == "skipped" && strings.Contains(step.Text, "one state folder") {
			withOneFolder = append(withOneFolder, step.Name)
		}
	}
	wantSame(t, withOneFolder, []string{"repeated run id", "retry", "overlap"})
}

func TestNewFilesReachATopicOnce(t *testing.T) {
	inbox, target := t.TempDir(), newTopic(t, 1)
	for _, name := range []string{"a", "b"} {
		must(t, os.WriteFile(filepath.Join(inbox, name+".csv"), []byte("v\n"+name+"\n"), 0o644))
		newUser(t).does("copy", inbox+"/*.csv", target.url(), "--append", "--new-files")
	}
	target.want(`{"v":"a"}`, `{"v":"b"}`)
}
