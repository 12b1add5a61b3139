package krb

// FileCache lets a test move the default cache file.
var FileCache = &fileCache
