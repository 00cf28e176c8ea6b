package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Deadlines of fields of hashes, as redis-server 8.8.0 answers. */
class FieldExpiryTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** Runs the words of a line; the reply comes as one line. */
  private String run(String line) {
    return tester.text(line.split(" ")).replace("\r\n", " ").strip();
  }

  private void answers(String line, String expected) {
    assertThat(run(line)).as(line).isEqualTo(expected);
  }

  private void passMs(long ms) {
    tester.world().passMs(ms);
  }

  @Test
  void fieldsGetDeadlinesUnderConditions() {
    run("HSET h a 1 b 2 c 3");
    answers("HEXPIRE h 100 FIELDS 2 a none", "*2 :1 :-2");
    answers("HEXPIRE h 50 NX FIELDS 2 a b", "*2 :0 :1");
    answers("HEXPIRE h 200 XX FIELDS 2 a c", "*2 :1 :0");
    answers("HEXPIRE h 100 GT FIELDS 3 a b c", "*3 :0 :1 :0");
    answers("HEXPIRE h 100 LT FIELDS 3 a b c", "*3 :1 :0 :1");
    answers("HTTL h FIELDS 4 a b c none", "*4 :100 :100 :100 :-2");
    answers("HPEXPIRE h 1500 FIELDS 1 a", "*1 :1");
    answers("HPTTL h FIELDS 1 a", "*1 :1500");
    answers("HTTL h FIELDS 1 a", "*1 :2");
    answers("HPERSIST h FIELDS 3 a none a", "*3 :1 :-2 :-1");
    answers("HTTL h FIELDS 1 a", "*1 :-1");
    answers("HEXPIREAT h 4000000000 FIELDS 1 a", "*1 :1");
    answers("HEXPIRETIME h FIELDS 1 a", "*1 :4000000000");
    answers("HPEXPIREAT h 4000000000001 FIELDS 1 a", "*1 :1");
    answers("HPEXPIRETIME h FIELDS 2 a c", "*2 :4000000000001 :" + (wallMs() + 100_000));
    shadow.verify();
    answers("HEXPIRE h 0 FIELDS 2 a none", "*2 :2 :-2");
    answers("HPEXPIREAT h 1 FIELDS 2 b c", "*2 :2 :2");
    answers("EXISTS h", ":0");
    answers("HEXPIRE h 10 FIELDS 2 a b", "*2 :-2 :-2");
    answers("HTTL h FIELDS 2 a b", "*2 :-2 :-2");
    answers("HPERSIST h FIELDS 2 a b", "*2 :-2 :-2");
    shadow.verify();
  }

  private long wallMs() {
    return tester.world().wallMs();
  }

  /** The words behind FIELDS are as many as its number says, whatever they are. */
  @Test
  void optionsMayStandBehindTheFields() {
    run("HSET h a 1 b 2 nx 3");
    answers("HEXPIRE h 100 FIELDS 1 a NX", "*1 :1");
    answers("HEXPIRE h 200 FIELDS 2 a b nx", "*2 :0 :1");
    answers("HEXPIRE h 300 FIELDS 2 a nx", "*2 :1 :1");
    answers("HEXPIRE h 400 GT FIELDS 1 a GT", "*1 :1");
    answers("HTTL h FIELDS 3 a b nx", "*3 :400 :200 :300");
    answers("HGETEX h FIELDS 2 a none PX 5000", "*2 $1 1 $-1");
    answers("HGETEX h FIELDS 1 b PERSIST", "*1 $1 2");
    answers("HPTTL h FIELDS 3 a b nx", "*3 :5000 :-1 :300000");
    shadow.verify();
    answers("HSETEX h FIELDS 2 a 5 EX 6 KEEPTTL FXX", ":0");
    answers("HSETEX h FIELDS 1 a 5 KEEPTTL FXX", ":1");
    answers("HSETEX h FNX FIELDS 2 EX 6 c 7 EX 10", ":1");
    answers("HPTTL h FIELDS 3 a EX c", "*3 :5000 :10000 :10000");
    answers("HLEN h", ":5");
    shadow.verify();
    answers("HSETEX h FIELDS 1 c 7 PXAT 1", ":1");
    answers("HGETEX h FIELDS 1 EX PXAT 1", "*1 $1 6");
    answers("HEXPIRE h 0 FIELDS 1 b NX", "*1 :2");
    answers("HMGET h a b c EX nx", "*5 $1 5 $-1 $-1 $-1 $1 3");
    shadow.verify();
  }

  /** Options are no fields: one of their name that is due stays for the housekeeper. */
  @Test
  void onlyFieldsThatAreNamedLeaveWhenDue() {
    run("HSETEX h PX 10 FIELDS 2 a 1 NX 2");
    run("HSET h b 3");
    passMs(11);
    answers("HEXPIRE h 100 FIELDS 2 a b NX", "*2 :-2 :1");
    assertThat(run("INFO stats")).contains("expired_subkeys:1 ");
    shadow.verify();
  }

  private static final String NOT_AN_INTEGER = "-ERR value is not an integer or out of range";
  private static final String NEGATIVE = "-ERR invalid expire time, must be >= 0";
  private static final String FEW = "-ERR wrong number of arguments";
  private static final String TWICE = "-ERR FIELDS keyword specified multiple times";

  /** What is wrong first is told, but two conditions only when all else is right. */
  @Test
  void aDeadlineThatCannotBeMeantIsRefused() {
    run("HSET h a 1");
    String notAboveZero = "-ERR Parameter `numFields` should be greater than 0";
    String several = "-ERR Multiple condition flags specified";
    String noField = "-ERR FIELDS requires at least numfields and one field argument";
    answers("HEXPIRE h 10 FIELDS 0 a", notAboveZero);
    answers("HEXPIRE h 10 NX XX FIELDS x a", notAboveZero);
    answers("HEXPIRE h 10 FIELDS 2147483648 a", notAboveZero);
    answers("HEXPIRE h 10 FIELDS 2147483647 a", FEW);
    answers("HEXPIRE h 10 FIELDS 2 a", FEW);
    answers("HEXPIRE h 10 FIELDS 1 a b", "-ERR unknown argument: b");
    answers("HEXPIRE h 10 NX XX FOO\0BAR", "-ERR unknown argument: FOO");
    answers("HEXPIRE h 10 NX XX NX", "-ERR missing FIELDS argument");
    answers("HEXPIRE h 10 NX XX FIELDS", noField);
    answers("HEXPIRE h 10 NX FIELDS x", noField);
    answers("HEXPIRE h 10 FIELDS 1 a FIELDS", TWICE);
    answers("HEXPIRE h 10 NX XX FIELDS 1 a", several);
    answers("HEXPIRE h 10 XX FIELDS 1 a GT", several);
    answers("HEXPIRE h x FOO FIELDS 1 a", NOT_AN_INTEGER);
    answers("HEXPIRE h -1 FOO FIELDS 1 a", NEGATIVE);
    answers("HEXPIRE h 99999999999999 FIELDS 1 a", "-ERR invalid expire time in 'hexpire' command");
    answers(
        "HPEXPIREAT h 70368744177664 FIELDS 1 a",
        "-ERR invalid expire time in 'hpexpireat' command");
    answers("HPEXPIREAT h 70368744177663 FIELDS 1 a", "*1 :1");
    answers("HEXPIRE none 10 FIELDS 0 a", notAboveZero);
    shadow.verify();
  }

  @Test
  void fieldsAreTheOnlyWordsOfOtherCommands() {
    run("HSET h a 1");
    String missing = "-ERR Mandatory argument FIELDS is missing or not at the right position";
    String mismatch = "-ERR The `numfields` parameter must match the number of arguments";
    for (String name : new String[] {"HTTL", "HPEXPIRETIME", "HPERSIST", "HGETDEL"}) {
      answers(name + " h FIELDS 0 a", "-ERR Number of fields must be a positive integer");
      answers(name + " h FIELDS 2 a", mismatch);
      answers(name + " h FIELDS 4294967297 a", mismatch);
      answers(name + " h FIELDS 1 a NX", mismatch);
      answers(name + " h FOO 1 a", missing);
    }
    shadow.verify();
  }

  private static String onlyOneTime(String untimed) {
    return "-ERR Only one of EX, PX, EXAT, PXAT or " + untimed + " arguments can be specified";
  }

  @Test
  void valuesWithOptionsThatCannotBeMeantAreRefused() {
    run("HSET h a 1");
    for (String name : new String[] {"HGETEX", "HSETEX"}) {
      String only = onlyOneTime(name.equals("HGETEX") ? "PERSIST" : "KEEPTTL");
      String fields = name.equals("HGETEX") ? " FIELDS 1 a" : " FIELDS 1 a 1";
      answers(name + " h FIELDS 0 a 1", "-ERR invalid number of fields");
      answers(name + " h FIELDS 2147483648 a 1", "-ERR invalid number of fields");
      answers(name + " h FIELDS 2147483647 a 1", FEW);
      answers(name + " h FOO" + fields, "-ERR unknown argument: FOO");
      answers(name + " h" + fields + " GT", "-ERR unknown argument: GT");
      answers(name + " h" + fields + fields, TWICE);
      answers(name + " h" + fields + " EX", "-ERR missing expire time");
      answers(name + " h" + fields + " EX x", NOT_AN_INTEGER);
      answers(name + " h PX -1 FOO" + fields, NEGATIVE);
      answers(name + " h EX 10 PX x" + fields, only);
      answers(name + " h EX 10" + fields + " EX", only);
    }
    answers("HGETEX h PERSIST EX 10 FIELDS 1 a", onlyOneTime("PERSIST"));
    answers("HGETEX h KEEPTTL FIELDS 1 a", "-ERR unknown argument: KEEPTTL");
    answers("HGETEX h EX 10 FIELDS", "-ERR wrong number of arguments for 'hgetex' command");
    answers("HSETEX h EX 1 KEEPTTL FIELDS 1 a 1", onlyOneTime("KEEPTTL"));
    answers("HSETEX h PERSIST FIELDS 1 a 1", "-ERR unknown argument: PERSIST");
    answers("HSETEX h EX 10 FXX FIELDS", "-ERR wrong number of arguments for 'hsetex' command");
    answers("HSETEX h FIELDS 2 a 1 b", FEW);
    String both = "-ERR Only one of FXX or FNX arguments can be specified";
    answers("HSETEX h FNX FXX FIELDS 1 a 1", both);
    answers("HSETEX h FXX FIELDS 1 a 1 FXX", both);
    answers("HGETALL h", "*2 $1 a $1 1");
    shadow.verify();
  }

  /** HSETEX looks at its words before the key, the others behind it. */
  @Test
  void anotherTypeIsRefused() {
    run("SET s x");
    for (String line :
        new String[] {
          "HEXPIRE s 10 FIELDS 1 a",
          "HEXPIRE s x FOO 0 a",
          "HTTL s FOO 1 a",
          "HPERSIST s FOO 1 a",
          "HGETEX s FIELDS 1 a",
          "HGETEX s FOO EX x",
          "HSETEX s FIELDS 1 a 1"
        }) {
      assertThat(run(line)).as(line).startsWith("-WRONGTYPE");
    }
    answers("HSETEX s FOO FIELDS 1 a 1", "-ERR unknown argument: FOO");
    shadow.verify();
  }

  @Test
  void valuesAndDeadlinesAreSetTogether() {
    answers("HSETEX h FXX EX 10 FIELDS 1 a 1", ":0");
    answers("EXISTS h", ":0");
    answers("HSETEX h EX 10 FNX FIELDS 2 a 1 b 2", ":1");
    answers("HSETEX h FNX FIELDS 2 a 9 c 9", ":0");
    answers("HSETEX h FXX FIELDS 2 a 9 c 9", ":0");
    answers("HTTL h FIELDS 3 a b c", "*3 :10 :10 :-2");
    answers("HSETEX h KEEPTTL FIELDS 2 a 3 c 4", ":1");
    answers("HTTL h FIELDS 3 a b c", "*3 :10 :10 :-1");
    shadow.verify();
    answers("HSETEX h FIELDS 1 a 5", ":1");
    answers("HTTL h FIELDS 1 a", "*1 :-1");
    answers("HGETEX h FIELDS 2 b none", "*2 $1 2 $-1");
    answers("HGETEX h PX 5000 FIELDS 2 a b", "*2 $1 5 $1 2");
    answers("HPTTL h FIELDS 2 a b", "*2 :5000 :5000");
    answers("HGETEX h PERSIST FIELDS 2 b c", "*2 $1 2 $1 4");
    answers("HPTTL h FIELDS 3 a b c", "*3 :5000 :-1 :-1");
    shadow.verify();
    answers("HGETEX h EXAT 1 FIELDS 1 b", "*1 $1 2");
    answers("HEXISTS h b", ":0");
    answers("HSETEX h PX 0 FIELDS 2 a 7 new 7", ":1");
    answers("HGETALL h", "*2 $1 c $1 4");
    answers("HSETEX h PXAT 1 FIELDS 1 c 7", ":1");
    answers("EXISTS h", ":0");
    answers("HSETEX other PXAT 1 FIELDS 1 c 7", ":1");
    answers("EXISTS other", ":0");
    shadow.verify();
  }

  @Test
  void anotherValueTakesTheDeadlineAwayAndASumKeepsIt() {
    run("HSETEX h EX 10 FIELDS 4 a 1 b 2 c 3 d 4");
    answers("HSET h a 5", ":0");
    answers("HINCRBY h b 3", ":5");
    answers("HINCRBYFLOAT h c 0.5", "$3 3.5");
    answers("HTTL h FIELDS 4 a b c d", "*4 :-1 :10 :10 :10");
    shadow.verify();
    answers("HDEL h d", ":1");
    answers("HSET h d 4", ":1");
    answers("HTTL h FIELDS 1 d", "*1 :-1");
    shadow.verify();
  }

  /** Nobody has removed them yet: the housekeeper has not run. */
  @Test
  void aFieldThatIsDueIsNotThere() {
    run("HSETEX h PX 10 FIELDS 3 a 1 b 2 c 3");
    run("HSET h stays 4");
    passMs(11);
    answers("HGET h a", "$-1");
    answers("HMGET h a stays", "*2 $-1 $1 4");
    answers("HEXISTS h a", ":0");
    answers("HSTRLEN h a", ":0");
    answers("HLEN h", ":1");
    answers("HGETALL h", "*2 $5 stays $1 4");
    answers("HKEYS h", "*1 $5 stays");
    answers("HVALS h", "*1 $1 4");
    answers("HRANDFIELD h", "$5 stays");
    answers("HRANDFIELD h 5", "*1 $5 stays");
    answers("HRANDFIELD h -2", "*2 $5 stays $5 stays");
    answers("HSCAN h 0 COUNT 100", "*2 $1 0 *2 $5 stays $1 4");
    answers("HSCAN h 0 NOVALUES COUNT 100", "*2 $1 0 *1 $5 stays");
    answers("HTTL h FIELDS 2 a stays", "*2 :-2 :-1");
    answers("HGETEX h FIELDS 1 a", "*1 $-1");
    answers("HSETNX h a 7", ":1");
    answers("HINCRBY h b 1", ":1");
    answers("HTTL h FIELDS 2 a b", "*2 :-1 :-1");
    answers("HDEL h c", ":0");
    answers("HLEN h", ":3");
    shadow.verify();
  }

  @Test
  void aHashWhoseLastFieldIsDueGoesWithIt() {
    run("HSETEX h PX 10 FIELDS 2 a 1 b 2");
    passMs(11);
    answers("HRANDFIELD h", "$-1");
    answers("HRANDFIELD h 2", "*0");
    answers("HGETALL h", "*0");
    answers("HLEN h", ":0");
    answers("HGETDEL h FIELDS 2 a b", "*2 $-1 $-1");
    answers("EXISTS h", ":0");
    shadow.verify();
  }

  @Test
  void fieldsLeaveByThemselves() {
    for (int i = 0; i < 1000; i++) {
      run("HSETEX big PX " + (100 + i) + " FIELDS 1 f" + i + " " + i);
    }
    run("HSETEX small EX 1 FIELDS 1 f 1");
    run("HSET small g 1");
    run("HSETEX other EX 1 FIELDS 1 f 1");
    run("EXPIRE other 100");
    tester.world().advanceMs(600);
    long left = Long.parseLong(run("HLEN big").substring(1));
    assertThat(left).isBetween(450L, 550L);
    tester.world().advanceMs(1000);
    answers("EXISTS big small other", ":1");
    answers("HGETALL small", "*2 $1 g $1 1");
    assertThat(run("INFO stats")).contains("expired_subkeys:1002");
    shadow.verify();
  }

  @Test
  void deadlinesGoWithTheHash() {
    run("HSETEX h PX 5000 FIELDS 2 a 1 b 2");
    run("HSET h c 3");
    run("COPY h copy");
    run("RENAME h renamed");
    run("COPY copy moved");
    run("MOVE moved 1");
    shadow.verify();
    answers("HPTTL copy FIELDS 3 a b c", "*3 :5000 :5000 :-1");
    answers("HPTTL renamed FIELDS 3 a b c", "*3 :5000 :5000 :-1");
    run("SELECT 1");
    answers("HPTTL moved FIELDS 3 a b c", "*3 :5000 :5000 :-1");
    run("SELECT 0");
    tester.world().advanceMs(6000);
    answers("HGETALL copy", "*2 $1 c $1 3");
    answers("HLEN renamed", ":1");
    run("SELECT 1");
    answers("HLEN moved", ":1");
    run("SELECT 0");
  }

  @Test
  void encodingsAreCalledAsInRedis() {
    run("HSET h a 1");
    answers("OBJECT ENCODING h", "$8 listpack");
    run("HEXPIRE h 10 FIELDS 1 a");
    answers("OBJECT ENCODING h", "$10 listpackex");
    run("HPERSIST h FIELDS 1 a");
    answers("OBJECT ENCODING h", "$8 listpack");
    tester.configure("hash-max-listpack-entries", "1");
    run("HSETEX h EX 10 FIELDS 1 b 1");
    answers("OBJECT ENCODING h", "$9 hashtable");
    assertThat(run("MEMORY USAGE h")).startsWith(":");
  }

  /** Replicas sort by themselves, and do not decide what is due. */
  @Test
  void sortingSeesNoFieldThatIsDue() {
    run("RPUSH l 1 2");
    run("HSETEX w1 PX 10 FIELDS 1 w 9");
    run("HSET w1 x 1");
    run("HSET w2 w 5");
    passMs(11);
    answers("SORT l BY w*->w GET w*->w STORE sorted", ":2");
    answers("LRANGE sorted 0 -1", "*2 $0  $1 5");
    shadow.verify();
  }

  @Test
  void eventsAreThoseOfRedis() {
    tester.notifyEvents("KEA");
    TestClient listener = tester.connect();
    listener.call("PSUBSCRIBE", "__keyspace@0__:*");
    run("HSETEX h EX 10 FIELDS 1 a 1");
    run("HEXPIRE h 20 FIELDS 1 a");
    run("HPERSIST h FIELDS 1 a");
    run("HPERSIST h FIELDS 1 a");
    run("HSET h b 1");
    run("HPEXPIRE h 0 FIELDS 1 b");
    run("HPEXPIRE h 10 FIELDS 1 a");
    tester.world().advanceMs(500);
    run("HSETEX h PXAT 1 FIELDS 1 a 1");
    listener.pump();
    String events =
        listener.takeText().replaceAll("(?s)\\*4\r\n.*?__:h\r\n\\$\\d+\r\n(\\w+)\r\n", "$1 ");
    assertThat(events)
        .isEqualTo("hset hexpire hexpire hpersist hset hdel hexpire hexpired del hset hdel del ");
  }

  private String fileVersion() {
    return new String(tester.disk().bytes("dump.rdb"), 0, 9, StandardCharsets.ISO_8859_1);
  }

  @Test
  void dataFilesAreAsOldAsTheyCanBe() {
    run("HSET plain a 1");
    run("SAVE");
    assertThat(fileVersion()).isEqualTo("REDIS0010");
    run("HSETEX h EX 10 FIELDS 1 a 1");
    run("HSET h b 2");
    run("SAVE");
    assertThat(fileVersion()).isEqualTo("REDIS0012");
    answers("DEBUG RELOAD", "+OK");
    answers("HTTL h FIELDS 2 a b", "*2 :10 :-1");
    run("DEL h");
    run("SAVE");
    assertThat(fileVersion()).isEqualTo("REDIS0010");
  }
}
