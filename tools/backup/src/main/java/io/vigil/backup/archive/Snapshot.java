package io.vigil.backup.archive;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an RDB file of one shard at one offset. It is a folder of numbered parts, and counts
 * once its manifest exists.
 *
 * @param time from the request to the moment at which the primary began it
 */
public record Snapshot(Interval time, String history, long offset, String run) {
  static final String PREFIX = "snapshot/";
  static final String MANIFEST = "manifest-";

  private static final Pattern NAME =
      Pattern.compile(
          PREFIX + "(\\d{13})-(\\d{13})-(\\w{40})-(\\d{1,18})-(\\w+)/(?:part|manifest)-\\d{1,9}");

  public String folder() {
    return String.format(
        Locale.ROOT,
        "%s%013d-%013d-%s-%d-%s/",
        PREFIX,
        time.from(),
        time.to(),
        history,
        offset,
        run);
  }

  public String part(int number) {
    return String.format(Locale.ROOT, "%spart-%06d", folder(), number);
  }

  public String manifest(int parts) {
    return folder() + MANIFEST + parts;
  }

  /** The snapshot that an object belongs to; null for another name. */
  static Snapshot owning(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    return new Snapshot(
        new Interval(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
        parts.group(3),
        Long.parseLong(parts.group(4)),
        parts.group(5));
  }
}
