// Package siteconf has the settings of an installation: the defaults of jobs, the cluster, monitoring
// and named connections. Load merges them from the site files, the environment and -D.
package siteconf
