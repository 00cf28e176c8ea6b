package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * HGETDEL and AGGREGATE COUNT, as redis-server 8.8.0 answers, and GEOSEARCH BYPOLYGON, as
 * valkey-server 9.1.2 does.
 */
class NewerFormsTest {
  private static final String MISMATCH =
      "-ERR The `numfields` parameter must match the number of arguments\r\n";
  private static final String NOT_POSITIVE = "-ERR Number of fields must be a positive integer\r\n";

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  private void answers(String expected, String... words) {
    assertThat(tester.text(words)).as(String.join(" ", words)).isEqualTo(expected);
  }

  @Test
  void fieldsAreTakenOutOfAHash() {
    tester.run("HSET", "h", "f", "1", "g", "2", "i", "x");
    answers("*2\r\n$1\r\n1\r\n$-1\r\n", "HGETDEL", "h", "FIELDS", "2", "f", "none");
    answers("*2\r\n$1\r\n2\r\n$-1\r\n", "HGETDEL", "h", "fields", "2", "g", "g");
    shadow.verify();
    answers("*1\r\n$1\r\nx\r\n", "HGETDEL", "h", "FIELDS", "1", "i");
    answers(":0\r\n", "EXISTS", "h");
    answers("*2\r\n$-1\r\n$-1\r\n", "HGETDEL", "h", "FIELDS", "2", "a", "b");
    answers(MISMATCH, "HGETDEL", "h", "FIELDS", "2", "f");
    answers(NOT_POSITIVE, "HGETDEL", "h", "FIELDS", "0", "f");
    answers(NOT_POSITIVE, "HGETDEL", "h", "FIELDS", "-1", "f");
    answers(
        "-ERR Mandatory argument FIELDS is missing or not at the right position\r\n",
        "HGETDEL",
        "h",
        "FOO",
        "1",
        "f");
    tester.run("SET", "s", "x");
    assertThat(tester.text("HGETDEL", "s", "FIELDS", "1", "a")).startsWith("-WRONGTYPE");
    shadow.verify();
  }

  private void joins(String line, String expected) {
    String reply = tester.text(line.split(" ")).replace("\r\n", " ").strip();
    assertThat(reply.replaceAll("[*$]\\d+ ", "")).as(line).isEqualTo(expected);
  }

  /** The score of a member is the sum of the weights of the sources that have it. */
  @Test
  void sourcesOfAMemberAreCounted() {
    tester.run("ZADD", "z1", "10", "a", "inf", "b", "30", "c");
    tester.run("ZADD", "z2", "-inf", "b", "7", "d");
    tester.run("SADD", "s", "a", "b", "e");
    joins("ZUNION 3 z1 z2 s AGGREGATE COUNT WITHSCORES", "c 1 d 1 e 1 a 2 b 3");
    joins(
        "ZUNION 3 z1 z2 s WEIGHTS 2 -3 0.5 AGGREGATE count WITHSCORES",
        "d -3 b -0.5 e 0.5 c 2 a 2.5");
    joins("ZUNION 2 z1 z1 AGGREGATE COUNT WITHSCORES WEIGHTS 0 4", "a 4 b 4 c 4");
    joins("ZINTER 2 s z1 AGGREGATE COUNT WITHSCORES", "a 2 b 2");
    joins("ZINTER 3 z1 z2 s WEIGHTS inf -inf 0.5 AGGREGATE COUNT WITHSCORES", "b 0.5");
    joins("ZINTER 2 s s WEIGHTS 3 4 AGGREGATE COUNT WITHSCORES", "a 7 b 7 e 7");
    joins("ZUNION 1 z2 AGGREGATE COUNT AGGREGATE MAX WITHSCORES", "b -inf d 7");
    joins("ZDIFF 2 z1 z2 AGGREGATE COUNT", "-ERR syntax error");
    joins("ZINTERCARD 2 z1 z2 AGGREGATE COUNT", "-ERR syntax error");
    joins("ZUNIONSTORE d 2 z1 z2 AGGREGATE COUNT", ":4");
    joins("ZRANGE d 0 -1 WITHSCORES", "a 1 c 1 d 1 b 2");
    shadow.verify();
    joins("ZINTERSTORE d 2 d s AGGREGATE COUNT WEIGHTS 1 inf", ":2");
    joins("ZRANGE d 0 -1 WITHSCORES", "a inf b inf");
    shadow.verify();
    joins("ZINTERSTORE d 2 d none AGGREGATE COUNT", ":0");
    joins("EXISTS d", ":0");
    shadow.verify();
  }

  private String polygon(String text) {
    return tester.text(("GEOSEARCH Sicily BYPOLYGON " + text).split(" "));
  }

  @Test
  void placesLieInAPolygon() {
    tester.run(
        ("GEOADD Sicily 13.361389 38.115556 Palermo 15.087269 37.502669 Catania"
                + " 13.583333 37.316667 Agrigento 16 39 far")
            .split(" "));
    assertThat(polygon("3 13 38 14 39 15.5 37 ASC WITHDIST"))
        .isEqualTo(
            "*2\r\n*2\r\n$7\r\nPalermo\r\n$10\r\n72178.1011\r\n"
                + "*2\r\n$7\r\nCatania\r\n$10\r\n97846.8016\r\n");
    assertThat(polygon("3 10 36 20 36 15 42 DESC WITHDIST"))
        .isEqualTo(
            "*4\r\n*2\r\n$9\r\nAgrigento\r\n$11\r\n150330.3938\r\n"
                + "*2\r\n$7\r\nPalermo\r\n$11\r\n143517.2391\r\n"
                + "*2\r\n$3\r\nfar\r\n$11\r\n135010.4757\r\n"
                + "*2\r\n$7\r\nCatania\r\n$10\r\n63764.1873\r\n");
    assertThat(polygon("4 -179 -80 179 -80 179 80 -179 80 ASC COUNT 1")).startsWith("*1\r\n");
    assertThat(polygon("3 13 38 14 38 15 38")).isEqualTo("*0\r\n");
    String few = "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices\r\n";
    assertThat(polygon("2 13 38 14 39")).isEqualTo(few);
    assertThat(polygon("4 13 38 14 39 15.5 38")).isEqualTo(few);
    assertThat(polygon("3 13 38 14 39 200 37"))
        .isEqualTo("-ERR invalid longitude,latitude pair 200.000000,37.000000\r\n");
    for (String more : new String[] {"FROMLONLAT 13 38", "BYRADIUS 10 km", "FROMMEMBER far"}) {
      assertThat(polygon("3 10 36 20 36 15 42 " + more)).isEqualTo("-ERR syntax error\r\n");
    }
    answers(":4\r\n", "GEOSEARCHSTORE d Sicily BYPOLYGON 3 10 36 20 36 15 42 STOREDIST".split(" "));
    answers(
        "*2\r\n$7\r\nCatania\r\n$18\r\n63764.187266837384\r\n",
        "ZRANGE",
        "d",
        "0",
        "0",
        "WITHSCORES");
    shadow.verify();
  }
}
