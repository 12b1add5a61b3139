// Package everyday tests what a new user tries first: a look at a file, its load, workbooks, and the hints of failures.
package everyday
