package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.Pages;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that build something large ask for room first: where there is none they do nothing. */
class RoomTest {
  private static final String OUT_OF_MEMORY =
      "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
  private static final int MEMBERS = 40_000;
  private static final int ENTRIES = 20_000;

  /** For the Java objects of a few new keys. */
  private static final int OBJECT_BYTES = 4096;

  private static final String LONG = "a long name ".repeat(16);

  private final CommandTester tester = new CommandTester("enable-debug-command yes\n");
  private final Keyspace keyspace = tester.node().keyspace();

  /** Lets the data take so many pages more. */
  private void leavePages(long pages) {
    long committedBytes = keyspace.memory().committedBytes();
    keyspace.memory().setLimitBytes(committedBytes + pages * Pages.PAGE_BYTES + OBJECT_BYTES);
  }

  /** Calls {@code command} with many elements, {@code each} of which is made of its number. */
  private void fill(String command, String key, int count, String... each) {
    int batch = 1000;
    for (int from = 0; from < count; from += batch) {
      String[] words = new String[2 + batch * each.length];
      words[0] = command;
      words[1] = key;
      for (int i = 0; i < batch * each.length; i++) {
        words[2 + i] = each[i % each.length].replace("#", "" + (from + i / each.length));
      }
      tester.run(words);
    }
  }

  private void assertRefused(String... words) {
    long usedBytes = keyspace.memory().usedBytes();
    assertThat(tester.text(words))
        .as(words[0])
        .isIn(OUT_OF_MEMORY, "-" + tester.node().sessions().budget().refusal() + "\r\n");
    tester.world().advanceMs(1000); // What was begun is given back little by little.
    assertThat(keyspace.memory().usedBytes()).as(words[0]).isEqualTo(usedBytes);
  }

  @Test
  void copiesOfSortedSets() {
    fill("GEOADD", "places", MEMBERS, "0.#", "1", LONG + "#");
    leavePages(1);
    assertRefused("ZRANGESTORE", "to", "places", "0", "-1");
    assertRefused("GEORADIUS", "places", "0", "0", "1000", "km", "STORE", "to");
    assertRefused(
        "GEOSEARCHSTORE", "to", "places", "FROMLONLAT", "0", "0", "BYRADIUS", "1000", "km");
    assertThat(tester.text("ZRANGESTORE", "to", "places", "0", "9")).isEqualTo(":10\r\n");
    assertThat(tester.text("ZRANGESTORE", "to", "nothing", "0", "9")).isEqualTo(":0\r\n");
  }

  @Test
  void repliesToScripts() {
    tester.run("RPUSH", "list", "x".repeat(100_000));
    leavePages(4);
    tester.world().advanceMs(1000); // Once a second clients are told what they may hold.
    String sort =
        "local words = {'SORT', KEYS[1], 'ALPHA'} for i = 1, 1000 do words[#words + 1] = 'GET'"
            + " words[#words + 1] = '#' end return #redis.call(unpack(words))";
    assertThat(tester.text("EVAL", sort, "1", "list"))
        .startsWith("-ERR not enough memory for the reply");
    assertThat(tester.text("EVAL", "return #redis.call('LINDEX', KEYS[1], 0)", "1", "list"))
        .isEqualTo(":100000\r\n");
  }

  @Test
  void resultsOfSets() {
    fill("SADD", "one", MEMBERS, LONG + "#");
    fill("SADD", "other", 1000, "other " + LONG + "#");
    leavePages(1);
    assertRefused("SUNION", "one", "other");
    assertRefused("SUNIONSTORE", "to", "one", "other");
    assertRefused("SDIFFSTORE", "to", "one", "other");
    assertThat(tester.text("SDIFFSTORE", "to", "other", "one")).isEqualTo(":1000\r\n");
    tester.run("SADD", "few", "1");
    leavePages(-1);
    assertThat(tester.text("SUNION", "few", "nothing")).startsWith("*1\r\n");
  }

  /** Memory that one database has freed serves the others. */
  @Test
  void copiesToOtherDatabases() {
    int values = 4000;
    for (int i = 0; i < values; i++) {
      tester.run("SADD", "set", LONG.repeat(10) + i);
      tester.run("SET", "gone:" + i, LONG.repeat(20));
    }
    leavePages(1);
    for (int i = 0; i < values; i++) {
      tester.run("DEL", "gone:" + i);
    }
    assertThat(keyspace.canTake(keyspace.database(0), values * 2000L)).isTrue();
    assertThat(tester.text("COPY", "set", "set", "DB", "1")).isEqualTo(":1\r\n");
    assertThat(tester.text("COPY", "set", "set", "DB", "3")).isEqualTo(":1\r\n");
    assertRefused("COPY", "set", "set", "DB", "2");
    assertRefused("MOVE", "set", "2");
    assertThat(tester.text("SCARD", "set")).isEqualTo(":" + values + "\r\n");
  }

  /** Each field is then written anew, and what it was is kept. */
  @Test
  void deadlinesOfFieldsWhileASnapshotIsTaken() {
    int fields = 1000;
    fill("HSET", "hash", fields, "f#", "x".repeat(8000));
    String[] expire = new String[5 + fields];
    System.arraycopy(
        new String[] {"HEXPIRE", "hash", "100", "FIELDS", "" + fields}, 0, expire, 0, 5);
    for (int i = 0; i < fields; i++) {
      expire[5 + i] = "f" + i;
    }
    tester.run("MSET", "a", "1", "b", "2", "c", "3");
    tester.configure("rdb-key-save-delay", "1000000");
    tester.run("BGSAVE");
    leavePages(1);
    assertThat(keyspace.hasSnapshot()).isTrue();
    assertThat(tester.text(expire)).isEqualTo(OUT_OF_MEMORY);
    tester.world().advanceMs(60_000);
    assertThat(keyspace.hasSnapshot()).isFalse();
    assertThat(tester.text(expire)).startsWith("*1000\r\n:1\r\n");
  }

  private void fillStream(int entries) {
    for (int i = 1; i <= entries; i++) {
      tester.run("XADD", "stream", i + "-0", "f", "v");
    }
  }

  private void record() {
    tester.configure("appendonly", "yes");
    tester.world().advanceMs(1000);
  }

  @Test
  void effectsThatAreKeptUntilTheCommandIsOver() {
    fill("SADD", "set", MEMBERS, LONG + "#");
    fillStream(ENTRIES);
    tester.run("XGROUP", "CREATE", "stream", "readers", "0");
    tester.run("XGROUP", "CREATE", "stream", "recorded", "0");
    leavePages(2);
    String[] read = {"XREADGROUP", "GROUP", "readers", "a", "STREAMS", "stream", ">"};
    assertThat(tester.text(read)).startsWith("*1\r\n");
    record();
    leavePages(1);
    read[2] = "recorded";
    assertRefused(read);
    assertRefused("XAUTOCLAIM", "stream", "readers", "b", "0", "0", "COUNT", "" + ENTRIES);
    assertRefused("SPOP", "set", "" + (MEMBERS - 1));
    assertThat(tester.text("SCARD", "set")).isEqualTo(":" + MEMBERS + "\r\n");
    assertThat(tester.text("SPOP", "set", "1000")).startsWith("*1000\r\n");
  }

  @Test
  @Tag("extended")
  void onlyWhatIsNewToAGroupNeedsRoom() {
    int entries = 3 * ENTRIES;
    fillStream(entries);
    tester.run("XGROUP", "CREATE", "stream", "readers", (entries - 1) + "-0");
    tester.run("XGROUP", "CREATE", "stream", "careless", "0");
    record();
    leavePages(1);
    assertThat(tester.text("XREADGROUP", "GROUP", "readers", "a", "STREAMS", "stream", ">"))
        .contains(entries + "-0");
    assertThat(
            tester.text("XREADGROUP", "GROUP", "careless", "a", "NOACK", "STREAMS", "stream", ">"))
        .startsWith("*1\r\n");
  }

  private int trimmed(String references) {
    String reply = tester.text("XTRIM", "stream", references, "MAXLEN", "0");
    return Integer.parseInt(reply.substring(1).trim());
  }

  private int trimmedToTheEnd(String references) {
    int all = 0;
    for (int more = trimmed(references); more > 0; more = trimmed(references)) {
      all += more;
    }
    return all;
  }

  /** A trim that has to name entries to others goes as far as there is room for their IDs. */
  @Test
  void trimsThatLookAtGroups() {
    int entries = ENTRIES + 1;
    fillStream(entries);
    tester.run("XGROUP", "CREATE", "stream", "readers", "0");
    tester.run("XREADGROUP", "GROUP", "readers", "a", "COUNT", "1", "STREAMS", "stream", ">");
    tester.run("XGROUP", "SETID", "stream", "readers", "$");
    record();
    leavePages(0);
    int first = trimmed("ACKED");
    assertThat(first).isBetween(1000, ENTRIES - 1000);
    assertThat(first + trimmedToTheEnd("ACKED")).isEqualTo(ENTRIES);
    assertThat(tester.text("XLEN", "stream")).isEqualTo(":1\r\n");
  }

  @Test
  void trimsThatForgetWhatIsPending() {
    fillStream(ENTRIES);
    tester.run("XGROUP", "CREATE", "stream", "readers", "0");
    tester.run("XREADGROUP", "GROUP", "readers", "a", "STREAMS", "stream", ">");
    record();
    leavePages(0);
    int first = trimmed("DELREF");
    assertThat(first).isBetween(1000, ENTRIES - 1000);
    assertThat(tester.text("XPENDING", "stream", "readers"))
        .startsWith("*4\r\n:" + (ENTRIES - first) + "\r\n");
    assertThat(first + trimmedToTheEnd("DELREF")).isEqualTo(ENTRIES);
  }
}
