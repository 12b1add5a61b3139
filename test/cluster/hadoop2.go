package cluster

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"
)

var (
	//go:embed hadoop2.xml
	hadoop2Pom string
	//go:embed WebWithoutLogin.java
	webWithoutLogin string
)

// groupKill replaces the program kill. A NodeManager of Hadoop 2.7 runs "kill -15 -1234" for a process group. The kill of
// today's procps reads only the first digit of that, and so would signal group 1, which means every process.
const groupKill = `#!/bin/bash
kill "$1" -- "$2"
`

// prepareHadoop2 fetches and makes what Hadoop 2 lacks in the cache.
func prepareHadoop2(ctx context.Context, cache string) (kit, error) {
	compiler, err := findJVM(ctx, cache)
	if err != nil {
		return kit{}, err
	}
	k := kit{}
	if k.jvm, err = java8(ctx, cache); err != nil {
		return kit{}, err
	}
	if k.classPath, err = pomClassPath(ctx, cache, compiler, hadoop2Pom); err != nil {
		return kit{}, err
	}
	if k.nnImage, err = k.format(ctx, cache, "nn-"+shortHash(hadoop2Pom), false); err != nil {
		return kit{}, err
	}
	programs, err := cachedFolder(ctx, cache, "kill-"+shortHash(groupKill), prepareLimit, func(_ context.Context, dir string) error {
		return os.WriteFile(filepath.Join(dir, "kill"), []byte(groupKill), 0o755)
	})
	if err != nil {
		return kit{}, err
	}
	k.pathFirst = programs + ":"
	classes, err := k.jvm.cachedClass(ctx, cache, k.classPath, "WebWithoutLogin", webWithoutLogin)
	k.classPath += ":" + classes
	return k, err
}
