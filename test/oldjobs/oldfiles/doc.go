// Package oldfiles compares the files that weft reads and writes with those of DataX and FlinkX 1.10.
//
// testdata/cases.json has jobs and the results that the real tools gave. Where weft differs on purpose,
// a case also has weft's result and the reason. In names of written files, * stands for the part that
// changes with each run. Both tools upload in FTP's ASCII mode; the CR that it added is left out.
package oldfiles
