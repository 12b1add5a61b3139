// Package checks finds the problems of a job or of a site before anything runs. It is weft check and weft doctor.
package checks
