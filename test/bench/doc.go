// Bench measures weft and prints the tables of docs/topics/benchmarks.md. It compares weft with other
// programs that do the same work.
//
//	scripts/bench                 # 5,000,000 rows, 3 rounds
//	scripts/bench -rows 1000000 -rounds 1 -only postgresql,mysql/text
//
// Cases that need the same servers are a suite. Each suite is one file, which calls register; see
// postgresql.go. The cases of a suite run in turn, for several rounds. A ratio compares two cases
// of the same round, because the speed of a shared machine changes. The report has the median and
// the range of these ratios.
//
// Wall time, CPU seconds and peak memory are those of the whole process, from getrusage. For cases
// on YARN that gives only the time. The suite mainjob also measures their containers; see containers.go.
//
// The simulation of large runs is a program of its own, in the folder largerun.
package main
