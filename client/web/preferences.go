package web

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/weft-hadoop/weft/internal/ui/page"
)

func preferenceRoutes() []urlRoute {
	return []urlRoute{{"POST /preferences", viewers, shows, (*call).setPreferences}}
}

// setPreferences keeps the language or the theme in the browser.
func (c *call) setPreferences() error {
	for _, name := range []string{"language", "theme"} {
		if value := c.r.PostFormValue(name); value != "" {
			http.SetCookie(c.w, &http.Cookie{Name: "weft-" + name, Value: value, Path: "/", MaxAge: 365 * 24 * 3600, HttpOnly: true, SameSite: http.SameSiteStrictMode})
		}
	}
	back := localAddress(c.r.PostFormValue("back"))
	if id := c.r.PostFormValue("draft"); id != "" && c.user.Role == editors { // back is the wizard
		carryText(c.Server, id, c.r.PostFormValue("text"))
		path, query, _ := strings.Cut(back, "?")
		back = path + "?draft=" + url.QueryEscape(id) + "&" + query
	}
	return c.redirect(back)
}

func languageOf(r *http.Request) page.Language {
	if cookie, err := r.Cookie("weft-language"); err == nil {
		return page.LanguageOf(cookie.Value)
	}
	return page.LanguageOf(r.Header.Get("Accept-Language"))
}

// themeOf returns "light", "dark", or "" for that of the system.
func themeOf(r *http.Request) string {
	if cookie, err := r.Cookie("weft-theme"); err == nil && (cookie.Value == "light" || cookie.Value == "dark") {
		return cookie.Value
	}
	return ""
}
