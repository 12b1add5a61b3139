package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

//go:embed SearchNode.java
var searchNodeSource string

// SearchVersion names a major version of Elasticsearch or OpenSearch.
type SearchVersion string

// The versions.
const (
	// Elasticsearch60 is the oldest release that weft supports.
	Elasticsearch60 SearchVersion = "elasticsearch60"
	Elasticsearch6  SearchVersion = "elasticsearch6"
	Elasticsearch7  SearchVersion = "elasticsearch7"
	Elasticsearch8  SearchVersion = "elasticsearch8"
	Elasticsearch9  SearchVersion = "elasticsearch9"
	OpenSearch1     SearchVersion = "opensearch1"
	OpenSearch2     SearchVersion = "opensearch2"
	OpenSearch3     SearchVersion = "opensearch3"
)

type searchRelease struct {
	product, number, log4j string
	arguments              string // of the constructor of Node
	modular                bool   // the server is a Java module and loads its transport from a folder
	newJava                bool   // it runs on the java in PATH, and not on Java 17
	joins                  bool   // the node has the module for join fields
	failureStore           bool   // data streams can have one
}

const withNetty = "env, List.of(org.elasticsearch.transport.Netty4Plugin.class), true"

var searchReleases = map[SearchVersion]searchRelease{
	Elasticsearch60: {product: "elasticsearch", number: "6.0.1", log4j: "2.9.1", arguments: "env, List.of(org.elasticsearch.transport.Netty4Plugin.class)"},
	Elasticsearch6:  {product: "elasticsearch", number: "6.8.23", log4j: "2.17.1", arguments: withNetty},
	Elasticsearch7:  {product: "elasticsearch", number: "7.17.28", log4j: "2.17.1", arguments: withNetty},
	Elasticsearch8:  {product: "elasticsearch", number: "8.17.0", log4j: "2.19.0", arguments: "env", modular: true, newJava: true},
	Elasticsearch9: {product: "elasticsearch", number: "9.2.0", log4j: "2.19.0", modular: true, newJava: true, failureStore: true,
		arguments: `env, org.elasticsearch.plugins.PluginsLoader.createPluginsLoader(
			org.elasticsearch.plugins.PluginsLoader.loadModulesBundles(env.modulesDir()), java.util.Set.of(), Map.of())`},
	OpenSearch1: {product: "opensearch", number: "1.3.20", log4j: "2.17.1", arguments: withNetty},
	OpenSearch2: {product: "opensearch", number: "2.19.1", log4j: "2.21.0", joins: true, newJava: true,
		arguments: "env, List.of(org.opensearch.transport.Netty4Plugin.class, org.opensearch.join.ParentJoinPlugin.class), true"},
	OpenSearch3: {product: "opensearch", number: "3.2.0", log4j: "2.21.0", newJava: true,
		arguments: `env, List.of(new org.opensearch.plugins.PluginInfo("netty", "", "1", org.opensearch.Version.CURRENT, "21",
			"org.opensearch.transport.Netty4ModulePlugin", null, List.of(), false)), true`},
}

// searchKit returns the folder with the jars and the compiled SearchNode, and the start of
// the command that runs it.
func searchKit(ctx context.Context, cache string, version SearchVersion) (dir string, command []string, err error) {
	r, ok := searchReleases[version]
	if !ok {
		return "", nil, errors.New("unknown version")
	}
	find := java17
	if r.newJava {
		find = findJVM
	}
	j, err := find(ctx, cache)
	if err != nil {
		return "", nil, err
	}
	java := j.java
	dir, err = cachedFolder(ctx, cache, string(version)+"-"+shortHash(r.pom()+r.source()+j.build), 3*fetchLimit, func(ctx context.Context, dir string) error {
		if err := mavenJars(ctx, cache, j, r.pom(), dir); err != nil {
			return err
		}
		return r.build(ctx, java, dir)
	})
	jars, classes := filepath.Join(dir, "jars"), filepath.Join(dir, "classes")
	if r.modular {
		return dir, []string{java, "--module-path", jars, "--add-modules", "ALL-MODULE-PATH", "-cp", classes}, err
	}
	return dir, []string{java, "-cp", classes + ":" + jars + "/*"}, err
}

func (r searchRelease) pom() string {
	const dependency = "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
	transport := "transport-netty4-client"
	if r.modular {
		transport = "transport-netty4"
	}
	joins := ""
	if r.joins {
		joins = fmt.Sprintf(dependency, "org."+r.product+".plugin", "parent-join-client", r.number)
	}
	return fmt.Sprintf("<project><modelVersion>4.0.0</modelVersion><groupId>weft.test</groupId><artifactId>search</artifactId>"+
		"<version>1</version><packaging>pom</packaging><dependencies>"+dependency+dependency+dependency+joins+"</dependencies></project>",
		"org."+r.product, r.product, r.number, "org."+r.product+".plugin", transport, r.number, "org.apache.logging.log4j", "log4j-core", r.log4j)
}

// failureStoreFeature turns the server's failure store on. The module for data streams does that, but the node lacks it.
const failureStoreFeature = `public static class Features implements org.elasticsearch.features.FeatureSpecification {
  public java.util.Set<org.elasticsearch.features.NodeFeature> getFeatures() {
    return java.util.Set.of(org.elasticsearch.cluster.metadata.DataStream.DATA_STREAM_FAILURE_STORE_FEATURE);
  }
}
`

func (r searchRelease) source() string {
	source := strings.Replace(searchNodeSource, "/* arguments */", r.arguments, 1)
	if r.modular {
		source = strings.Replace(source, "/* setup */", "org.elasticsearch.common.logging.LogConfigurator.configureESLogging();", 1)
	}
	if r.failureStore {
		source = strings.Replace(source, "  /** Elasticsearch 6", failureStoreFeature+"  /** Elasticsearch 6", 1)
	}
	return strings.ReplaceAll(source, "org.elasticsearch", "org."+r.product)
}

// build fills dir/classes and dir/modules.
func (r searchRelease) build(ctx context.Context, java, dir string) error {
	source := filepath.Join(dir, "SearchNode.java")
	jars, err := classPath(dir)
	if err = errors.Join(err, os.WriteFile(source, []byte(r.source()), 0o644), os.Mkdir(filepath.Join(dir, "modules"), 0o755)); err != nil {
		return err
	}
	_, err = commandOutput(ctx, dir, os.Environ(), java, "-XX:TieredStopAtLevel=1", "-m", "jdk.compiler/com.sun.tools.javac.Main", "-proc:none",
		"-cp", jars, "-d", filepath.Join(dir, "classes"), source)
	if err != nil || !r.modular {
		return err
	}
	if r.failureStore {
		services := filepath.Join(dir, "classes", "META-INF", "services")
		err := errors.Join(os.MkdirAll(services, 0o755),
			os.WriteFile(filepath.Join(services, "org.elasticsearch.features.FeatureSpecification"), []byte("SearchNode$Features\n"), 0o644))
		if err != nil {
			return err
		}
	}
	module := filepath.Join(dir, "modules", "transport-netty4")
	descriptor := fmt.Sprintf("name=transport-netty4\ndescription=HTTP\nversion=%[1]s\nelasticsearch.version=%[1]s\njava.version=17\n"+
		"classname=org.elasticsearch.transport.netty4.Netty4Plugin\n", r.number)
	err = errors.Join(os.Mkdir(module, 0o755), os.WriteFile(filepath.Join(module, "plugin-descriptor.properties"), []byte(descriptor), 0o644))
	for jar := range strings.SplitSeq(jars, ":") {
		if name := filepath.Base(jar); strings.Contains(name, "netty") {
			err = errors.Join(err, os.Rename(jar, filepath.Join(module, name)))
		}
	}
	return err
}
