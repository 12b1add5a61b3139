// Package planning asks source and target what a job would do. It changes nothing. It is weft plan.
package planning
