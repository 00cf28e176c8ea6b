package io.vigil.core.node;

import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.resp.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** IDMP and IDMPAUTO of XADD, XCFGSET and XIDMPRECORD, with answers of Redis 8.8. */
class StreamProducersTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  private String run(String words) {
    return tester.text(words.split(" "));
  }

  /** Adds an entry and returns its ID. */
  private String add(String words) {
    Reply reply = tester.run(("XADD " + words).split(" "));
    assertThat(reply).as(words).isInstanceOf(Reply.Bulk.class);
    return new String(((Reply.Bulk) reply).bytes(), StandardCharsets.US_ASCII);
  }

  private void fails(String error, String... words) {
    assertThat(tester.text(words)).as(String.join(" ", words)).isEqualTo("-" + error + "\r\n");
  }

  /** What XINFO tells of producers. */
  private void knows(
      String key, int seconds, int most, int producers, int messages, int added, int repeated) {
    assertThat(run("XINFO STREAM " + key))
        .startsWith("*32\r\n")
        .contains(
            "$13\r\nidmp-duration\r\n:%d\r\n$12\r\nidmp-maxsize\r\n:%d\r\n".formatted(seconds, most)
                + "$12\r\npids-tracked\r\n:%d\r\n$12\r\niids-tracked\r\n:%d\r\n"
                    .formatted(producers, messages)
                + "$10\r\niids-added\r\n:%d\r\n$15\r\niids-duplicates\r\n:%d\r\n$6\r\ngroups\r\n"
                    .formatted(added, repeated));
  }

  @Test
  void aMessageIsAddedOnce() {
    String first = add("s IDMP p i * a 1");
    assertThat(add("s MAXLEN 0 idmp p i * a 2")).isEqualTo(first);
    assertThat(add("s IDMP q i * a 1")).isNotEqualTo(first);
    assertThat(add("s IDMP p j * a 1")).isNotEqualTo(first);
    run("XTRIM s MAXLEN 0");
    assertThat(add("s IDMP p i NOMKSTREAM * a 1")).isEqualTo(first);
    assertThat(run("XLEN s")).isEqualTo(":0\r\n");
    knows("s", 100, 100, 2, 3, 3, 2);
    shadow.verify();
    assertThat(run("XINFO STREAM s FULL")).startsWith("*30\r\n");
    assertThat(run("XADD none NOMKSTREAM IDMP p i * a 1")).isEqualTo("$-1\r\n");
  }

  @Test
  void idsFarAheadOfTheClockAreNotOld() {
    run("XADD s 9223372036854775808-0 a 1");
    String first = add("s IDMP p i * a 1");
    assertThat(add("s IDMP p i * a 1")).isEqualTo(first);
  }

  @Test
  void theContentMayTellWhichMessageItIs() {
    String first = add("s IDMPAUTO p * a 1 b 2");
    assertThat(add("s IDMPAUTO p * b 2 a 1")).isEqualTo(first);
    for (String other : new String[] {"a 2 b 1", "a 1", "a 1 b 2 b 2", "a1 b2", "1 a 2 b"}) {
      assertThat(add("s IDMPAUTO p * " + other)).as(other).isNotEqualTo(first);
    }
    assertThat(add("s IDMPAUTO q * a 1 b 2")).isNotEqualTo(first);
    shadow.verify();
  }

  @Test
  void messagesAreForgottenInTime() {
    run("XADD s * a 1");
    run("XCFGSET s IDMP-DURATION 2");
    String first = add("s IDMP p i * a 1");
    add("s IDMP q i * a 1");
    tester.world().advanceMs(1999);
    assertThat(add("s IDMP p i * a 1")).isEqualTo(first);
    add("s IDMP p j * a 1");
    tester.world().advanceMs(1);
    knows("s", 2, 100, 1, 1, 3, 1);
    assertThat(add("s IDMP p i * a 1")).isNotEqualTo(first);
    shadow.verify();
  }

  @Test
  void theOldestMessagesOfAProducerMakeRoom() {
    tester.configure("stream-idmp-maxsize", "50", "stream-idmp-duration", "7");
    String other = add("s IDMP q i * a 1");
    String[] ids = new String[300];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = add("s IDMP p i" + i + " * a 1");
    }
    knows("s", 7, 50, 2, 51, 301, 0);
    for (int i = 250; i < 300; i++) {
      assertThat(add("s IDMP p i" + i + " * a 1")).isEqualTo(ids[i]);
    }
    assertThat(add("s IDMP p i249 * a 1")).isNotEqualTo(ids[249]);
    assertThat(add("s IDMP q i * a 1")).isEqualTo(other);
  }

  @Test
  void otherLimitsForgetAll() {
    String first = add("s IDMP p i * a 1");
    assertThat(run("XCFGSET s idmp-maxsize 100 idmp-duration 100")).isEqualTo("+OK\r\n");
    assertThat(add("s IDMP p i * a 1")).isEqualTo(first);
    assertThat(run("XCFGSET s IDMP-MAXSIZE 10000")).isEqualTo("+OK\r\n");
    knows("s", 100, 10000, 0, 0, 1, 1);
    assertThat(run("XCFGSET s IDMP-DURATION 86400")).isEqualTo("+OK\r\n");
    knows("s", 86400, 10000, 0, 0, 1, 1);
    shadow.verify();
  }

  @Test
  void whatIsKnownGoesWithTheStream() {
    String first = add("s IDMP p i * a 1");
    run("COPY s copy");
    run("RENAME s t");
    String second = add("t IDMP p j * a 1");
    assertThat(add("t IDMP p i * a 1")).isEqualTo(first);
    assertThat(add("copy IDMP p i * a 1")).isEqualTo(first);
    knows("copy", 100, 100, 1, 1, 1, 1);
    knows("t", 100, 100, 1, 2, 2, 1);
    run("DEL t");
    tester.world().advanceMs(1);
    assertThat(add("t IDMP p j * a 1")).isNotEqualTo(second);
    shadow.verify();
  }

  /** A Redis 7.0 has to understand it. */
  @Test
  void replicasAreToldOfProducersInPings() {
    TestClient replica = tester.follower();
    String first = add("s IDMP p i * a 1");
    run("XADD s IDMP p i * a 1");
    run("XCFGSET s IDMP-MAXSIZE 5");
    String second = add("s NOMKSTREAM IDMPAUTO p MAXLEN ~ 9 * a 1");
    run("XIDMPRECORD s p j " + second);
    replica.pump();
    assertThat(
            replica
                .takeText()
                .replaceAll("\\*2\r\n\\$4\r\nPING\r\n\\$\\d+\r\nvigil-note:.*\r\n", "<note>"))
        .contains(encode("XADD", "s", first, "a", "1") + "<note>" + encode("EXEC") + "<note>")
        .endsWith(
            encode("MULTI")
                + encode("XADD", "s", "MAXLEN", "=", "2", second, "a", "1")
                + "<note>"
                + encode("EXEC")
                + "<note>")
        .doesNotContain("IDMP");
  }

  private static String note(long seconds, long most, int messages) {
    ByteBuffer note = ByteBuffer.allocate(32 + 48 * messages).putLong(seconds).putLong(most);
    return new String(note.array(), StandardCharsets.ISO_8859_1);
  }

  @Test
  void aClientRestoresOnlyValidNotes() {
    run("SET string x");
    add("s * a 1");
    assertThat(tester.text("RESTORE-NOTE", "s", note(7, 9, 0))).isEqualTo("+OK\r\n");
    assertThat(tester.text("RESTORE-NOTE", "expired", note(7, 9, 0))).isEqualTo("+OK\r\n");
    fails("ERR Bad data format", "RESTORE-NOTE", "string", note(7, 9, 0));
    for (String bad :
        new String[] {
          "", note(0, 1, 0), note(1 << 17, 1, 0), note(1, 10_001, 0), note(1, 1, 257)
        }) {
      fails("ERR Bad data format", "RESTORE-NOTE", "s", bad);
    }
    knows("s", 7, 9, 0, 0, 0, 0);
    shadow.verify();
  }

  @Test
  void aSnapshotHasWhatWasKnownWhenItBegan() {
    String[] ids = new String[700];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = add("s IDMP p" + i % 7 + " i" + i + " * a 1");
    }
    StringBuilder later = new StringBuilder(encode("BGSAVE"));
    for (int i = 0; i < 60; i++) {
      later.append(encode("XADD", "s", "IDMP", "p0", "later" + i, "*", "a", "1"));
    }
    TestClient writer = tester.connect();
    writer.sendRaw(later.toString());
    writer.pump();
    tester.world().runTurns();
    assertThat(run("DEBUG RELOAD NOSAVE")).isEqualTo("+OK\r\n");

    knows("s", 100, 100, 7, 700, 700, 0);
    for (int i = 0; i < ids.length; i++) {
      assertThat(add("s IDMP p" + i % 7 + " i" + i + " * a 1")).isEqualTo(ids[i]);
    }
  }

  /** A Redis 8 tells of new messages with their ID, and of others as they came. */
  @Test
  void whatRedisTellsIsUnderstood() throws Exception {
    String words =
        encode("XADD", "s", "IDMP", "p", "i", "5-5", "a", "1")
            + encode("XADD", "s", "IDMP", "p", "i", "*", "a", "1")
            + encode("XADD", "s", "IDMP", "p", "forgotten", "*", "a", "1")
            + encode("XADD", "none", "IDMPAUTO", "p", "*", "a", "1")
            + encode("XADD", "s", "IDMP", "p", "i", "6-0", "a", "1")
            + encode("XCFGSET", "s", "IDMP-DURATION", "86400", "IDMP-MAXSIZE", "9")
            + encode("XIDMPRECORD", "s", "p", "j", "6-0");
    tester.disk().put("dir/aof.1", words.getBytes(StandardCharsets.ISO_8859_1));
    tester
        .disk()
        .put("dir/aof.manifest", "file aof.1 seq 1 type i\n".getBytes(StandardCharsets.US_ASCII));
    AofFiles files = new AofFiles(tester.disk(), "dir", "aof");
    tester.node().loader.aofLoad(files, _ -> {}).start(files.readManifest());
    tester.world().runTurns();
    assertThat(run("XRANGE s - +"))
        .isEqualTo(
            "*2\r\n*2\r\n$3\r\n5-5\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n"
                + "*2\r\n$3\r\n6-0\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n");
    assertThat(run("EXISTS none")).isEqualTo(":0\r\n");
    assertThat(run("XINFO STREAM s"))
        .contains("idmp-duration\r\n:86400\r\n", "idmp-maxsize\r\n:9\r\n", "iids-added\r\n:3\r\n");
  }

  @Test
  void anEntryCanBeSaidToBeAMessage() {
    String first = add("s * a 1");
    String second = add("s * a 1");
    assertThat(run("XIDMPRECORD s p i " + first)).isEqualTo("+OK\r\n");
    assertThat(run("XIDMPRECORD s p i " + first)).isEqualTo("+OK\r\n");
    assertThat(add("s IDMP p i * a 1")).isEqualTo(first);
    knows("s", 100, 100, 1, 1, 1, 1);
    fails(
        "ERR IID already exists for this producer with a different stream ID",
        "XIDMPRECORD",
        "s",
        "p",
        "i",
        second);
    fails("ERR No such message in stream", "XIDMPRECORD", "s", "p", "i", "1-1");
    fails("ERR no such key", "XIDMPRECORD", "none", "p", "i", "1-1");
    fails("ERR producer ID must be non-empty", "XIDMPRECORD", "none", "", "", "1-1");
    fails("ERR idempotent ID must be non-empty", "XIDMPRECORD", "none", "p", "", "1-1");
    fails(
        "ERR Invalid stream ID specified as stream command argument",
        "XIDMPRECORD",
        "none",
        "",
        "",
        "x");
    shadow.verify();
  }

  @Test
  void wrongWordsAreRefused() {
    run("SET string x");
    run("XADD s * a 1");
    String syntax = "ERR syntax error, ";
    String withId = syntax + "IDMP/IDMPAUTO can be used only with auto-generated IDs";
    String twice = syntax + "IDMP/IDMPAUTO specified multiple times";
    String badId = "ERR Invalid stream ID specified as stream command argument";
    String wrongType = "WRONGTYPE Operation against a key holding the wrong kind of value";
    String duration = "ERR IDMP-DURATION must be between 1 and 86400 seconds";
    String most = "ERR IDMP-MAXSIZE must be between 1 and 10000 entries";
    String[][] wrong = {
      {withId, "XADD s IDMP p i 5-5 a 1"},
      {withId, "XADD s IDMPAUTO p 5-* a"},
      {twice, "XADD s IDMP p i IDMPAUTO p * a 1"},
      {badId, "XADD s IDMP p * a 1"},
      {badId, "XADD s MAXLEN 3 IDMP p"},
      {"ERR wrong number of arguments for 'xadd' command", "XADD s IDMP p i * a"},
      {syntax + "IDMP requires a non-empty producer ID", "XADD s IDMP  i * a 1"},
      {syntax + "IDMP requires a non-empty idempotent ID", "XADD s IDMP p  * a 1"},
      {syntax + "IDMPAUTO requires a non-empty producer ID", "XADD s IDMPAUTO  * a 1"},
      {wrongType, "XADD string IDMP p i * a 1"},
      {wrongType, "XCFGSET string"},
      {"ERR no such key", "XCFGSET none"},
      {"ERR At least one parameter must be specified", "XCFGSET s"},
      {"ERR syntax error", "XCFGSET s IDMP-DURATION"},
      {"ERR syntax error", "XCFGSET s IDMP-DURATION 5 x 6"},
      {"ERR value is not an integer or out of range", "XCFGSET s IDMP-DURATION x"},
      {duration, "XCFGSET s IDMP-DURATION 0"},
      {duration, "XCFGSET s IDMP-DURATION 86401"},
      {most, "XCFGSET s IDMP-DURATION 5 IDMP-MAXSIZE 0"},
      {most, "XCFGSET s IDMP-MAXSIZE 10001"},
      {"ERR IDMP-MAXSIZE specified multiple times", "XCFGSET s IDMP-MAXSIZE 5 IDMP-MAXSIZE 6"},
    };
    for (String[] each : wrong) {
      fails(each[0], each[1].split(" "));
    }
    assertThat(run("XINFO STREAM s")).startsWith("*20\r\n");
    shadow.verify();
  }
}
