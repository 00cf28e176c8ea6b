package io.vigil.core.config;

import io.vigil.core.base.Glob;
import io.vigil.core.env.Disk;
import io.vigil.core.env.IoError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Expands the wildcards in the path of a configuration file, as glob(3) does. */
final class FilePattern {
  private FilePattern() {}

  static boolean hasWildcard(String path) {
    return path.chars().anyMatch(c -> c == '*' || c == '?' || c == '[');
  }

  /**
   * Returns the matching paths in order.
   *
   * @throws IOException if a directory exists but cannot be listed: skipping it could drop a
   *     password
   */
  static List<String> expand(Disk disk, ConfigPath pattern) throws IOException {
    List<String> found = List.of(pattern.root());
    boolean listed = false;
    for (String component : pattern.names()) {
      // Literal components are not looked up: listings omit "." and "..", and a parent directory
      // may be searchable without being readable.
      listed = hasWildcard(component) || component.contains("\\");
      List<String> next = new ArrayList<>();
      for (String parent : found) {
        for (String name : listed ? matches(disk, parent, component) : List.of(component)) {
          next.add(parent.isEmpty() || parent.endsWith("/") ? parent + name : parent + "/" + name);
        }
      }
      found = next;
    }
    return listed ? found : existing(disk, found);
  }

  static boolean isDirectory(Disk disk, String path) {
    try {
      disk.list(path);
      return true;
    } catch (IOException notListable) {
      return false;
    }
  }

  private static List<String> existing(Disk disk, List<String> paths) throws IOException {
    List<String> existing = new ArrayList<>();
    for (String path : paths) {
      try {
        disk.open(path).close(); // Unlike exists(), this tells "missing" from "forbidden".
        existing.add(path);
      } catch (IOException e) {
        rethrowUnlessMissing(e);
      }
    }
    return existing;
  }

  private static List<String> matches(Disk disk, String directory, String component)
      throws IOException {
    String glob =
        component
            .replace("[!", "[^")
            .replace("[:digit:]", "0-9")
            .replace("[:lower:]", "a-z")
            .replace("[:upper:]", "A-Z")
            .replace("[:alpha:]", "a-zA-Z")
            .replace("[:alnum:]", "a-zA-Z0-9");
    try {
      return disk.list(directory.isEmpty() ? "." : directory).stream()
          .filter(name -> !name.startsWith(".") || component.startsWith("."))
          .filter(name -> Glob.matches(glob, name))
          .toList();
    } catch (IOException e) {
      rethrowUnlessMissing(e);
      return List.of();
    }
  }

  private static void rethrowUnlessMissing(IOException error) throws IOException {
    if (IoError.of(error) != IoError.NOT_FOUND) {
      throw error;
    }
  }
}
