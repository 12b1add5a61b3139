package web

import (
	_ "embed"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed descriptions.zh-CN.json
var chineseFile []byte

// translations has the Chinese descriptions of settings and labels of forms, by their English texts. A changed
// description thus loses its translation, instead of keeping a wrong one.
type translations map[string]string

// translationsOf returns the translations of the pages, together with the translations that plugins bring.
func translationsOf(list []plugins.Plugin) (texts translations, _ error) {
	for _, p := range list {
		if own := p.Presentation.Chinese; own != "" {
			if err := json.Unmarshal([]byte(own), &texts); err != nil {
				return nil, fmt.Errorf("read the Chinese texts of the plugin %s: %w", p.Name, err)
			}
		}
	}
	err := json.Unmarshal(chineseFile, &texts)
	return texts, err
}

// description is what a form says about a setting.
type description struct {
	Text     string
	Language page.Language
}

// describe translates a text. One without a translation stays English.
func (texts translations) describe(english string, to page.Language) description {
	if to == page.Chinese && texts[english] != "" {
		return description{texts[english], to}
	}
	return description{english, page.English}
}
