// Package s3 accepts the readers and writers that DataX has for OSS, and that Addax and ChunJun have for S3.
// It translates their settings for the readers and writers of files. README.md lists the settings.
//
// Native jobs need no plugin of their own: csv, txtfile and hdfs take s3:// and oss:// paths.
package s3
