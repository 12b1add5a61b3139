package ftp

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var ftpPresentation = plugins.Presentation{
	Title:      "FTP, FTPS",
	ManyTables: []string{"ftp://etl@host/in/", "ftps://etl@host/in/"},
	OneTable:   []string{".../in/orders.csv"},
	Form: &plugins.Form{Mark: "FT", Color: "#7d4a9e", TLSScheme: "ftps", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("21"), formfield.Folder, formfield.User, formfield.Password, formfield.TLS,
	}},
}

var sftpPresentation = plugins.Presentation{
	Title:      "SFTP",
	ManyTables: []string{"sftp://etl@host/in/"},
	OneTable:   []string{".../in/orders.csv"},
	Form: &plugins.Form{Mark: "SF", Color: "#5b3fb5", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("22"), formfield.Folder, formfield.Needed(formfield.User), formfield.Password,
		formfield.Setting("hostKey", formfield.HostKeyLabel, "SHA256:…"),
	}},
}
