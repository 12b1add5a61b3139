package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

//go:embed kafka.xml
var kafkaPom string

// The classes of Kafka's console tools, for Kafka.Command.
const (
	KafkaProducer = "org.apache.kafka.tools.ConsoleProducer"
	KafkaConsumer = "org.apache.kafka.tools.consumer.ConsoleConsumer"
)

const kafkaProperties = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@{controller}
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
listeners=PLAINTEXT://{plain},SSL://{tls},SASL_SSL://{password},SASL_PLAINTEXT://{kerberos},CONTROLLER://{controller}
log.dirs={dir}/data
log.index.size.max.bytes=1048576
log.cleaner.dedupe.buffer.size=2097152
log.retention.ms=-1
num.network.threads=1
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
transaction.abort.timed.out.transaction.cleanup.interval.ms=500
group.initial.rebalance.delay.ms=0
auto.create.topics.enable=false
ssl.keystore.type=PEM
ssl.keystore.location={dir}/keystore.pem
sasl.kerberos.service.name=kafka
listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN
listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={security}.scram.ScramLoginModule required;
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={security}.scram.ScramLoginModule required;
listener.name.sasl_ssl.plain.sasl.jaas.config={security}.plain.PlainLoginModule required user_{user}="{secret}";
listener.name.sasl_plaintext.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \
  useKeyTab=true storeKey=true keyTab="{keytab}" principal="kafka/localhost";
`

// Kafka is one private broker. It creates no topic unasked.
type Kafka struct {
	// Addr and TLSAddr need no login.
	Addr, TLSAddr string
	// PasswordAddr has TLS, and takes DatabaseUser with DatabasePassword by SCRAM or PLAIN.
	PasswordAddr string
	// KerberosAddr has no TLS, and takes the users of KDC.
	KerberosAddr string
	// CA is the file of the authority that signed the broker's certificate.
	CA  string
	KDC *KDC

	box        *sandbox
	java, jars string
	properties string
}

// StartKafka starts a broker and its KDC on loopback.
func StartKafka(ctx context.Context) (*Kafka, error) { return StartKafkaWith(ctx, "") }

// StartKafkaWith is StartKafka with further lines for server.properties, which overrule the usual ones.
func StartKafkaWith(ctx context.Context, properties string) (*Kafka, error) {
	box, err := newSandbox("kafka")
	if err != nil {
		return nil, err
	}
	k := &Kafka{box: box, properties: properties, CA: box.path("ca.pem")}
	if k.KDC, err = StartKDC(ctx); err != nil {
		return nil, errors.Join(err, box.close())
	}
	for _, step := range []func(context.Context) error{k.fetch, k.configure, k.start} {
		if err := step(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("start Kafka: %w", err), k.Close())
		}
	}
	return k, nil
}

func (k *Kafka) fetch(ctx context.Context) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return err
	}
	k.java = j.java
	k.jars, err = pomClassPath(ctx, cache, j, kafkaPom)
	return err
}

func (k *Kafka) configure(ctx context.Context) error {
	var controller string
	for _, address := range []*string{&k.Addr, &k.TLSAddr, &k.PasswordAddr, &k.KerberosAddr, &controller} {
		port, err := k.box.ports.take()
		if err != nil {
			return err
		}
		*address = addr(port)
	}
	keytab, err := k.KDC.Keytab(ctx, "kafka", "kafka/localhost")
	if err = errors.Join(err, k.box.mkdirs("log", "tmp"), writeCertificates(k.box.dir)); err != nil {
		return err
	}
	key, keyErr := os.ReadFile(k.box.path("server.key"))
	certificate, err := os.ReadFile(k.box.path("server.pem"))
	text := strings.NewReplacer("{dir}", k.box.dir, "{controller}", controller, "{plain}", k.Addr, "{tls}", k.TLSAddr,
		"{password}", k.PasswordAddr, "{kerberos}", k.KerberosAddr, "{keytab}", keytab, "{user}", DatabaseUser,
		"{secret}", DatabasePassword, "{security}", "org.apache.kafka.common.security").Replace(kafkaProperties + k.properties)
	return errors.Join(keyErr, err, os.WriteFile(k.box.path("keystore.pem"), append(key, certificate...), 0o600),
		os.WriteFile(k.box.path("server.properties"), []byte(text), 0o600))
}

func (k *Kafka) start(ctx context.Context) error {
	file, login := k.box.path("server.properties"), "=[name="+DatabaseUser+",password="+DatabasePassword+"]"
	format := k.command("kafka.tools.StorageTool", "format", "-t", "d2VmdC10ZXN0LWNsdXN0ZQ", "-c", file,
		"--add-scram", "SCRAM-SHA-256"+login, "--add-scram", "SCRAM-SHA-512"+login)
	if _, err := commandOutput(ctx, k.box.dir, os.Environ(), format...); err != nil {
		return err
	}
	p := k.box.newProcess("kafka", k.command("-Djava.security.krb5.conf="+k.KDC.Conf, "kafka.Kafka", file), nil)
	if err := p.start(); err != nil {
		return err
	}
	return Await(ctx, readyLimit, "Kafka", func(context.Context) error {
		log, err := os.ReadFile(p.logPath)
		if err == nil && !strings.Contains(string(log), "Kafka Server started") {
			err = errors.New("its log reports no start")
		}
		return errors.Join(p.alive(), err)
	})
}

func (k *Kafka) command(args ...string) []string {
	own := []string{"-Xmx512m", "-Dfile.encoding=UTF-8", "-Djava.io.tmpdir=" + k.box.path("tmp"), "-cp", k.jars}
	return slices.Concat([]string{k.java}, quickStartFlags(), own, args)
}

// Command returns the command line of one of Kafka's tools, which connects to Addr.
func (k *Kafka) Command(class string, args ...string) []string {
	return append(k.command("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", class, "--bootstrap-server", k.Addr), args...)
}

// Close ends the broker and its KDC.
func (k *Kafka) Close() error { return errors.Join(k.box.close(), k.KDC.Close()) }
