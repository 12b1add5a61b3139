package cluster

import (
	"context"
	_ "embed"
)

var (
	//go:embed hadoop2.xml
	hadoop2Pom string
	//go:embed WebWithoutLogin.java
	webWithoutLogin string
)

// kitFor returns the kit of the release that the options ask for.
func kitFor(ctx context.Context, cache string, opts HadoopOptions) (kit, error) {
	if !opts.Hadoop2 {
		return prepareKit(ctx, cache, opts.HA)
	}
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
	classes, err := k.jvm.cachedClass(ctx, cache, k.classPath, "WebWithoutLogin", webWithoutLogin)
	k.classPath += ":" + classes
	return k, err
}
