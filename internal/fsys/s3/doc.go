// Package s3 is the file system of a bucket on a server that speaks S3: Amazon S3, MinIO, Ceph, Ozone,
// Alibaba OSS, Huawei OBS or Tencent COS. [FS] implements fsys.ObjectStore.
//
//	opener := fsys.NewOpener("", s3.Connectors(conf, s3.Options{Env: os.LookupEnv}))
//	files, name, err := opener.Open(ctx, "s3a://bucket/a/b")
//
// The name /a/b is the key a/b. minio-go encodes the requests and decodes the answers. This package
// decides where a request goes (settings.go), who signs it (credentials.go) and when it is repeated
// (call.go), because the library knows neither Hadoop's settings nor which answers were lost.
package s3
