// Package transform tests jobs with a transform: the program reads real databases and files.
package transform
