package page

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"
)

//go:embed templates texts styles
var shared embed.FS

// Kit has templates, texts and styles. It is safe for concurrent use.
type Kit struct {
	sources   []fs.FS
	texts     func() (Catalogue, error)
	style     func() (string, error)
	templates [len(languageTags)]func() (*template.Template, error)
	zone      atomic.Pointer[time.Location]
}

// NewKit returns the kit of this package's files and those of more sources.
func NewKit(more ...fs.FS) *Kit {
	k := &Kit{sources: append([]fs.FS{shared}, more...)}
	k.texts = sync.OnceValues(k.readTexts)
	k.style = sync.OnceValues(k.readStyle)
	for lang := range k.templates {
		k.templates[lang] = sync.OnceValues(func() (*template.Template, error) { return k.parse(Language(lang)) })
	}
	return k
}

// Files calls visit for the files of all sources that match a pattern, such as "templates/*.html".
func (k *Kit) Files(pattern string, visit func(name string, content []byte) error) error {
	for _, source := range k.sources {
		names, err := fs.Glob(source, pattern)
		if err != nil {
			return err
		}
		for _, name := range names {
			content, err := fs.ReadFile(source, name)
			if err == nil {
				err = visit(name, content)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}

func (k *Kit) parse(lang Language) (*template.Template, error) {
	texts, err := k.texts()
	if err != nil {
		return nil, err
	}
	set := template.New("").Funcs(functions(texts, lang)).Funcs(k.timeFunctions())
	return set, k.Files("templates/*.html", func(_ string, content []byte) error {
		_, err := set.Parse(string(content))
		return err
	})
}

// Render returns what a template makes of data.
func (k *Kit) Render(lang Language, name string, data any) (template.HTML, error) {
	set, err := k.templates[lang]()
	if err != nil {
		return "", err
	}
	var b bytes.Buffer
	if err := set.ExecuteTemplate(&b, name, data); err != nil {
		return "", err
	}
	return template.HTML(b.String()), nil
}

// Text returns a text of the catalogue, or its key if there is none.
func (k *Kit) Text(lang Language, key string, args ...any) string {
	texts, _ := k.texts() // Render reports a broken catalogue
	text, err := texts.Text(lang, key, args...)
	if err != nil {
		return key
	}
	return text
}

// Texts returns the catalogue.
func (k *Kit) Texts() (Catalogue, error) { return k.texts() }

const baseStyle = "styles/base.css"

func (k *Kit) readStyle() (string, error) {
	var base, rest []byte
	err := k.Files("styles/*.css", func(name string, content []byte) error {
		if name == baseStyle {
			base = content
		} else {
			rest = append(rest, content...)
		}
		return nil
	})
	return string(base) + string(rest), err
}

// Style returns all styles as one sheet.
func (k *Kit) Style() (string, error) { return k.style() }

// InlineStyle returns the sheet for a style element, and the source that allows it in a Content-Security-Policy.
func (k *Kit) InlineStyle() (sheet template.CSS, source string, err error) {
	text, err := k.style()
	sum := sha256.Sum256([]byte(text))
	return template.CSS(text), "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'", err
}
