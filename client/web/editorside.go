package web

import (
	"cmp"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/plugins"
)

// sideView is the step source or target.
type sideView struct {
	draft.Side
	// Which is "reader" or "writer".
	Which string
	// IsNew says that the user has just entered the connection, so it is tested.
	IsNew    bool
	Place    jobPlace
	UploadID string
	// Uploads are the names of the uploaded files that the job reads.
	Uploads     []string
	Systems     []system
	Connections []shownConnection
	Plugins     []plugins.Description
	Examples    []string
	// Login has the controls of the server and the account, and Other the rest.
	Login, Other fieldGroups
	// The following are those of the target. Names has the controls that say where the rows go.
	Names    []field
	HasRules bool
	Modes    []plugins.LoadMode
	Mode     plugins.LoadMode
	// CanCreateAll says that created tables can get indexes and the like.
	CanCreateAll, CreatesAll, TakesOver bool
}

// jobPlace is the source or the target in a few words.
type jobPlace struct {
	System        system
	Name, Address string
}

func (e *editor) placeOf(which string) jobPlace {
	side, systems := e.draft.Side(e.text, which), e.systems()
	if side.Connection != "" {
		address := connections.Text(e.client, side.Connection).Text(jobtext.Path{"url"})
		return jobPlace{systems.ofURL(address), side.Connection, address}
	}
	text := func(steps ...any) string { return e.text.Text(jobtext.ContentPath(which, "parameter").To(steps...)) }
	p := jobPlace{System: systems.named(side.Plugin), Name: side.Plugin}
	p.Address = cmp.Or(text("url"), text("host"), text("path"), text("path", 0), text("connection", 0, "jdbcUrl"), text("connection", 0, "jdbcUrl", 0))
	if p.System.ID == folderSystem {
		p.System = systems.ofURL(p.Address)
	}
	if strings.Contains(p.Address, "/"+uploadsFolder+"/") {
		p.Name = e.call.text("upload.files")
	} else if p.System.ID != otherSystem {
		p.Name = p.System.Title
	}
	return p
}

var (
	createWithPath = jobtext.ContentPath("writer", "parameter", "createWith")
	// takeOverPath is a setting that the wizard only removes. The review offers it for one run.
	takeOverPath = jobedit.SyncPath("takeOver")
)

// target stands for the place that the job writes to.
func (e *editor) target() [2]string {
	return [2]string{e.placeOf("writer").Address, string(e.text.Raw(jobtext.ContentPath("writer", "parameter", "table")))}
}

// side returns the view without Other, and the controls that it does not have yet.
func (e *editor) side(which string) (*sideView, []field) {
	v := &sideView{Side: e.draft.Side(e.text, which), Which: which, Connections: e.shownConnections(), HasRules: e.text.Get(jobtext.ContentPath("tables")) != nil}
	v.Examples = draft.URLExamples(e.client)
	v.IsNew, v.Place, v.Systems, v.UploadID = e.isLocated, e.placeOf(which), e.systems(), e.uploadID()
	v.Plugins = slices.DeleteFunc(e.client.Plugins(), func(p plugins.Description) bool {
		return which == "reader" && !p.Reads || which == "writer" && !p.Writes
	})
	rest := e.fields(jobtext.ContentPath(which, "parameter"), v.Settings)
	for i, f := range rest { // the rules name the tables, and a connection the folder
		rest[i].IsNeeded = f.IsNeeded && !(v.HasRules && f.Key == "table") && (v.Connection == "" || f.Key != "path")
	}
	login := takeFields(&rest, v.LoginKeys...)
	for i, f := range login {
		if f.IsSet && f.Level != plugins.LevelRequired {
			login[i].Level = plugins.LevelCommon
		} else if f.Level == plugins.LevelRequired && !f.IsNeeded && !f.IsSet {
			login[i].Level = plugins.LevelAdvanced
		}
	}
	v.Login = groupFields(which+"-login", login)
	return v, rest
}

func showSource(e *editor) (any, error) {
	v, rest := e.side("reader")
	v.Uploads = e.uploadedFiles()
	isOfOneTable := func(f field) bool { return v.HasRules && !f.IsSet && (f.Key == "table" || f.Key == "sheet") }
	v.Other = groupFields("reader-other", slices.DeleteFunc(rest, isOfOneTable))
	return v, nil
}

func showTarget(e *editor) (any, error) {
	v, rest := e.side("writer")
	v.Names = takeFields(&rest, "table", "index", "path", "partition")
	for i, f := range v.Names {
		if v.HasRules && f.Key == "table" && f.Kind == "lines" && !strings.Contains(f.Value, "\n") { // it is one pattern, which the step explains
			v.Names[i].Kind, v.Names[i].Description = "text", description{}
		}
	}
	v.Other = groupFields("writer-other", rest)
	v.Modes, v.Mode = e.draft.Modes(e.text)
	if i := slices.Index(v.Modes, plugins.LoadSync); i > 0 {
		v.Modes = slices.Insert(slices.Delete(v.Modes, i, i+1), 0, plugins.LoadSync)
	}
	v.CanCreateAll = slices.ContainsFunc(v.Settings, func(s plugins.Setting) bool { return s.Key == "createWith" })
	v.CreatesAll, v.TakesOver = e.text.Text(createWithPath.To(0)) == "all", e.text.Text(takeOverPath) == "true"
	return v, nil
}

// editSource changes the source. A new job forgets the tables that were chosen in another system or folder.
func editSource(e *editor) error {
	before := *e.text
	if err := e.editSide("reader"); err != nil {
		return err
	}
	isSame := func(steps ...any) bool {
		return before.Raw(jobtext.ContentPath(steps...)) == e.text.Raw(jobtext.ContentPath(steps...))
	}
	hasMoved := before.Get(jobtext.ContentPath("reader", "name")) != nil && !(isSame("reader", "name") && isSame("reader", "parameter", "path"))
	namesFile := strings.Contains(e.placeOf("reader").Address, "{table}")
	if hasMoved && !namesFile && e.draft.File() == "" && isSame("tables") && before.Get(jobtext.ContentPath("tables")) != nil && !jobedit.HasTableTransforms(&before) {
		return jobedit.SelectSchema(e.text, "")
	}
	return nil
}

func editTarget(e *editor) error {
	switch value := e.r.PostFormValue(e.changed); e.changed {
	case "mode":
		return e.draft.SetMode(e.text, plugins.LoadMode(value))
	case "createAll":
		return e.toggle(createWithPath, []string{"all"})
	case "takeOver":
		return e.removeField(takeOverPath)
	case "schema":
		e.isLocated = true
		return e.draft.SetTargetSchema(e.text, value)
	}
	before := e.draft.Side(e.text, "writer").Plugin
	if err := e.editSide("writer"); err != nil {
		return err
	}
	if e.action == "plugin" || e.draft.Side(e.text, "writer").Plugin != before {
		return e.draft.PreferSync(e.text)
	}
	return nil
}

// toggle sets a setting if the changed check box is ticked, and otherwise removes it.
func (e *editor) toggle(path jobtext.Path, value any) error {
	if e.r.PostFormValue(e.changed) == "" {
		return e.removeField(path)
	}
	return e.text.Set(path, value)
}

func (e *editor) editSide(which string) (err error) {
	switch value := e.r.PostFormValue; {
	case e.changed == "connection":
		return e.draft.SetLocation(e.text, which, value("connection"), "")
	case e.action == "created":
		e.success = e.call.text("connection.created", value("connection"))
		return e.draft.SetLocation(e.text, which, value("connection"), "")
	case e.action == "uploaded" && which == "reader":
		e.isLocated = true
		return e.draft.SetLocation(e.text, which, filepath.Join(e.jobs.Name(), uploadsFolder, e.uploadID())+"/", "")
	case strings.HasPrefix(e.action, unloadPrefix):
		return e.removeUpload(strings.TrimPrefix(e.action, unloadPrefix))
	case e.action == "path":
		path := strings.TrimSpace(value("path"))
		if path != "" && !filepath.IsAbs(path) && !strings.Contains(path, ":") {
			path = e.jobs.Name() + "/" + path
		}
		err = e.draft.SetLocation(e.text, which, path, "")
		e.isLocated = err == nil
		return err
	case e.action == "locate":
		err = e.draft.SetLocation(e.text, which, strings.TrimSpace(value("url")), value("password"))
		e.isLocated = err == nil
		return err
	case e.action == "plugin":
		return e.draft.SetPlugin(e.text, which, value("plugin"))
	}
	return e.refusal(http.StatusBadRequest, "editor.unchanged", "")
}

func (c *call) testLogin(e *editor) error {
	which := c.r.PathValue("side")
	if which != "reader" && which != "writer" {
		return c.refusal(http.StatusNotFound, "refused.path", "")
	}
	if which == "writer" {
		return c.showTargetPlace(e)
	}
	tables, err := e.draft.TestLogin(c.ctx, e.text, which)
	if err != nil {
		return err
	}
	return c.fragment("editor.connected", tables)
}

func (c *call) showTargetPlace(e *editor) error {
	const maxShown = 24
	place, err := e.draft.TargetPlace(c.ctx, e.text)
	if err != nil {
		return err
	}
	shown := place.Tables[:min(len(place.Tables), maxShown)]
	return c.fragment("target.place", map[string]any{"Place": place, "Shown": shown, "More": len(place.Tables) - len(shown)})
}

func (c *call) showDDL(e *editor) error {
	j, err := e.load()
	if err != nil {
		return err
	}
	plan, err := planning.Make(c.ctx, c.client, j)
	if err != nil {
		return err
	}
	return c.fragment("editor.ddl", planViewOf(plan))
}
