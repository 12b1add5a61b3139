// Package sqoopjob turns a command of Sqoop into a job file, runs the commands that are no jobs, and keeps the saved jobs.
//
// Package sqoop translates the options. This package answers its questions about the database, Hive and the files.
package sqoopjob
