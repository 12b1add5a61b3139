import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Hadoop's local file system, without child processes. Hadoop's jars have no native library, so its own class starts chmod for
 * each file that it creates, and ls for each mode that it reads.
 */
public class QuickLocalFiles extends LocalFileSystem {
  public QuickLocalFiles() {
    super(new Raw());
  }

  /** Leaves the jar of a local MapReduce job empty. That job runs in this JVM, and Hive's jar has up to 87 MB. */
  @Override
  public void copyFromLocalFile(boolean deletesSource, Path source, Path target) throws IOException {
    if (target.getName().equals("job.jar")) {
      create(target).close();
    } else {
      super.copyFromLocalFile(deletesSource, source, target);
    }
  }

  private static class Raw extends RawLocalFileSystem {
    @Override
    public void setPermission(Path path, FsPermission permission) throws IOException {
      Files.setAttribute(pathToFile(path).toPath(), "unix:mode", (int) permission.toShort());
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
      FileStatus s = super.getFileStatus(path);
      Map<String, Object> unix;
      try {
        unix = Files.readAttributes(pathToFile(path).toPath(), "unix:mode,owner,group");
      } catch (NoSuchFileException e) {
        throw new FileNotFoundException(path.toString()); // Hadoop's callers expect this class
      }
      FsPermission mode = new FsPermission(((Integer) unix.get("mode")).shortValue());
      return new FileStatus(s.getLen(), s.isDirectory(), s.getReplication(), s.getBlockSize(), s.getModificationTime(),
          s.getAccessTime(), mode, unix.get("owner").toString(), unix.get("group").toString(), s.getPath());
    }
  }
}
