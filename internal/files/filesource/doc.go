// Package filesource finds the files that a job reads, and reads them in any format. How rows
// are encoded is the concern of a fileformat.Decoder.
//
//   - A [Search] finds the files that the paths of a job mean: [HadoopPaths], [FlatPaths],
//     [DataXPaths] or [ServerPaths]. It leaves out files that are being uploaded, and refuses the
//     folders of tables such as Hive's transactional ones.
//   - [Glob] finds the names that a pattern stands for.
//   - A [FileList] holds the files of a source or of a split, also millions of them, in
//     little memory. It is what the split of a plan stores; [ParseFiles] reads it.
//   - A [Reader] reads the files of a split. It keeps the position, so that a run continues
//     after the last row that was accepted.
//   - A [FileVersion] tells whether a file is still the one that was planned.
//   - [Classed] says what an error of a file system means for a run.
package filesource
