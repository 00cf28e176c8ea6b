package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Log;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.EpochEnd;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields.Malformed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyTableTest implements Log {
  private final MemoryBudget budget = new MemoryBudget();
  private final List<String> warnings = new ArrayList<>();
  private long streamOffset;
  private int epochs;
  private final ReplyTable table = new ReplyTable(budget, this, () -> streamOffset, () -> epochs++);

  @Override
  public boolean isEnabled(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message) {
    warnings.add(message);
  }

  @AfterEach
  void clearingReturnsAllMemory() {
    table.clear();
    assertThat(budget.chargedBytes()).isZero();
    assertThat(table.relays()).isEmpty();
    assertThat(table.epochEnds()).isEmpty();
    assertThat(table.scripts()).isEmpty();
  }

  private void apply(String relay, Consumer<ByteQueue> operation) {
    ByteQueue out = new ByteQueue();
    ReplyTable.relay(out, relay);
    operation.accept(out);
    table.apply(new SharedRecord(SharedRecord.RELAY, text(out)));
  }

  private static String text(ByteQueue bytes) {
    return new String(bytes.copy(), StandardCharsets.ISO_8859_1);
  }

  private static Consumer<ByteQueue> progress(
      long channel,
      long done,
      ConnectionState state,
      String login,
      long acknowledged,
      long from,
      String output) {
    return out -> {
      ReplyTable.progress(
          out, channel, done, done - 1, state == null ? null : state.encode(null), login);
      ReplyTable.output(out, acknowledged, from, output.length());
      out.append(Ascii.bytes(output), 0, output.length());
    };
  }

  private static ConnectionState state(String user) {
    return new ConnectionState(user, 0, 0, null, null, null, null, 0, List.of());
  }

  private Resumption resume(long done, long received) throws Malformed {
    return resume(done, received, 0, true);
  }

  private Resumption resume(long done, long received, long messagesFrom, boolean presumed)
      throws Malformed {
    return Resumption.of(
        new Opening(
            1,
            "h:1",
            "h:2",
            state("old"),
            presumed,
            "pw",
            done,
            done,
            received,
            new Wait(5, null),
            messagesFrom),
        table.entry("r", 1));
  }

  private static String replies(Resumption from, long beforeMessage) {
    OutputBuffer output = new OutputBuffer();
    from.writeReplies(beforeMessage, output);
    ByteQueue bytes = new ByteQueue();
    bytes.append(output, 0, (int) output.pendingBytes());
    return text(bytes);
  }

  @Test
  void aRelayResumesOnlyIfTheTableHasAllOutputThatItLacks() throws Malformed {
    apply("r", progress(1, 10, null, "app", 0, 0, "abc"));
    apply("r", progress(1, 20, null, null, 2, 3, "de"));
    assertThat(resume(0, 1)).isNull();
    assertThat(resume(0, 6)).isNull();
    assertThat(replies(resume(0, 2), MissedReplies.FIRST)).isEqualTo("cde");
    assertThat(resume(19, 5))
        .extracting(Resumption::keepFrom, Resumption::done, Resumption::login, Resumption::blocked)
        .containsExactly(19L, 20L, "app", Wait.NONE);
    assertThat(resume(20, 9))
        .extracting(Resumption::replies, Resumption::blocked)
        .containsExactly(null, new Wait(5, null));
    apply("r", progress(1, 30, null, null, 0, 8, "i"));
    assertThat(resume(20, 5)).isNull();
    assertThat(replies(resume(20, 8), MissedReplies.LAST)).isEqualTo("i");
  }

  @Test
  void aRecordedStateReplacesTheRelaysClaims() throws Malformed {
    apply("r", progress(1, 10, null, null, 0, 0, ""));
    assertThat(resume(0, 0))
        .extracting(Resumption::state, Resumption::presumed, Resumption::password)
        .containsExactly(state("old"), true, "pw");
    assertThat(resume(0, 0, 0, false).presumed()).isFalse();
    apply("r", progress(1, 20, state("new"), null, 0, 0, ""));
    assertThat(resume(0, 0))
        .extracting(Resumption::state, Resumption::presumed, Resumption::password)
        .containsExactly(state("new"), false, null);
  }

  @Test
  void messagesResumeBehindTheRecordUnlessTheRelayHasAnOffset() throws Malformed {
    streamOffset = 100;
    apply("r", progress(1, 10, state("new"), null, 0, 0, ""));
    streamOffset = 200;
    apply("r", progress(1, 20, state("new"), null, 0, 0, ""));
    assertThat(
            Stream.of(resume(0, 0, 50, true), resume(0, 0, 0, true)).map(Resumption::messagesFrom))
        .containsExactly(50L, 201L);
    ReplyTable.Entry entry = table.entry("r", 1);
    assertThat(entry.stateKnownFrom(9)).isEqualTo(101);
    assertThat(entry.stateKnownFrom(10)).isEqualTo(201);
    table.forgetMessageOffsets();
    assertThat(entry.stateKnownFrom(9)).isEqualTo(Long.MAX_VALUE);
  }

  /** Records that the output from {@code position} on follows so many messages, of 10 so far. */
  private void mark(long position, long messages) {
    ReplyOrder order = new ReplyOrder();
    order.add(position, 0);
    order.add(position, messages);
    apply("r", out -> ReplyTable.order(out, "r", 1, order, 10));
    assertThat(order.isEmpty()).isTrue();
  }

  @Test
  void repliesKeepTheirPlacesAmongMessagesThatThisNodeCountsDifferently() throws Malformed {
    table.messages = 110;
    apply("r", progress(1, 10, null, null, 0, 0, "abcd"));
    mark(0, 1);
    mark(1, 2);
    mark(3, 5);
    mark(4, 9);
    assertThat(replies(resume(0, 0), MissedReplies.FIRST)).isEmpty();
    Resumption from = resume(0, 1);
    assertThat(from.hasMoreReplies()).isTrue();
    assertThat(
            LongStream.of(MissedReplies.FIRST, 102, 103, 105, 106)
                .mapToObj(message -> replies(from, message)))
        .containsExactly("", "", "bc", "", "d");
    assertThat(from.hasMoreReplies()).isFalse();
  }

  @Test
  void anEntryIsChargedForWhatItHoldsUntilItIsTrimmedOrForgotten() {
    apply("r", progress(1, 10, null, "app", 0, 0, ""));
    long empty = budget.chargedBytes();
    apply("r", progress(1, 20, state("u".repeat(500)), null, 0, 0, "x".repeat(500)));
    long full = budget.chargedBytes();
    assertThat(full).isGreaterThan(empty + 1_000);
    mark(0, 1);
    long marked = budget.chargedBytes();
    assertThat(marked).isGreaterThan(full);
    apply("r", progress(1, 30, state("u".repeat(500)), null, 1, 500, ""));
    mark(1, 2);
    mark(1, 3);
    assertThat(budget.chargedBytes()).isEqualTo(marked);
    apply("r", out -> ReplyTable.trim(out, 1));
    assertThat(budget.chargedBytes()).isEqualTo(empty);
    assertThat(table.entry("r", 1).login).isEqualTo("app");
    apply("r", out -> ReplyTable.logOut(out, 1));
    assertThat(table.entry("r", 1).login).isNull();
    apply("r", out -> ReplyTable.forget(out, 1));
    assertThat(budget.chargedBytes()).isZero();
    assertThat(table.has("r")).isFalse();
    assertThat(table.generation()).isZero();
  }

  @Test
  void operationsConcernOnlyTheirOwnRelayAndChannel() {
    for (String relay : List.of("r", "s")) {
      apply(
          relay,
          progress(1, 10, null, null, 0, 0, "").andThen(progress(2, 10, null, null, 0, 0, "")));
    }
    for (String relay : List.of("r", "r", "")) {
      apply(
          relay,
          out -> {
            ReplyTable.trim(out, 2);
            ReplyTable.logOut(out, 2);
            ReplyTable.forget(out, 2);
          });
    }
    apply("s", out -> ReplyTable.expire(out, 77));
    assertThat(table.channelsOf("r")).containsExactly(1L);
    assertThat(table.channelsOf("s")).isEmpty();
    assertThat(table.generation()).isEqualTo(77);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aRecordThatCannotBeReadMakesAllOutcomesUnknown() {
    ByteQueue whole = new ByteQueue();
    progress(1, 10, state("u"), "u", 0, 0, "abc").accept(whole);
    IntStream.range(1, whole.size())
        .forEach(
            length -> {
              apply("r", out -> out.append(whole.array(), 0, length));
              assertThat(table.generation()).isEqualTo(length);
              assertThat(table.entries() + budget.chargedBytes()).isZero();
            });
    warnings.clear();
    mark(0, 1);
    apply("r", out -> out.number(99));
    assertThat(warnings).hasSize(2);
  }

  @Test
  void aSnapshotReplacesTheTableInRecordsOfBoundedSize() {
    for (int channel = 1; channel <= 3; channel++) {
      apply("r", progress(channel, 10, state("u"), "u", 0, 7, "x".repeat(40_000)));
    }
    apply(
        "s",
        out -> {
          ReplyTable.expire(out, 5);
          ReplyTable.script(out, Ascii.bytes("return 1"));
          LongStream.rangeClosed(1, 17)
              .forEach(epoch -> ReplyTable.epochEnded(out, epoch, new EpochEnd(epoch, "a", "b")));
        });
    List<SharedRecord> snapshot = table.records();
    assertThat(snapshot).hasSize(2);
    table.clear();
    apply("stale", progress(1, 10, null, null, 0, 0, ""));
    snapshot.forEach(table::apply);
    assertThat(table.relays()).containsExactly("r");
    assertThat(table.channelsOf("r")).containsExactly(1L, 2L, 3L);
    assertThat(table.generation()).isEqualTo(5);
    assertThat(table.entry("r", 3))
        .extracting(e -> e.done, e -> e.login, e -> e.output.end(), e -> e.messagesFrom)
        .containsExactly(10L, "u", 40_007L, 0L);
    assertThat(table.scripts()).containsExactly(ByteString.of("return 1"));
    assertThat(table.epochEnds()).hasSize(16).doesNotContainKey(1L);
    assertThat(epochs).isEqualTo(17);
  }

  @ParameterizedTest
  @CsvSource({"500, 4", "4, 262144"})
  void theLeastRecentScriptGoesBeyond500OrOneMebibyte(int fitting, int bytes) {
    List<ByteString> sources =
        IntStream.rangeClosed(0, fitting)
            .mapToObj(i -> ByteString.of((1_000 + i) + " ".repeat(bytes - 4)))
            .toList();
    IntStream.concat(IntStream.range(0, fitting), IntStream.of(0, fitting))
        .forEach(i -> apply("r", out -> ReplyTable.script(out, sources.get(i).array())));
    assertThat(table.scripts()).hasSize(fitting).doesNotContain(sources.get(1));
    assertThat(budget.chargedBytes()).isEqualTo((long) fitting * bytes);
    apply("r", ReplyTable::flushScripts);
    assertThat(table.scripts()).isEmpty();
  }
}
