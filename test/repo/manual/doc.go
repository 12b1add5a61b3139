// Package manual tests the manual from its own text: the README and all pages in docs.
//
// The short tests check each code block by its language:
//
//	json               a job passes weft check; a fragment, or the result of a run, has only known keys
//	yaml               a job passes weft check
//	console, sh, bash  weft's command line takes each weft command; make targets and scripts exist
//	others             listed in otherLanguages; they must not hide a job or a command
//
// Further tests run the console blocks, and compare what they print. The short ones follow the README, the chapters of the
// guide, and the pages that need at most MariaDB and PostgreSQL. The long ones follow the pages about Hadoop and the lakes.
//
//   - The README and the guide run on a terminal, and show its short summary. All other pages write into a file.
//   - The chapters of the guide run in their order, in one shell. Their sh blocks are not run.
//   - Outside of the guide, each block is run that begins with "$ printf". It may need only the binary.
//   - A json block is saved as a file if the text before it ends with "`NAME.json`:".
//   - "..." stands for any lines, or within a line for any text. Times, ports and ids may differ.
//   - A command must succeed, unless its shown output has FAIL, FAILED, DIFFERENT, KILLED or error[ at the start of a line.
//
// The script testdata/NAME.sh has the commands that run around those of the page NAME.md. Each has to succeed, and may call
// await_status RUN PATTERN. A line that begins with "## " names the section below it:
//
//	## first         runs before the page
//	## before: TEXT  runs once, before the first command of the page that contains TEXT
//	## source        prints a header and rows, after the page
//	## target        prints a header and the same rows, in any order
//	## last          runs at the end
package manual
