package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Address;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.SubscriptionLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What relays and nodes of this and earlier releases send each other. */
class WireFormatTest {
  private static final ByteString A = ByteString.of("a");
  private static final List<Address> NODES = List.of(new Address("h", 1), new Address("h", 2));

  private static ConnectionState state(String name, SubscriptionLog log, ByteString... prefixes) {
    return new ConnectionState(
        "app", 3, ConnectionState.RESP3, ByteString.of(name), A, null, log, 9, List.of(prefixes));
  }

  private static Opening opening(String address, long position, boolean flags) {
    return new Opening(
        7,
        address,
        "h:1",
        state("!~", null, A),
        flags,
        "pw",
        position,
        position + 2,
        5,
        new Wait(6, flags ? A : null, 9, flags),
        8);
  }

  private static Opening copy(Opening opening) throws Malformed {
    ByteQueue out = new ByteQueue();
    opening.encode(out);
    return Opening.decode(Fields.of(out.copy()), Long.MAX_VALUE);
  }

  private static NodeReport report(byte[] bytes) throws ReplyReader.MalformedReply {
    ReplyReader reader = new ReplyReader();
    reader.feed(bytes, 0, bytes.length);
    Reply reply = reader.next();
    assertThat(reader.takeRemaining()).isEmpty();
    return NodeReport.of(reply);
  }

  /** Parses RESP that has a space for each line end. */
  private static NodeReport report(String text) throws ReplyReader.MalformedReply {
    return report(Ascii.bytes(text.replace(" ", "\r\n") + "\r\n"));
  }

  @Test
  void framesArriveWholeHoweverTheyAreSplitAndNoneFollowsTheLast() throws Malformed {
    ByteQueue stream = new ByteQueue();
    for (byte[] frame :
        List.of(
            Framing.encode(Frame.OPEN, new ByteQueue().text("abc")),
            Framing.encode(Frame.RESUMED, new ByteQueue()),
            Framing.encode(Frame.CLOSE, new ByteQueue().text("d")),
            Framing.encode(Frame.PING, new ByteQueue()))) {
      stream.append(frame, 0, frame.length);
    }
    for (int size = 1; size <= stream.size(); size++) {
      Framing framing = new Framing();
      List<String> seen = new ArrayList<>();
      for (int at = 0; at < stream.size() && seen.size() < 3; at += size) {
        framing.read(
            stream.array(),
            at,
            Math.min(size, stream.size() - at),
            (frame, in) ->
                seen.add(frame + (in.remaining() == 0 ? "" : in.text())) && frame != Frame.CLOSE);
      }
      assertThat(seen).containsExactly("OPENabc", "RESUMED", "CLOSEd");
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "-1, 0", "37, 0", "1, -1", "1, 1"})
  void anUnknownTypeOrAnAbsurdLengthIsRefusedAtTheHeader(byte type, byte highestLengthByte) {
    assertThatThrownBy(
            () ->
                new Framing()
                    .read(new byte[] {type, highestLengthByte, 0, 0, 0}, 0, 5, (frame, in) -> true))
        .isInstanceOf(Malformed.class);
  }

  @Test
  void greetingsOfEveryReleaseAreUnderstood() {
    for (Greeting each :
        List.of(new Greeting("s", 0, true, 5, "shard"), new Greeting("s", 4, false, 1, null))) {
      assertThat(Greeting.parse(each.encode())).isEqualTo(each);
    }
    assertThat(Greeting.parse("1 s 4 node")).isEqualTo(new Greeting("s", 4, true, 0, null));
    assertThat(Stream.of("1 s 4", "2 s 4 node", "1 s -1 node", "1 s x node").map(Greeting::parse))
        .containsOnlyNulls();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void openingsAndWelcomesSurviveTheLink(boolean flags) throws Malformed {
    Opening longest = opening("~:" + "1".repeat(254), 1L << 53, flags);
    assertThat(copy(longest)).isEqualTo(longest);
    Welcome welcome =
        new Welcome(
            1,
            2,
            flags,
            new TreeMap<>(Map.of(3L, new EpochEnd(4, "a", "b"))),
            6,
            7,
            "group",
            "map");
    ByteQueue out = new ByteQueue();
    welcome.encode(out);
    assertThat(Welcome.decode(Fields.of(out.copy()))).isEqualTo(welcome);
  }

  @Test
  void aPrimaryOfAnEarlierRevisionIsRefusedWithTheStep() {
    ByteQueue old = new ByteQueue().number(1).number(2).number(0).number(0).number(6);
    assertThatThrownBy(() -> Welcome.decode(Fields.of(old.copy())))
        .hasMessageContaining("upgrade it to 0.9.0");
  }

  @Test
  void aCloseIsReadByItsCodeOrFromTheLastReleaseByItsText() throws Malformed {
    for (long code : List.of(1L, 99L)) {
      assertThat(CloseCode.decode(Fields.of(new ByteQueue().number(code).copy()), "any words"))
          .isEqualTo(code == 1 ? CloseCode.MOVED : CloseCode.OTHER);
    }
    assertThat(CloseCode.decode(Fields.of(new byte[] {0}), "moved")).isEqualTo(CloseCode.OTHER);
    assertThat(CloseCode.decode(Fields.of(new byte[0]), "moved")).isEqualTo(CloseCode.MOVED);
    assertThat(CloseCode.decode(Fields.of(new byte[0]), "killed")).isEqualTo(CloseCode.OTHER);
  }

  @Test
  void anOpeningCannotBreakALogLineOrARecord() throws Malformed {
    for (String special : List.of(" ", "\n", "\177")) {
      assertThat(copy(opening(special + ":1", 0, false)).remoteAddress()).isEqualTo("_:1");
      assertThatThrownBy(() -> ConnectionState.decode(state(special, null).encode(null), null))
          .isInstanceOf(Malformed.class);
    }
    for (Opening bad :
        List.of(
            opening("h", 0, false),
            opening(":".repeat(257), 0, false),
            opening("h:1", (1L << 53) + 1, false))) {
      assertThatThrownBy(() -> copy(bad)).isInstanceOf(Malformed.class);
    }
    assertThat(
            Wait.decodeResolved(Fields.of(new ByteQueue().bytes(new byte[(1 << 20) + 1]).copy())))
        .isNull();
  }

  @Test
  void onlyNewSubscriptionsAreSent() throws Malformed {
    SubscriptionLog first = new SubscriptionLog(null, 0, true, A);
    ConnectionState known = state("n", first);
    byte[] change = state("n", new SubscriptionLog(first, 0, false, A)).encode(known);
    assertThat(ConnectionState.decode(change, known).subscriptions())
        .extracting(SubscriptionLog::previous, SubscriptionLog::isAdded)
        .containsExactly(first, false);
    assertThat(ConnectionState.decode(known.encode(known), known)).isEqualTo(known);
    assertThat(
            ConnectionState.decode(
                    state("n", new SubscriptionLog(null, 1, true, A)).encode(known), known)
                .subscriptions()
                .previous())
        .isNull();
    assertThat(ConnectionState.decode(change, null).subscriptions().previous()).isNull();
    assertThat(
            ConnectionState.decode(change, ConnectionState.INITIAL).has(ConnectionState.INCOMPLETE))
        .isTrue();
    assertThat(
            ConnectionState.decode(known.encode(null), ConnectionState.INITIAL)
                .has(ConnectionState.INCOMPLETE))
        .isFalse();
  }

  @Test
  void aStateBeyondItsMemoryLimitBecomesIncomplete() throws Malformed {
    for (ConnectionState each :
        List.of(state("n", null, A, A), state("n", new SubscriptionLog(null, 0, true, A)))) {
      assertThat(each.nameBytes()).isEqualTo("app".length() + 2);
      assertThat(
              ConnectionState.decode(each.encode(null), null, each.heapBytes())
                  .has(ConnectionState.INCOMPLETE))
          .isFalse();
      assertThat(
              ConnectionState.decode(each.encode(null), null, each.heapBytes() - 1)
                  .has(ConnectionState.INCOMPLETE))
          .isTrue();
    }
    assertThat(
            ConnectionState.decode(
                    state("n", null, ByteString.wrap(new byte[ConnectionState.MAX_BYTES]))
                        .encode(null),
                    null)
                .has(ConnectionState.INCOMPLETE))
        .isTrue();
  }

  @Test
  void anEpochsEndIsExactOnlyForAStreamThatTheWinnerHasContinued() {
    assertThat(Stream.of("new", "old", "other").map(new EpochEnd(1, "new", "old")::isExactFor))
        .containsExactly(true, true, false);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, -1", "1, 2, -1", "1, 0, 0"})
  void aReportSurvivesTheLinkWithAnyOfItsOptionalParts(long epoch, long lossEpoch, long promised)
      throws ReplyReader.MalformedReply {
    for (NodeReport.Sharding sharding :
        Arrays.asList(
            null,
            new NodeReport.Sharding(
                "0-9", 7, "map", epoch == 0, Map.of("a", 1L, "b", 2L), lossEpoch == 0))) {
      NodeReport sent =
          new NodeReport("g", epoch, NODES, false, sharding, lossEpoch, promised, false);
      OutputBuffer output = new OutputBuffer();
      sent.write(new ReplyWriter(output));
      byte[] bytes = new byte[(int) output.pendingBytes()];
      output.peek(bytes, 0, bytes.length);
      assertThat(report(bytes)).isEqualTo(sent);
      assertThat(sent.leads()).isEqualTo(epoch == 1);
      assertThat(report(sent.encodeAsBusy()))
          .isEqualTo(new NodeReport("g", epoch, NODES, true, null, 0, NodeReport.NO_SITE, false));
      assertThat(sent.withoutClaims().sharding())
          .isEqualTo(
              sharding == null
                  ? null
                  : new NodeReport.Sharding(
                      "", 7, "", sharding.first(), sharding.promotions(), sharding.splitsMset()));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-ERR",
        "*2 $1 g :1",
        "*3 :0 :1 *0",
        "*3 $1 g +x *0",
        "*3 $1 g :1 :0",
        "*3 $1 g :1 *1 :0",
        "*3 $1 g :1 *1 $1 h"
      })
  void anotherReplyIsNoReport(String reply) throws ReplyReader.MalformedReply {
    assertThat(report(reply)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {":0", "*2 $1 s :7", "*3 :0 :7 $1 m", "*3 $1 s +x $1 m", "*3 $1 s :7 :0"})
  void optionalPartsOfAnUnknownShapeAreIgnored(String sharding) throws ReplyReader.MalformedReply {
    for (String reply :
        List.of(
            "*7 $1 g :1 *0 +x " + sharding + " +x +x", "*6 $1 g :1 *0 :2 " + sharding + " :0")) {
      assertThat(report(reply))
          .isEqualTo(new NodeReport("g", 1, List.of(), false, null, 0, NodeReport.NO_SITE, false));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"*5 $1 s :7 $1 m :1 *0", "*5 $1 s :7 $1 m :1 *5 :0 :0 $1 a +x $1 b"})
  void aShardThatSaysNoMoreCountsAsTheFirstWithoutPromotions(String sharding)
      throws ReplyReader.MalformedReply {
    assertThat(report("*5 $1 g :1 *0 :0 " + sharding).sharding())
        .isEqualTo(new NodeReport.Sharding("s", 7, "m", true, Map.of(), true));
  }
}
