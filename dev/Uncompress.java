import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Rewrites the given jars without compression. Their signatures stay valid. */
public final class Uncompress {
  private Uncompress() {}

  public static void main(String[] jars) throws IOException {
    for (String name : jars) {
      Path copy = Path.of(name + ".new");
      try (ZipFile jar = new ZipFile(name);
          ZipOutputStream out =
              new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          ZipEntry stored = new ZipEntry(entry);
          stored.setMethod(ZipEntry.STORED);
          stored.setCompressedSize(entry.getSize());
          out.putNextEntry(stored);
          try (InputStream in = jar.getInputStream(entry)) {
            in.transferTo(out);
          }
        }
      }
      Files.move(copy, Path.of(name), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
