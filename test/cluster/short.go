package cluster

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// ShortVariable is set while the short tests run. They may use only what PrepareShort fetches.
const ShortVariable = "WEFT_TEST_SHORT"

// shortServers are the kinds of sandbox that a short test may have.
var shortServers = []string{"db", "pg", "kdc", "hadoop"}

// refuseInShort keeps further servers and downloads out of `make test`, and all of them out of `go test -short`.
func refuseInShort(what string) error {
	if err := testenv.RefuseWithGoAlone(what); err != nil {
		return err
	}
	if os.Getenv(ShortVariable) == "" || slices.Contains(shortServers, what) {
		return nil
	}
	return fmt.Errorf("a short test may not use %s: move the test into a file with //go:build long", what)
}

// shortTools are the programs of Debian that the short tests need.
var shortTools = []tool{maven, mariadbd, mariadbClient, mariadbAdmin, postgresServer, postgresClient, krb5kdc, kdbUtil, kadmin, kinit, faketime}

// PrepareShort installs the Debian packages and fetches the jars that the short tests need. It announces each step that is
// necessary. Without root it returns an error with the command that installs all missing packages.
func PrepareShort(ctx context.Context, announce func(string)) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	j, err := findJVM(ctx, cache)
	if err != nil {
		return err
	}
	if missing := missingPackages(shortTools); len(missing) > 0 {
		announce(fmt.Sprintf("these Debian packages are missing: %v", missing))
	}
	if err := install(ctx, cache, shortTools...); err != nil {
		return err
	}
	if !isDir(cache + "/" + hadoopFolder(hadoopPom)) {
		announce("Maven fetches Hadoop's jars into " + cache)
	}
	_, err = hadoopJars(ctx, cache, j, hadoopPom)
	return err
}
