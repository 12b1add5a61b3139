// Package jobsetting has the settings of a job that several parts of weft read: their forms in JSON, hadoopConfig, the zone
// of the sessions, the name of a position, and the settings that a command line may repeat.
package jobsetting
