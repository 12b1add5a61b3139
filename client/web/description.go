package web

import (
	_ "embed"
	"encoding/json"
	"sync"

	"github.com/weft-hadoop/weft/internal/ui/page"
)

//go:embed descriptions.zh-CN.json
var chineseFile []byte

// chineseDescriptions has the descriptions of the built-in settings, by their English text. A changed
// description thus loses its translation, instead of keeping a wrong one.
var chineseDescriptions = sync.OnceValues(func() (texts map[string]string, err error) {
	err = json.Unmarshal(chineseFile, &texts)
	return texts, err
})

// description is what a form says about a setting.
type description struct {
	Text     string
	Language page.Language
}

// describe translates the description of a setting. That of another module's plugin stays English.
func describe(english string, to page.Language) description {
	if to == page.Chinese {
		if texts, err := chineseDescriptions(); err == nil && texts[english] != "" { // a test reads the file
			return description{texts[english], to}
		}
	}
	return description{english, page.English}
}
