//go:build long

package kafka

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	broker  *cluster.Kafka
	admin   *kadm.Client
	shared  cluster.Shared
	program = rig.Program{Points: true}
	names   atomic.Int64
)

// brokerProperties let a test take rights away, and see a compaction soon.
const brokerProperties = `authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
super.users=User:ANONYMOUS
log.cleaner.backoff.ms=1000
`

func TestMain(m *testing.M) {
	var err error
	if broker, err = cluster.StartKafkaWith(context.Background(), brokerProperties); err != nil {
		log.Fatal(err)
	}
	if admin, err = kadm.NewOptClient(clientOptions()...); err != nil {
		log.Fatal(errors.Join(err, broker.Close()))
	}
	code := shared.Run(m)
	admin.Close()
	if err := errors.Join(program.Close(), broker.Close()); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func clientOptions(more ...kgo.Opt) []kgo.Opt {
	return append(more, kgo.SeedBrokers(broker.Addr), kgo.DisableClientMetrics(), kgo.MetadataMinAge(10*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }), kgo.RecordPartitioner(kgo.ManualPartitioner()))
}

func newName() string { return fmt.Sprint("t", names.Add(1)) }

// testTopic reaches a topic without the code of the plugin.
type testTopic struct {
	t    *testing.T
	name string
}

func newTopic(t *testing.T, partitions int) testTopic {
	return testTopic{t, newName()}.create(partitions)
}

func (p testTopic) url() string { return "kafka://" + broker.Addr + "/" + p.name }

func (p testTopic) client(more ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(clientOptions(append(more, kgo.DefaultProduceTopic(p.name))...)...)
	must(p.t, err)
	return client
}

func (p testTopic) await(what string, isTrue func(context.Context, *kadm.Client) bool) {
	p.t.Helper()
	client := kadm.NewClient(p.client())
	defer client.Close()
	must(p.t, cluster.Await(p.t.Context(), 30*time.Second, what, func(ctx context.Context) error {
		if !isTrue(ctx, client) {
			return errors.New("not yet")
		}
		return nil
	}))
}

func (p testTopic) create(partitions int) testTopic {
	client := kadm.NewClient(p.client())
	defer client.Close()
	_, err := client.CreateTopic(p.t.Context(), int32(partitions), 1, nil, p.name)
	must(p.t, err)
	p.awaitPartitions(partitions)
	return p
}

func (p testTopic) awaitPartitions(n int) {
	p.await("the partitions", func(ctx context.Context, c *kadm.Client) bool {
		ends, err := c.ListEndOffsets(ctx, p.name)
		return err == nil && ends.Error() == nil && len(ends[p.name]) == n
	})
}

// awaitMarkers waits for the markers of ended transactions, which the broker writes after its answer.
func (p testTopic) awaitMarkers() {
	p.await("the markers", func(ctx context.Context, c *kadm.Client) bool {
		ending, err := c.ListTransactions(ctx, nil, []string{"PrepareCommit", "PrepareAbort"})
		return err == nil && len(ending) == 0
	})
}

func (p testTopic) send(records ...*kgo.Record) testTopic {
	client := p.client()
	defer client.Close()
	must(p.t, client.ProduceSync(p.t.Context(), records...).FirstErr())
	return p
}

func (p testTopic) add(partition int32, values ...string) testTopic {
	var records []*kgo.Record
	for _, value := range values {
		records = append(records, &kgo.Record{Partition: partition, Value: []byte(value)})
	}
	return p.send(records...)
}

// begin leaves a record of partition 0 in an open transaction.
func (p testTopic) begin(value string) (end func(kgo.TransactionEndTry)) {
	client := p.client(kgo.TransactionalID(newName()), kgo.TransactionTimeout(rig.Timeout))
	must(p.t, client.BeginTransaction())
	must(p.t, client.ProduceSync(p.t.Context(), kgo.StringRecord(value)).FirstErr())
	return func(how kgo.TransactionEndTry) {
		defer client.Close()
		must(p.t, client.EndTransaction(p.t.Context(), how))
		p.awaitMarkers()
	}
}

// records returns what a consumer with read_committed sees.
func (p testTopic) records() (list []*kgo.Record) {
	p.awaitMarkers()
	client := p.client(kgo.ConsumeTopics(p.name), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(), kgo.FetchMaxWait(20*time.Millisecond))
	defer client.Close()
	ctx, cancel := context.WithTimeout(p.t.Context(), 20*time.Second)
	defer cancel()
	ends, err := kadm.NewClient(client).ListCommittedOffsets(ctx, p.name)
	must(p.t, errors.Join(err, ends.Error()))
	next := map[int32]int64{}
	for partition, end := range ends[p.name] {
		for next[partition] < end.Offset {
			fetched := client.PollFetches(ctx)
			must(p.t, fetched.Err())
			for _, record := range fetched.Records() {
				if next[record.Partition] = record.Offset + 1; !record.Attrs.IsControl() {
					list = append(list, record)
				}
			}
		}
	}
	return list
}

func (p testTopic) values() (list []string) {
	for _, record := range p.records() {
		list = append(list, string(record.Value))
	}
	return list
}

func (p testTopic) want(values ...string) {
	p.t.Helper()
	wantSame(p.t, p.values(), values)
}

// java runs a console tool of Kafka, and returns its lines.
func (p testTopic) java(class, input string, args ...string) []string {
	line := broker.Command(class, append(args, "--topic", p.name)...)
	var said strings.Builder
	command := exec.CommandContext(p.t.Context(), line[0], line[1:]...)
	command.Stdin, command.Stderr = strings.NewReader(input), &said
	output, err := command.Output()
	if err != nil {
		p.t.Fatal(err, said.String())
	}
	return strings.Split(strings.TrimSpace(string(output)), "\n")
}

func wantSame(t *testing.T, got, want []string) {
	t.Helper()
	got, want = slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))
	if !slices.Equal(got, want) {
		t.Fatalf("got %d: %.1500s\nwant %d: %.1500s", len(got), strings.Join(got, "\n"), len(want), strings.Join(want, "\n"))
	}
}

func numbered(format string, n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprintf(format, i))
	}
	return list
}

// user calls weft, always with the same home.
type user struct {
	*rig.Rig
	t   *testing.T
	env []string
}

func newUser(t *testing.T, env ...string) user {
	return user{rig.New(t, nil, nil, &program), t, append(env, "HOME="+t.TempDir(), "TZ=UTC")}
}

func (u user) start(args ...string) *rig.Running {
	return u.Start(u.t, rig.Call{Args: args, Env: u.env, Concurrent: true})
}

func (u user) says(code int, text string, args ...string) rig.Ran {
	u.t.Helper()
	ran := u.start(args...).Wait(u.t)
	ran.Want(u.t, code, text)
	return ran
}

func (u user) does(args ...string) rig.Ran {
	u.t.Helper()
	return u.says(0, "", args...)
}

// verifies also demands that the run has read its records back.
func (u user) verifies(args ...string) {
	u.t.Helper()
	if ran := u.does(append(args, "--setting=verify=checksum", "-o", "json")...); ran.Result(u.t).Verify != "checksum" {
		u.t.Errorf("not verified: %+v", ran)
	}
}

func (u user) saves(args ...string) (job string) {
	job = filepath.Join(u.t.TempDir(), "job.json")
	u.does(append(args, "--save", job)...)
	return job
}
