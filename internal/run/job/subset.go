package job

import "github.com/weft-hadoop/weft/internal/support/jobsetting"

// Subset limits a job with many tables to some rows of one table, their children, and the parents that these need.
type Subset struct {
	Table    string             `json:"table" level:"advanced" doc:"The table with the start rows."`
	Where    string             `json:"where,omitempty" level:"advanced" doc:"A condition in SQL that selects the start rows. Default: all rows."`
	Rows     int64              `json:"rows,omitempty" level:"advanced" doc:"The largest number of start rows. weft takes those with the lowest primary keys. Default: no limit."`
	Whole    jobsetting.Strings `json:"whole,omitempty" level:"advanced" type:"string or list of strings" doc:"The tables of which the subset has all rows."`
	Children jobsetting.Strings `json:"children,omitempty" level:"advanced" type:"string or list of strings" doc:"The tables of which the subset has each row that refers to a copied row, such as translations."`
}
