package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

const apicurioVersion = "2.3.1.Final"

// Registry is a private schema registry: Apicurio, with its schemas in memory.
type Registry struct {
	// URL is that of the API of Confluent.
	URL string
	box *sandbox
}

// StartRegistry starts one on loopback.
func StartRegistry(ctx context.Context) (_ *Registry, err error) {
	cache, err := testenv.CacheDir()
	if err != nil {
		return nil, err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return nil, err
	}
	const name = "apicurio-registry-app-" + apicurioVersion
	dir, err := cachedFolder(ctx, cache, name, 3*fetchLimit, func(ctx context.Context, dir string) error {
		if err := install(ctx, cache, maven); err != nil {
			return err
		}
		err := runMaven(ctx, cache, j, dir, "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy", "-DoutputDirectory="+dir,
			"-Dartifact=io.apicurio:apicurio-registry-app:"+apicurioVersion+":tar.gz:all")
		if err != nil {
			return err
		}
		_, err = commandOutput(ctx, dir, os.Environ(), "tar", "-xzf", name+"-all.tar.gz")
		return errors.Join(err, os.Remove(filepath.Join(dir, name+"-all.tar.gz")))
	})
	if err != nil {
		return nil, err
	}
	box, err := newSandbox("registry")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start the schema registry: %w", err), box.close())
		}
	}()
	port, err := box.ports.take()
	if err = errors.Join(err, box.mkdirs("log", "tmp")); err != nil {
		return nil, err
	}
	p := box.newProcess("registry", slices.Concat([]string{j.java}, quickStartFlags(), []string{"-Xmx300m", "-Djava.io.tmpdir=" + box.path("tmp"),
		"-Dquarkus.http.host=127.0.0.1", fmt.Sprint("-Dquarkus.http.port=", port), "-jar", filepath.Join(dir, name+"-runner.jar")}), nil)
	if err := p.start(); err != nil {
		return nil, err
	}
	return &Registry{URL: "http://" + addr(port) + "/apis/ccompat/v6", box: box}, Await(ctx, readyLimit, "the schema registry", func(context.Context) error {
		log, err := os.ReadFile(p.logPath)
		if err == nil && !strings.Contains(string(log), "Listening on") {
			err = errors.New("its log reports no start")
		}
		return errors.Join(p.alive(), err)
	})
}

// Close ends the server.
func (r *Registry) Close() error { return r.box.close() }
