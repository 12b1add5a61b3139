package cluster

import (
	"context"
	_ "embed"
)

//go:embed s3a.xml
var s3aPom string

// addS3A puts Hadoop's file system for s3a:// on the class path of Hive 4.0. The SDK may not ask for the machine's role.
func (k *hiveKit) addS3A(ctx context.Context, cache string) error {
	dir, err := cachedFolder(ctx, cache, "s3a-"+shortHash(s3aPom), 3*fetchLimit, func(ctx context.Context, dir string) error {
		return mavenJars(ctx, cache, k.jvm, s3aPom, dir)
	})
	if err != nil {
		return err
	}
	jars, err := classPath(dir)
	k.classPath, k.flags = k.classPath+":"+jars, append(k.flags, "-Dcom.amazonaws.sdk.disableEc2Metadata=true")
	return err
}
