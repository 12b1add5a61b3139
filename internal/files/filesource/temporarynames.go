package filesource

import (
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Programs write a file under a temporary name, and rename it when it is complete: WinSCP
// (.filepart), hdfs dfs -put (._COPYING_), Flume (.tmp), browsers and many scripts.
var uploadSuffixes = []string{".filepart", ".part", ".partial", ".tmp", ".temp", "._copying_", ".crdownload", ".download",
	".uploading", ".writing", ".inprogress", ".in-progress", ".incomplete"}

// These prefixes are those of ProFTPD's HiddenStores, Pure-FTPd, lftp, NFS and Microsoft Office.
var uploadPrefixes = []string{".in.", ".pureftpd-upload.", ".nfs", "~$"}

// isUpload reports whether a file that a pattern selects is still being written, as its name says.
// A pattern that spells the temporary part of the name asks for such files.
func isUpload(pattern, name string) bool {
	asked, base := strings.ToLower(path.Base(pattern)), strings.ToLower(path.Base(name))
	if pattern == name {
		return false
	}
	for _, suffix := range uploadSuffixes {
		if strings.HasSuffix(base, suffix) {
			return !strings.HasSuffix(asked, suffix) || strings.HasPrefix(name, pattern+"/")
		}
	}
	for _, prefix := range uploadPrefixes {
		if strings.HasPrefix(base, prefix) {
			return !strings.HasPrefix(asked, prefix)
		}
	}
	return isRsyncName(base) && !strings.HasPrefix(asked, ".")
}

// finalName returns the name that an upload will have, as far as its temporary name tells. It is "" for any other name, and
// for the files of NFS and Microsoft Office, which never get a final name.
func finalName(name string) string {
	lower := strings.ToLower(name)
	if suffix := path.Ext(name); slices.Contains(uploadSuffixes, strings.ToLower(suffix)) {
		return strings.TrimSuffix(name, suffix)
	}
	for _, prefix := range []string{".in.", ".pureftpd-upload."} {
		if strings.HasPrefix(lower, prefix) {
			return strings.TrimSuffix(name[len(prefix):], ".")
		}
	}
	if final := strings.TrimSuffix(name, path.Ext(name)); isRsyncName(name) && path.Ext(final[1:]) != "" {
		return final[1:]
	}
	return ""
}

// firstUploads returns the paths of the uploads in a folder that have no finished version beside them. That of b.tmp may be b.csv.
func firstUploads(dir string, entries []fsys.Info) (paths []string) {
	var isFinished map[string]bool // nil until the folder has an upload
	for _, e := range entries {
		final := finalName(e.Name)
		if e.Dir || final == "" || Hidden(final) {
			continue
		}
		if isFinished == nil {
			isFinished = finishedNames(entries)
		}
		if !isFinished[final] {
			paths = append(paths, path.Join(dir, e.Name))
		}
	}
	return paths
}

// finishedNames has the names of all entries but the uploads, with and without their extensions.
func finishedNames(entries []fsys.Info) map[string]bool {
	names := map[string]bool{}
	for _, e := range entries {
		if finalName(e.Name) == "" && e.Size > 0 { // a browser reserves the final name with an empty file
			names[e.Name], names[strings.TrimSuffix(e.Name, path.Ext(e.Name))] = true, true
		}
	}
	return names
}

// isRsyncName reports whether a name is that of rsync for a file on its way: .a.csv.Xk3P9q
func isRsyncName(name string) bool {
	const randomLetters = 6
	suffix := path.Ext(name)
	return strings.HasPrefix(name, ".") && len(suffix) == 1+randomLetters && len(name) > len(suffix)+1
}

// scratchPrefixes begin the hidden names in which Hadoop's tools keep uncommitted output, old rows and
// metadata: MapReduce, Hive, Spark, Impala, DistCp, FlinkX (.data), Parquet, Delta Lake and Hudi.
var scratchPrefixes = []string{"_temporary", "_tmp.", "_task_tmp.", "_SCRATCH", "_DYN", ".hive-staging", ".spark-staging", ".staging",
	"_impala_insert_staging", ".distcp.tmp", ".Trash", "_SUCCESS", "_committed_", "_started_", "_orc_acid_version",
	"_metadata", "_common_metadata", "_spark_metadata", "_delta_log", ".hoodie"}

// isScratch reports whether a name is one of those.
func isScratch(name string) bool {
	return name == ".data" || name == "_logs" || slices.ContainsFunc(scratchPrefixes, func(b string) bool { return strings.HasPrefix(name, b) })
}

// isInternal reports whether a name is one of weft's own folders, or a checksum file of Hadoop's local
// file system.
func isInternal(name string) bool {
	return strings.HasPrefix(name, runFolderPrefix) || strings.HasPrefix(name, "_weft-") ||
		strings.HasPrefix(name, ".") && strings.HasSuffix(name, ".crc")
}

// looksLikeHiddenData reports whether an entry is hidden only by its underscore, such as _users.csv or the partition _day=1.
func looksLikeHiddenData(e fsys.Info) bool {
	if !strings.HasPrefix(e.Name, "_") || isScratch(e.Name) || isInternal(e.Name) {
		return false
	}
	if e.Dir {
		return strings.Contains(e.Name, "=")
	}
	return e.Size > 0 && slices.Contains([]string{".csv", ".tsv", ".jsonl", ".xlsx", ".parquet", ".orc", ".avro"}, strings.ToLower(path.Ext(e.Name)))
}

// selectsIfVisible reports whether only its underscore keeps a pattern from reading a file, or the files of a folder.
func selectsIfVisible(rule PathRule, pattern, name string) bool {
	dir, base := path.Split(name)
	return slices.ContainsFunc([]string{"", "/" + path.Base(pattern)}, func(below string) bool {
		return !strings.Contains(pattern+"/", "/"+base+"/") && !strings.HasPrefix(path.Base(pattern), "_") && rule.covers(pattern, dir+"x"+base[1:]+below)
	})
}
