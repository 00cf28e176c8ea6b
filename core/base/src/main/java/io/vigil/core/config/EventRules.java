package io.vigil.core.config;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Quote;
import io.vigil.core.base.SplitArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * {@code vigil-event-stream <stream> <events> <pattern> [values] [maxlen <entries>]}: which key
 * events become stream entries. The lines of a file add up, and in one value {@code ;} separates
 * them.
 */
public final class EventRules extends ListDirective<EventRules.Line> {
  public static final String NAME = "vigil-event-stream";
  public static final String NOT_WITH_SLOTS =
      NAME
          + " does not work with shards or in a cluster, where a key and the stream can be on"
          + " different nodes.";

  /** What keyspace notifications report of a change. */
  public static final List<String> EVENTS =
      List.of(
          """
          del expire expired evicted new persist rename_from rename_to move_from move_to copy_to
          restore sortstore set setrange setbit append incrby incrbyfloat pfadd
          lpush rpush lpop rpop linsert lset lrem ltrim
          hset hincrby hincrbyfloat hdel hexpire hexpired hpersist
          sadd srem spop sinterstore sunionstore sdiffstore
          zadd zincr zrem zpopmin zpopmax zremrangebyscore zremrangebyrank zremrangebylex
          zinterstore zunionstore zdiffstore zrangestore georadiusstore geosearchstore
          xadd xtrim xdel xsetid xgroup-create xgroup-createconsumer xgroup-delconsumer
          xgroup-destroy xgroup-setid arset armset arinsert arring arseek ardel ardelrange
          json.set json.mset json.merge json.del json.clear json.toggle json.strappend
          json.numincrby json.nummultby json.numpowby json.arrappend json.arrinsert json.arrpop
          json.arrtrim ts.create ts.alter ts.add ts.add:dest ts.incrby ts.decrby ts.del
          ts.createrule:src ts.createrule:dest ts.deleterule:src ts.deleterule:dest
          """
              .split("\\s+"));

  private static final long DEFAULT_MAX_LENGTH = 100_000;
  private static final long LARGEST_MAX_LENGTH = 1_000_000_000;
  private static final int MAX_LINES = 64;
  private static final String ALL = "all";
  private static final String SEPARATOR = ";";
  private static final String SYNTAX =
      "Write STREAM EVENTS PATTERN [values] [maxlen ENTRIES], and ' ; ' between several of these.";

  /**
   * One line.
   *
   * @param maxLength 0 if the line states none
   */
  public record Line(
      ByteString stream, List<String> events, ByteString pattern, boolean values, long maxLength) {
    /** As the notification class A, {@code all} leaves out {@code new}. */
    public boolean selects(String event) {
      return events.contains(event)
          || (event.equals("hexpired") && events.contains("expired"))
          || (events.contains(ALL) && !event.equals("new") && !event.equals("keymiss"));
    }

    public boolean matches(byte[] key, int offset, int length) {
      byte[] glob = pattern.array();
      return (glob.length == 1 && glob[0] == '*')
          || Glob.matches(glob, 0, glob.length, key, offset, length, false);
    }

    private String text() {
      return String.join(
              " ",
              Quote.ifNeeded(stream.toString()),
              String.join(",", events),
              Quote.ifNeeded(pattern.toString()))
          + (values ? " values" : "")
          + (maxLength == 0 ? "" : " maxlen " + maxLength);
    }
  }

  private boolean loading;

  EventRules(String name) {
    super(name, List.of());
  }

  public boolean isSet() {
    return !values.isEmpty();
  }

  /** The streams that the lines name, each once. */
  public List<ByteString> streams() {
    return values.stream().map(Line::stream).distinct().toList();
  }

  /** How many entries a stream keeps: the most that one of its lines states, or the default. */
  public long maxLength(ByteString stream) {
    return values.stream()
        .filter(line -> line.stream.equals(stream) && line.maxLength > 0)
        .mapToLong(Line::maxLength)
        .max()
        .orElse(DEFAULT_MAX_LENGTH);
  }

  void refuseWithSlots(Settings settings) {
    setUnavailable(
        () ->
            isSet() && (settings.clusterEnabled.get() || settings.vigilShards.isSet())
                ? NOT_WITH_SLOTS
                : null);
  }

  void loading(boolean value) {
    loading = value;
  }

  @Override
  public String text() {
    return values.stream().map(Line::text).collect(Collectors.joining(" " + SEPARATOR + " "));
  }

  /** Names and patterns may be quoted, as in a file. */
  @Override
  List<String> split(String value) {
    List<String> words = value.indexOf(0) < 0 ? SplitArguments.of(value) : null;
    return words == null ? List.of(value) : words;
  }

  @Override
  String assign(List<String> words) {
    if (words.isEmpty() || words.equals(List.of(""))) {
      values = List.of();
      return null;
    }
    List<Line> lines = new ArrayList<>(loading ? values : List.of());
    for (int from = 0; from <= words.size(); ) {
      int to = Math.min(from + 3, words.size()); // A name or pattern may be the separator.
      while (to < words.size() && !words.get(to).equals(SEPARATOR)) {
        to++;
      }
      String problem = to - from < 3 ? SYNTAX : add(words.subList(from, to), lines);
      if (problem != null) {
        return problem;
      }
      from = to + 1;
    }
    if (lines.size() > MAX_LINES) {
      return NAME + " takes at most " + MAX_LINES + " lines.";
    }
    values = lines.stream().distinct().toList();
    return null;
  }

  /** Adds the line that the words make; returns what is wrong with them, or null. */
  private static String add(List<String> words, List<Line> lines) {
    List<String> events = List.of(words.get(1).toLowerCase(Locale.ROOT).split(",", -1));
    for (String event : events) {
      if (!event.equals(ALL) && !EVENTS.contains(event)) {
        return Quote.of(event)
            + " is no event of a change. List events as keyspace notifications spell them, as in"
            + " set,del,expired, or write all.";
      }
    }
    boolean withValues = false;
    long maxLength = 0;
    for (int i = 3; i < words.size(); i++) {
      if (words.get(i).equalsIgnoreCase("values")) {
        withValues = true;
      } else if (words.get(i).equalsIgnoreCase("maxlen") && i + 1 < words.size()) {
        maxLength = Numbers.longOr(words.get(++i), 0);
        if (maxLength < 1 || maxLength > LARGEST_MAX_LENGTH) {
          return "maxlen must be between 1 and " + LARGEST_MAX_LENGTH + ".";
        }
      } else {
        return Quote.of(words.get(i)) + " is not expected here. " + SYNTAX;
      }
    }
    ByteString stream = ByteString.of(words.get(0));
    lines.add(new Line(stream, events, ByteString.of(words.get(2)), withValues, maxLength));
    return null;
  }

  @Override
  void rewrite(ConfigFile file) {
    file.processed(NAME);
    values.forEach(line -> file.put(NAME, NAME + " " + line.text(), true));
  }
}
