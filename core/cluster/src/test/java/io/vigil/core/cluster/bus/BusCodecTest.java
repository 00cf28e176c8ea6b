package io.vigil.core.cluster.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.Resource;
import io.vigil.core.cluster.bus.BusMessage.Body;
import io.vigil.core.cluster.bus.BusMessage.Claim;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Failure;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Plain;
import io.vigil.core.cluster.bus.BusMessage.Publication;
import io.vigil.core.cluster.bus.BusMessage.Rumour;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Messages that nodes of Redis 7.0.15 sent, messages made up, and what is none. */
final class BusCodecTest {
  private static final String FIRST = "7b8df080f00308c75416e282c2dad247601afb6a";
  private static final String SECOND = "5dd33f893a7b9545d2f76befca4e7e199586f9cf";
  private static final String THIRD = "cb9c248925d394d2ceac7936c157b0a8fa4fe47c";
  private static final String REPLICA = "51d06b0030b0f77ce4d01ac814cbf9a93781b822";

  private final Map<String, byte[]> recorded = recorded();

  private static Map<String, byte[]> recorded() {
    Map<String, byte[]> messages = new LinkedHashMap<>();
    for (String line : Resource.text("/cluster/bus-messages.txt").split("\n")) {
      if (!line.startsWith("#")) {
        String[] words = line.split(" ");
        messages.put(words[0], bytes(words[1]));
      }
    }
    return messages;
  }

  private static byte[] bytes(String text) {
    StringBuilder hex = new StringBuilder();
    for (String part : text.split("\\|")) {
      int times = part.indexOf('*');
      hex.append(
          times < 0
              ? part
              : part.substring(0, times).repeat(Integer.parseInt(part.substring(times + 1))));
    }
    return HexFormat.of().parseHex(hex.toString());
  }

  private static BusMessage decode(byte[] bytes) throws MalformedMessage {
    assertThat(BusCodec.lengthOf(bytes, 0)).isEqualTo(bytes.length);
    return BusCodec.decode(bytes, 0, bytes.length);
  }

  private BusMessage decode(String type) throws MalformedMessage {
    BusMessage message = decode(recorded.get(type));
    assertThat(message.type().word()).isEqualTo(type);
    return message;
  }

  private static BitSet slots(int first, int last) {
    BitSet slots = new BitSet();
    slots.set(first, last + 1);
    return slots;
  }

  @Test
  void whatRedisSendsIsUnderstoodAndWrittenTheSameWay() throws MalformedMessage {
    assertThat(recorded).hasSize(Type.values().length - 1); // There is no module to send anything.
    for (Map.Entry<String, byte[]> entry : recorded.entrySet()) {
      byte[] bytes = entry.getValue();
      assertThat(BusCodec.encode(decode(entry.getKey()))).as(entry.getKey()).isEqualTo(bytes);
    }
  }

  @Test
  void aGreetingTellsWhatClusterNodesSaid() throws MalformedMessage {
    Header primary = decode("ping").header();
    assertThat(primary.sender()).isEqualTo(SECOND);
    assertThat(primary.primary()).isNull();
    assertThat(primary.slots()).isEqualTo(slots(5001, 9999));
    assertThat(primary.configEpoch()).isEqualTo(2);
    assertThat(primary.address()).isEqualTo(new NodeAddress("", 27311, 0, 47311));
    assertThat(NodeFlag.text(primary.flags())).isEqualTo("myself,master");
    assertThat(primary.failing()).isFalse();
    Greeting ping = (Greeting) decode("ping").body();
    assertThat(ping.extensions()).isEqualTo(new Extensions("one.example.org", "", null, List.of()));

    Header replica = decode("pong").header();
    assertThat(replica.sender()).isEqualTo(REPLICA);
    assertThat(replica.primary()).isEqualTo(FIRST);
    assertThat(replica.slots()).isEqualTo(slots(0, 5000));
    assertThat(NodeFlag.text(replica.flags())).isEqualTo("myself,slave");
    Greeting pong = (Greeting) decode("pong").body();
    assertThat(pong.rumours()).extracting(Rumour::id).containsExactly(SECOND, THIRD);
    assertThat(pong.rumours().getFirst().address())
        .isEqualTo(new NodeAddress("127.0.0.1", 27311, 0, 47311));
    assertThat(pong.rumours().getFirst().pongReceivedSeconds()).isEqualTo(1_798_056_694L);
  }

  @Test
  void otherMessagesTellWhatTheyAreAbout() throws MalformedMessage {
    assertThat(decode("fail").body()).isEqualTo(new Failure(FIRST));
    assertThat(decode("update").body()).isEqualTo(new Claim(FIRST, 5, slots(0, 5000)));
    Publication publication = (Publication) decode("publish").body();
    assertThat(new String(publication.channel(), StandardCharsets.UTF_8)).isEqualTo("news");
    assertThat(new String(publication.message(), StandardCharsets.UTF_8)).isEqualTo("hello");
    assertThat(decode("auth-req").header().currentEpoch()).isEqualTo(4);
    assertThat(decode("auth-req").header().failing()).isTrue();
  }

  // ---- made up

  private static String id(Rng rng) {
    byte[] bytes = new byte[ClusterNode.ID_LENGTH / 2];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) rng.nextLong();
    }
    return HexFormat.of().formatHex(bytes);
  }

  private static String name(Rng rng, int most) {
    return "a".repeat(rng.nextInt(most + 1));
  }

  private static NodeAddress address(Rng rng) {
    String host = rng.nextInt(2) == 0 ? "" : "1234:5678:9abc:def0:1234:5678:255.255.255.255";
    return new NodeAddress(host, rng.nextInt(65536), rng.nextInt(65536), rng.nextInt(65536));
  }

  private static BitSet slots(Rng rng) {
    BitSet slots = new BitSet();
    for (int i = rng.nextInt(5); i > 0; i--) {
      int first = rng.nextInt(16384);
      slots.set(first, first + rng.nextInt(16384 - first) + 1);
    }
    return slots;
  }

  private static Greeting greeting(Rng rng) {
    List<Rumour> rumours = new ArrayList<>();
    for (int i = rng.nextInt(5); i > 0; i--) {
      long seconds = rng.nextLong(1L << 32);
      rumours.add(new Rumour(id(rng), seconds, 0, address(rng), rng.nextInt(1024)));
    }
    List<BusMessage.Forgotten> forgotten = new ArrayList<>();
    for (int i = rng.nextInt(3); i > 0; i--) {
      forgotten.add(new BusMessage.Forgotten(id(rng), rng.nextInt(60)));
    }
    String shard = rng.nextInt(2) == 0 ? null : id(rng);
    return new Greeting(rumours, new Extensions(name(rng, 20), name(rng, 255), shard, forgotten));
  }

  private static BusMessage message(Rng rng) {
    Type type = Type.values()[rng.nextInt(Type.values().length)];
    Body body =
        switch (type) {
          case PING, PONG, MEET -> greeting(rng);
          case FAIL -> new Failure(id(rng));
          case UPDATE -> new Claim(id(rng), rng.nextLong(), slots(rng));
          default -> Plain.PLAIN;
        };
    String primary = rng.nextInt(2) == 0 ? null : id(rng);
    int marks = rng.nextInt(1 << 24) | BusMessage.EXTENDED;
    Header header =
        new Header(
            id(rng),
            rng.nextLong(),
            rng.nextLong(),
            rng.nextLong(),
            slots(rng),
            primary,
            address(rng),
            rng.nextInt(1024),
            rng.nextInt(2) == 0,
            marks);
    boolean publishes = type == Type.PUBLISH || type == Type.PUBLISH_SHARD;
    return new BusMessage(publishes ? Type.VOTE : type, header, body);
  }

  @Test
  void whatIsWrittenIsReadAgain() throws MalformedMessage {
    Rng rng = new Rng(1);
    for (int i = 0; i < 2000; i++) {
      BusMessage message = message(rng);
      assertThat(decode(BusCodec.encode(message))).isEqualTo(message);
    }
  }

  // ---- none

  /** Only what the codec says it throws may come out of any bytes. */
  private static boolean isMessage(byte[] bytes) {
    try {
      return BusCodec.lengthOf(bytes, 0) == bytes.length
          && BusCodec.decode(bytes, 0, bytes.length) != null;
    } catch (MalformedMessage malformed) {
      assertThat(malformed).hasMessageContaining("eceived");
      return false;
    }
  }

  @Test
  void damagedMessagesAreRefused() {
    Rng rng = new Rng(2);
    int[] counters = {8, 12, 14, 15, 2214, 2215, 2253, 2256, 2257, 2258, 2259, 2260, 2263};
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = BusCodec.encode(message(rng));
      if (rng.nextInt(4) == 0) {
        bytes = Arrays.copyOf(bytes, BusCodec.HEADER_BYTES + rng.nextInt(bytes.length));
        ByteBuffer.wrap(bytes).putInt(4, bytes.length);
      }
      for (int change = rng.nextInt(4); change >= 0; change--) {
        int at =
            rng.nextInt(2) == 0 ? counters[rng.nextInt(counters.length)] : 8 + tail(rng, bytes);
        if (at < bytes.length) {
          bytes[at] = (byte) rng.nextLong();
        }
      }
      boolean accepted = isMessage(bytes);
      assertThat(accepted).as("message %d", i).isEqualTo(isWellFormed(ByteBuffer.wrap(bytes)));
      refused += accepted ? 0 : 1;
    }
    assertThat(refused).as("both verdicts are common").isBetween(2_000, 18_000);
  }

  /** The bus has no checksum: damage shows only in the version, the type and the lengths. */
  private static boolean isWellFormed(ByteBuffer in) {
    if (in.getChar(8) != 1 || in.getChar(12) >= Type.values().length) {
      return false;
    }
    int body = in.limit() - 2256;
    return switch (Type.values()[in.getChar(12)]) {
      case PING, PONG, MEET -> gossipFillsMessage(in);
      case FAIL -> body == 40;
      case PUBLISH, PUBLISH_SHARD ->
          body >= 8 && body == 8 + unsigned(in, 2256) + unsigned(in, 2260);
      case UPDATE -> body == 8 + 40 + 2048;
      case VOTE_REQUEST, VOTE, HANDOVER -> body == 0;
      case MODULE -> true;
    };
  }

  private static boolean gossipFillsMessage(ByteBuffer in) {
    long end = 2256 + 104L * in.getChar(14);
    int extensions = (in.get(2253) & BusMessage.EXTENDED) == 0 ? 0 : in.getChar(2214);
    for (int i = 0; i < extensions; i++) {
      if (end + 8 > in.limit()) {
        return false;
      }
      long length = unsigned(in, (int) end);
      boolean forgottenNode = in.getChar((int) end + 4) == 2;
      if (length % 8 != 0 || length < (forgottenNode ? 8 + 40 + 8 : 8)) {
        return false;
      }
      end += length;
    }
    return end == in.limit();
  }

  private static long unsigned(ByteBuffer in, int at) {
    return Integer.toUnsignedLong(in.getInt(at));
  }

  /** Mostly a place behind the header. */
  private static int tail(Rng rng, byte[] bytes) {
    int from = rng.nextInt(4) == 0 ? 0 : BusCodec.HEADER_BYTES - 8;
    return from + rng.nextInt(bytes.length - 8 - from + 1);
  }

  @Test
  void lengthsThatDoNotFitAreRefused() {
    for (Map.Entry<String, byte[]> entry : recorded.entrySet()) {
      byte[] original = entry.getValue();
      for (int change : new int[] {-1, 1, 8}) {
        byte[] bytes = Arrays.copyOf(original, original.length + change);
        ByteBuffer.wrap(bytes).putInt(4, bytes.length);
        assertThat(isMessage(bytes)).as(entry.getKey() + " " + change).isFalse();
      }
    }
    byte[] publish = recorded.get("publish").clone();
    ByteBuffer.wrap(publish).putInt(2256, -1).putInt(2260, 10);
    assertThat(isMessage(publish)).isFalse();
    byte[] ping = recorded.get("ping").clone();
    ByteBuffer.wrap(ping).putShort(14, (short) -1);
    assertThat(isMessage(ping)).isFalse();
  }

  @Test
  void whatIsNoBusIsRefusedAtOnce() {
    byte[] http = "GET / HTTP/1.1".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> BusCodec.lengthOf(http, 0)).isInstanceOf(MalformedMessage.class);
    byte[] shorter = recorded.get("auth-req").clone();
    ByteBuffer.wrap(shorter).putInt(4, BusCodec.HEADER_BYTES - 1);
    assertThatThrownBy(() -> BusCodec.lengthOf(shorter, 0)).isInstanceOf(MalformedMessage.class);
  }

  @Test
  void newerTypesAndVersionsArePassedOver() throws MalformedMessage {
    byte[] type = recorded.get("ping").clone();
    type[13] = 11;
    assertThat(decode(type)).isNull();
    byte[] version = recorded.get("ping").clone();
    version[9] = 2;
    assertThat(decode(version)).isNull();
  }

  /** The names go into the lines of a file. */
  @Test
  void namesThatWouldBreakALineAreNone() throws MalformedMessage {
    byte[] ping = recorded.get("ping").clone();
    ping[BusCodec.HEADER_BYTES + 48] = '\n'; // In the first rumour's host.
    ping[ping.length - 8] = ' ';
    Greeting greeting = (Greeting) decode(ping).body();
    assertThat(greeting.rumours().getFirst().address().host()).isEmpty();
    assertThat(greeting.extensions().hostname()).isEmpty();
    byte[] meet = recorded.get("meet").clone();
    System.arraycopy("1.1.1.1,x".getBytes(StandardCharsets.UTF_8), 0, meet, 2168, 9);
    assertThat(decode(meet).header().address().host()).isEmpty();
  }
}
