// Package upgrade is the one place that knows earlier releases of weft. The code that opens stored data passes it through
// this package, and from then on deals only with today's form.
//
// Most data is converted: a function here gets the stored bytes, and returns them as weft would write them today. A fact
// that an earlier release did not store becomes "unknown". What cannot be converted, such as the checksum of an unfinished
// run, is offered under a name that says what it does, so that no caller names a release or compares a format number.
package upgrade
