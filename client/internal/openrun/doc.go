// Package openrun gives an operation the folder and the job of a run, and visits the tables of that run.
package openrun
