// Package dataxweb imports the jobs of DataX-Web 2.1.2 into the job folder of a team.
//
//	database.go     reads the tables of DataX-Web
//	cipher.go       decrypts its logins
//	logins.go       turns them into named connections and secret files
//	translate.go    turns one job into a job file
//	increments.go   gives it the position of an increment by time or by partition
//	idcondition.go  does that for an increment by id
//	family.go       turns child jobs into "after"
//	tree.go         changes the JSON of a job
//	files.go        writes the files, and keeps those that people have edited
//	import.go       calls all these, and has the report
package dataxweb
