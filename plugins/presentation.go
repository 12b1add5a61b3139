package plugins

// Presentation is what the help and the pages of `weft ui` show of a system. They know no system by its name.
type Presentation struct {
	// Title names the system for people: "MySQL, MariaDB".
	Title string
	// ManyTables and OneTable are examples of URLs, for `weft help locations`. One of a table may begin with "...".
	ManyTables, OneTable []string
	// Form makes named connections; nil if the user must type a URL.
	Form *Form
	// Chinese is a JSON object that translates the labels of the form and the descriptions of settings, by their English
	// texts (zh-CN.json). The pages already translate those that several plugins have. Others stay English.
	Chinese string
}

// Form is the tile of a system, and the dialog that it opens.
type Form struct {
	// Mark is the monogram on the tile. Color is its background, as #rrggbb. White text must be legible on it.
	Mark, Color string
	// Schemes are those of the URLs that get this tile; by default those of Plugin.URLs. A new URL has the first.
	Schemes []string
	// TLSScheme replaces that scheme if the check box "tls" is set.
	TLSScheme string
	// NeedsPort says that only its port tells a server from a database. The default is the example of the field "port".
	NeedsPort bool
	// Fields are in the order of the dialog.
	Fields []FormField
	// FoldedLabel is the heading of the fields that are closed at first.
	FoldedLabel string
}

// FormField is a part of the URL, or a setting of the connection.
type FormField struct {
	// Name is unique in the form. Unless the field has a Setting, it is "password", "tls", or a part of one of these URLs:
	//
	//	scheme://user@host:port/database
	//	scheme://user@host:port/folder/
	//	scheme://bucket/folder/
	//	scheme:path
	Name string
	// Label is in English. The empty field shows Example.
	Label, Example string
	// Setting has the keys that lead to a setting of the plugin: {"ssh", "host"}.
	Setting []string
	// IsSecret keeps the value out of the pages and of the site file.
	IsNeeded, IsSecret, IsCheckBox, IsFolded bool
}
