package io.vigil.core.config;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path from the configuration, in Unix or Windows syntax.
 *
 * @param root {@code /}, {@code C:/} or {@code //server/share/}; empty for a relative path
 * @param names the components below the root
 */
record ConfigPath(String root, List<String> names) {
  private static final Pattern WINDOWS_ROOT = Pattern.compile("[A-Za-z]:/|//[^/]+/[^/]+/");

  /** Splits {@code path}; the form of the working directory shows which syntax applies. */
  static ConfigPath parse(String path, String workingDirectory) {
    boolean windows = WINDOWS_ROOT.matcher(workingDirectory).lookingAt();
    String slashed = windows ? path.replace('\\', '/') : path;
    String root = slashed.startsWith("/") ? "/" : "";
    Matcher volume = WINDOWS_ROOT.matcher(slashed);
    if (windows && volume.lookingAt()) {
      root = volume.group();
    }
    String[] names = slashed.substring(root.length()).split("/");
    return new ConfigPath(root, Arrays.stream(names).filter(name -> !name.isEmpty()).toList());
  }

  /** The absolute form of {@code path}, with slashes and without dot components. */
  static String absolute(String path, String workingDirectory) {
    ConfigPath parsed = parse(path, workingDirectory);
    if (parsed.root.isEmpty()) {
      parsed = parse(workingDirectory + "/" + path, workingDirectory);
    }
    Deque<String> kept = new ArrayDeque<>();
    for (String name : parsed.names) {
      if (name.equals("..")) {
        kept.pollLast();
      } else if (!name.equals(".")) {
        kept.add(name);
      }
    }
    return parsed.root + String.join("/", kept);
  }
}
