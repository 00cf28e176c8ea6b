package io.vigil.backup.archive;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an object with chunks of all shards. Each run of the tool numbers its uploads, so a
 * missing one shows. It later replaces consecutive ones by a single segment with all their numbers.
 *
 * @param plain see {@link Summary#isPlainAfter}
 */
public record Segment(Interval time, String run, Interval numbers, boolean plain) {
  static final String PREFIX = "stream/";

  private static final Pattern NAME =
      Pattern.compile(PREFIX + "(\\d{13})-(\\d{13})-(\\w+)-(\\d{1,18})-(\\d{1,18})-([pn])");

  public String name() {
    return String.format(
        Locale.ROOT,
        "%s%013d-%013d-%s-%d-%d-%c",
        PREFIX,
        time.from(),
        time.to(),
        run,
        numbers.from(),
        numbers.to(),
        plain ? 'p' : 'n');
  }

  /** Null for another name. */
  static Segment parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    return new Segment(
        new Interval(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
        parts.group(3),
        new Interval(Long.parseLong(parts.group(4)), Long.parseLong(parts.group(5))),
        parts.group(6).equals("p"));
  }

  /** The segment that holds this one, {@code later}, and all between them. */
  public Segment through(Segment later) {
    return new Segment(
        new Interval(Math.min(time.from(), later.time.from()), later.time.to()),
        run,
        new Interval(numbers.from(), later.numbers.to()),
        plain && later.plain);
  }
}
