package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Latin1;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.SubscriptionLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The frames that a scripted end of a relay's link has received. */
public final class FrameLog {
  private final Framing framing = new Framing();
  private final List<Received> frames = new ArrayList<>();

  /** {@link Frame} documents the fields. */
  public record Received(Frame type, ByteString body) {
    /** The fields behind the first {@code numbers} numbers. */
    public Fields after(int numbers) {
      Fields in = Fields.of(body.array());
      for (int i = 0; i < numbers; i++) {
        wellFormed(in::number);
      }
      return in;
    }

    public long number(int index) {
      return wellFormed(after(index)::number);
    }
  }

  /** Reads bytes that the code under test has written. */
  public interface Decoder<T> {
    T decode() throws Malformed;
  }

  public static <T> T wellFormed(Decoder<T> decoder) {
    try {
      return decoder.decode();
    } catch (Malformed malformed) {
      throw new AssertionError(malformed);
    }
  }

  public static String rest(Fields in) {
    int length = in.remaining();
    return new String(
        in.array(), wellFormed(() -> in.skip(length)), length, StandardCharsets.ISO_8859_1);
  }

  public static ByteQueue numbers(long... values) {
    ByteQueue fields = new ByteQueue();
    LongStream.of(values).forEach(fields::number);
    return fields;
  }

  public static String encode(Frame type, ByteQueue fields, String payload) {
    fields.append(Latin1.bytes(payload), 0, payload.length());
    return new String(Framing.encode(type, fields), StandardCharsets.ISO_8859_1);
  }

  /** The state of a client of the default user. Names with an asterisk are patterns. */
  public static ConnectionState state(int flags, String... subscriptions) {
    return state("default", flags, subscriptions);
  }

  public static ConnectionState state(String user, int flags, String... subscriptions) {
    SubscriptionLog log = null;
    for (String name : subscriptions) {
      log =
          new SubscriptionLog(
              log, name.contains("*") ? SubscriptionLog.PATTERN : 0, true, ByteString.of(name));
    }
    return new ConnectionState(user, 0, flags, null, null, null, log, 0, List.of());
  }

  public FrameLog read(String bytes) {
    return wellFormed(
        () -> {
          framing.read(
              Latin1.bytes(bytes),
              0,
              bytes.length(),
              (type, in) ->
                  frames.add(new Received(type, ByteString.wrap(Latin1.bytes(rest(in))))));
          return this;
        });
  }

  /** Removes and returns the frames of these types. */
  public List<Received> take(Frame... types) {
    Predicate<Received> chosen = each -> List.of(types).contains(each.type);
    List<Received> taken = frames.stream().filter(chosen).toList();
    frames.removeIf(chosen);
    return taken;
  }

  public Received takeOnly(Frame type) {
    List<Received> taken = take(type);
    assertThat(taken).as(type.name()).hasSize(1);
    return taken.getFirst();
  }

  /** Removes all frames, and names those that are no heartbeats. */
  public String takeTypes() {
    take(Frame.PING, Frame.PONG);
    return take(Frame.values()).stream()
        .map(each -> each.type.name())
        .collect(Collectors.joining(" "));
  }
}
