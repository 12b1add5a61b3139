// Package jobload loads a job file, and gives the loaded job to an operation. It also tells what a second run of that job
// would do to its target.
package jobload
