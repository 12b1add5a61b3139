// Package jobfile reads native job files, and those of FlinkX and DataX by the rules of these tools.
//
//	text -> detect the dialect -> expand variables -> jsontree -> skeleton,
//	setting, both sides' settings -> job.Spec and every diag.Diagnostic
//
// Load reports all mistakes together, with file, line and column. The Spec has all defaults, also
// those of the site. The settings of the plugins stay JSON, but Load has checked them.
//
//	site, found := siteconf.Load(siteconf.Options{Environ: os.Environ(), Home: home})
//	spec, found := jobfile.Load("orders.json", jobfile.Options{Params: params, Registry: registry, Site: site})
package jobfile
