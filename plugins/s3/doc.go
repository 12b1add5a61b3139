// Package s3 accepts the readers and writers that DataX has for OSS, and that Addax and ChunJun have for S3.
// It translates their settings for the readers and writers of files.
//
// The endpoint and the keys of a job apply to its bucket. Other keys of the site, such as a proxy or encryption, apply as well.
// The rules for ChunJun, and for ORC and Parquet in DataX, follow the source code. They were not compared with a run of the tool.
//
// Native jobs need no plugin of their own: csv, txtfile and hdfs take s3:// and oss:// paths.
package s3
