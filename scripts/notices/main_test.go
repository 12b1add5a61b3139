package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// sampleProgram writes a program that links the module "used", and "arm" only on arm64. Only its test
// imports "tested". It returns the folder of the program.
func sampleProgram(t *testing.T) string {
	t.Helper()
	files := map[string]string{
		"go.mod":        "module example.com/program\ngo 1.27\n",
		"main.go":       "package main\nimport _ \"example.com/used/a/b\"\nfunc main() {}\n",
		"main_arm64.go": "package main\nimport _ \"example.com/arm\"\n",
		"main_test.go":  "package main\nimport _ \"example.com/tested\"\n",

		"used/COPYING":        "licence of used",
		"used/NOTICE":         "notice of used",
		"used/a/LICENSE.txt":  "licence of a folder above the package",
		"used/a/b/b.go":       "package b\n",
		"used/a/b/license.go": "package b // source code\n",
		"used/c/c.go":         "package c\n",
		"used/c/LICENSE":      "licence of a package that is not linked",
		"arm/arm.go":          "package arm\n",
		"arm/LICENSE-MIT":     "licence of arm",
		"tested/tested.go":    "package tested\n",
	}
	for _, name := range []string{"used", "arm", "tested"} {
		files[name+"/go.mod"] = "module example.com/" + name + "\ngo 1.27\n"
		files["go.mod"] += "require example.com/" + name + " v1.2.3\nreplace example.com/" + name + " => ./" + name + "\n"
	}
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestNoticesAreThoseOfTheLinkedCode(t *testing.T) {
	dir := sampleProgram(t)
	for _, goarch := range []string{"amd64", "arm64"} {
		got, err := notices(dir, ".", "linux/"+goarch)
		if err != nil {
			t.Fatal(err)
		}
		for text, want := range map[string]bool{
			"The Go Authors": true,
			"example.com/used@v1.2.3: COPYING\n\nlicence of used\n": true,
			"notice of used":                          true,
			"licence of a folder above the package":   true,
			"licence of arm":                          goarch == "arm64",
			"licence of a package that is not linked": false,
			"// source code":                          false,
			"example.com/tested":                      false,
			"example.com/program":                     false,
			dir:                                       false,
		} {
			if strings.Contains(got, text) != want {
				t.Errorf("%s: the notices contain %q: %v, want %v", goarch, text, !want, want)
			}
		}
	}
}

// Neither a NOTICE nor the licence of a subfolder is the licence of the module.
func TestModuleWithoutLicenceFails(t *testing.T) {
	dir := sampleProgram(t)
	if err := os.Remove(filepath.Join(dir, "used/COPYING")); err != nil {
		t.Fatal(err)
	}
	_, err := notices(dir, ".", "linux/amd64")
	if err == nil || !strings.Contains(err.Error(), "example.com/used@v1.2.3") || !strings.Contains(err.Error(), "no licence file") {
		t.Errorf("got %v, want an error that names the module without a licence", err)
	}
}

// A new dependency without a licence fails here, and not only when a release is made.
func TestEveryLibraryOfWeftHasALicence(t *testing.T) {
	got, err := notices("../..", "./cmd/weft", "linux/amd64")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(got, "======== github.com/jackc/pgx/v5@") {
		t.Error("the notices lack the driver of PostgreSQL")
	}
}
