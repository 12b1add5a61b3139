package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

const mongoPackage = "mongodb=8.0.23"

// MongoDB is a private replica set with one member. It checks a login, but needs none.
type MongoDB struct {
	Addr string
	// CA is the file of the authority that has signed the certificate of StartGuardedMongoDB.
	CA  string
	box *sandbox
}

// StartMongoDB starts a server on loopback.
func StartMongoDB(ctx context.Context) (*MongoDB, error) { return startMongoDB(ctx, nil) }

// StartSecondary adds the second member to the replica set. It has no vote, so the first one does not depend on it.
func (m *MongoDB) StartSecondary(ctx context.Context) (*MongoDB, error) { return startMongoDB(ctx, m) }

// StartGuardedMongoDB starts a single server that needs TLS and a login. Its first user can be created without one.
func StartGuardedMongoDB(ctx context.Context) (*MongoDB, error) {
	m, p, err := launchMongod(ctx, func(box *sandbox) ([]string, error) {
		err := writeCertificates(box.dir)
		key, keyErr := os.ReadFile(box.path("server.key"))
		certificate, readErr := os.ReadFile(box.path("server.pem"))
		return []string{"--auth", "--tlsMode", "requireTLS", "--tlsCertificateKeyFile", box.path("both.pem"), "--tlsCAFile", box.path("ca.pem"),
			"--tlsAllowConnectionsWithoutCertificates"}, errors.Join(err, keyErr, readErr, os.WriteFile(box.path("both.pem"), append(key, certificate...), 0o600))
	})
	if err != nil {
		return nil, err
	}
	m.CA = m.box.path("ca.pem")
	err = Await(ctx, 2*time.Minute, "MongoDB", func(context.Context) error {
		log, err := os.ReadFile(p.logPath)
		if err == nil && !bytes.Contains(log, []byte("Waiting for connections")) {
			err = errors.New("its log reports no start")
		}
		return errors.Join(p.alive(), err)
	})
	if err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

// launchMongod does not wait for the server. prepare returns its further flags.
func launchMongod(ctx context.Context, prepare func(*sandbox) ([]string, error)) (*MongoDB, *process, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, nil, err
	}
	root, err := condaFolder(ctx, cache, mongoPackage)
	if err != nil {
		return nil, nil, err
	}
	box, err := newSandbox("mongodb")
	if err != nil {
		return nil, nil, err
	}
	port, portErr := box.ports.take()
	flags, err := prepare(box)
	p := box.newProcess("mongodb", append([]string{filepath.Join(root, "bin", "mongod"), "--dbpath", box.path("data"),
		"--bind_ip", "127.0.0.1", "--port", fmt.Sprint(port), "--nounixsocket", "--wiredTigerCacheSizeGB", "0.25",
		"--setParameter", "diagnosticDataCollectionEnabled=false"}, flags...), nil)
	if err = errors.Join(portErr, err, box.mkdirs("log", "data")); err == nil {
		err = p.start()
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("start MongoDB: %w", err), box.close())
	}
	return &MongoDB{Addr: fmt.Sprintf("127.0.0.1:%d", port), box: box}, p, nil
}

func startMongoDB(ctx context.Context, primary *MongoDB) (_ *MongoDB, err error) {
	m, p, err := launchMongod(ctx, func(*sandbox) ([]string, error) { return []string{"--replSet", "test"}, nil })
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start MongoDB: %w", err), m.Close())
		}
	}()
	client, err := mongo.Connect(options.Client().SetHosts([]string{m.Addr}).SetDirect(true))
	if err != nil {
		return nil, err
	}
	defer client.Disconnect(ctx)
	admin, set := client.Database("admin"), bson.M{"_id": "test", "members": bson.A{bson.M{"_id": 0, "host": m.Addr}}}
	if primary != nil {
		if err := primary.addMember(ctx, m.Addr); err != nil {
			return nil, err
		}
	}
	return m, Await(ctx, 2*time.Minute, "MongoDB", func(ctx context.Context) error {
		hello, err := admin.RunCommand(ctx, bson.M{"hello": 1}).Raw()
		if err == nil && primary != nil && !hello.Lookup("secondary").Boolean() {
			err = errors.New("it is no secondary")
		} else if err == nil && primary == nil && !hello.Lookup("isWritablePrimary").Boolean() {
			err = errors.Join(errors.New("it is no primary"), admin.RunCommand(ctx, bson.M{"replSetInitiate": set}).Err())
		}
		return errors.Join(p.alive(), err)
	})
}

func (m *MongoDB) addMember(ctx context.Context, address string) error {
	client, err := mongo.Connect(options.Client().SetHosts([]string{m.Addr}))
	if err != nil {
		return err
	}
	defer client.Disconnect(ctx)
	members := bson.A{bson.M{"_id": 0, "host": m.Addr}, bson.M{"_id": 1, "host": address, "priority": 0, "votes": 0}}
	set := bson.M{"_id": "test", "version": 2, "members": members}
	return client.Database("admin").RunCommand(ctx, bson.M{"replSetReconfig": set}).Err()
}

// Close ends the server.
func (m *MongoDB) Close() error { return m.box.close() }

// MongoTools returns the folder with mongoimport and mongoexport.
func MongoTools(ctx context.Context) (string, error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return "", err
	}
	root, err := condaFolder(ctx, cache, "mongo-tools=100.13.0")
	return filepath.Join(root, "bin"), err
}
