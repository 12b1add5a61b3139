package page

import (
	"fmt"
	"html/template"
	"strings"
)

// iconPaths has a name and a path on each line. The paths are strokes on a square of 24.
const iconPaths = `
alert M12 4 2.5 20h19zM12 10v4M12 17v.01
arrow M4 12h16M14 6l6 6-6 6
back M20 12H4M10 6l-6 6 6 6
chart M4 4v16h16M8 15l4-5 3 3 5-6
check M5 12.5l4.5 4.5L19 7.5
clock M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M12 7v5l3 2
cluster M4 4h16v6H4zM4 14h16v6H4zM8 7v.01M8 17v.01
code M8 7l-5 5 5 5M16 7l5 5-5 5M13.5 5l-3 14
columns M4 4h16v16H4zM9.3 4v16M14.7 4v16
computer M4 5h16v11H4zM9 20h6M12 16v4
copy M9 9h11v11H9zM15 5V4H4v11h1
cross M6 6l12 12M18 6 6 18
database M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0
download M12 4v11M7 11l5 5 5-5M5 20h14
edit M4 20l1-5L16 4l4 4L9 19zM13.5 6.5l4 4
eye M2 12c5-9 15-9 20 0-5 9-15 9-20 0M12 9.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5
file M6 3h8l5 5v13H6zM14 3v5h5M9.5 13h6M9.5 17h6
folder M3 5h6l2 3h10v11H3z
home M3 11l9-8 9 8M5.5 9.5V20H10v-6h4v6h4.5V9.5
info M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M12 11v5M12 8v.01
key M7.5 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8M11.5 12H21v4M17 12v3
lock M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3
moon M20 14.5A8.5 8.5 0 1 1 9.5 4 7.5 7.5 0 0 0 20 14.5
next M9 6l6 6-6 6
play M7 4.5v15L19 12z
plug M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4
plus M12 5v14M5 12h14
previous M15 6l-6 6 6 6
refresh M20 12a8 8 0 1 1-2.5-5.8L20 8.5M20 3.5v5h-5
runs M3 12h4l3-7 4 14 3-7h4
save M4 4h13l3 3v13H4zM8 4v5h7V4M8 20v-6h8v6
search M10.5 4a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M15.5 15.5 20 20
stop M6 6h12v12H6z
sun M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8M12 2v2M12 20v2M2 12h2M20 12h2M5 5l1.4 1.4M17.6 17.6 19 19M5 19l1.4-1.4M17.6 6.4 19 5
table M4 5h16v14H4zM4 10h16M10 10v9
trash M4 7h16M9 7V4h6v3M6.5 7l1 13h9l1-13
weft M8 3v3M8 12v9M16 3v9M16 18v3M3 9h10M19 9h2M3 15h2M11 15h10
`

// icon returns a small picture for the eye alone. The text beside it carries the meaning.
func icon(name string) (template.HTML, error) {
	_, rest, ok := strings.Cut(iconPaths, "\n"+name+" ")
	if !ok {
		return "", fmt.Errorf("no icon has the name %q", name)
	}
	path, _, _ := strings.Cut(rest, "\n")
	return template.HTML(`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="` + path + `"/></svg>`), nil
}
