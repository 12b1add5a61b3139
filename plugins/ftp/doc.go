// Package ftp has the plugins ftp and sftp, which read and write files on a server for FTP,
// FTPS or SFTP. They are one package because FlinkX and DataX choose the protocol by a setting.
//
// The package holds settings and defaults. internal/files/csvreader and internal/files/tablefiles read and write.
// internal/fsys/ftp and internal/fsys/sftp talk to the server.
package ftp
