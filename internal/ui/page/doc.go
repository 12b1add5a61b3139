// Package page renders the HTML of weft ui and of the ApplicationMaster.
//
// A [Kit] has the files of this package, and those that its user adds. Each area has its own files:
//
//	templates/AREA.html  templates, each in a define whose name starts with the area
//	texts/AREA.json      "key": ["English", "Chinese"]
//	styles/AREA.css      rules that follow styles/base.css
//
// A text has {0}, {1} and so on for its arguments. An English text may have the form "singular|plural". Its first
// argument then selects one. Nothing is parsed before the first page.
package page
