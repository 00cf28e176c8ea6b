package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncachedResolverTest {
  private final Map<String, String> zone = new ConcurrentHashMap<>();
  private volatile Consumer<ByteBuffer> damage = _ -> {};
  @AutoClose private DatagramSocket nameServer;
  private UncachedResolver resolver;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    nameServer = new DatagramSocket(0, Addresses.literal("127.0.0.1"));
    Thread.ofPlatform().daemon().start(this::serve);
    resolver =
        new UncachedResolver(
            Files.createFile(folder.resolve("hosts")),
            Files.writeString(
                folder.resolve("resolv.conf"),
                "nameserver 127.0.0.1 # local\n\nsearch a.test b.test\noptions ndots:2\n"),
            nameServer.getLocalPort(),
            60_000);
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        nameServer.receive(packet);
        ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
        answer(message);
        damage.accept(message);
        packet.setLength(message.position());
        nameServer.send(packet);
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  /** Appends an alias and its address to the query. */
  private void answer(ByteBuffer message) {
    String name =
        new String(message.array(), 13, message.position() - 18, StandardCharsets.US_ASCII);
    String address = zone.get(name.replaceAll("\\p{Cntrl}", "."));
    short type = message.getShort(message.position() - 4);
    message.putShort(2, (short) (address == null ? 0x8183 : 0x8180));
    if (address != null && address.contains(":") == (type == 28)) {
      byte[] data = Addresses.literal(address).getAddress();
      message.putShort(6, (short) 2);
      message.put(HexFormat.of().parseHex("c00c000500010000003c00040178c00c" + "0178c00c"));
      message.putShort(type).putShort((short) 1).putInt(60).putShort((short) data.length).put(data);
    }
  }

  private List<String> addresses(String host) throws IOException {
    return resolver.addresses(host).stream().map(Addresses::numeric).toList();
  }

  @Test
  void everyChangeIsSeenAtOnce() throws IOException {
    assertThat(addresses("db1")).isEmpty();
    for (String address : List.of("127.0.0.2", "127.0.0.3", "::1")) {
      zone.put("db1.b.test", address);
      assertThat(addresses("db1")).containsExactly(address);
    }
    Files.writeString(resolver.hostsFile(), "127.0.0.4 db10 # db1\n127.0.0.5\tother DB1\n");
    assertThat(addresses("db1")).containsExactly("127.0.0.5");
  }

  @Test
  void theNumberOfDotsDecidesWhetherTheSearchListComesFirst() throws IOException {
    for (String name : List.of("db.test", "db.x.test")) {
      zone.putAll(Map.of(name, "127.0.0.2", name + ".a.test", "127.0.0.3"));
    }
    assertThat(addresses("db.test")).containsExactly("127.0.0.3");
    assertThat(addresses("db.test.")).containsExactly("127.0.0.2");
    assertThat(addresses("db.x.test")).containsExactly("127.0.0.2");
  }

  @Test
  void theJvmsAddressHoldsWhileItIsCurrent() throws IOException {
    InetAddress cached = InetAddress.getByName("localhost");
    assertThat(resolver.resolve("localhost")).isEqualTo(cached);
    String moved = "127.0.0.2 localhost\n127.0.0.3 localhost\n";
    Files.writeString(resolver.hostsFile(), moved + cached.getHostAddress() + " localhost");
    assertThat(resolver.resolve("localhost")).isEqualTo(cached);
    Files.writeString(resolver.hostsFile(), moved);
    assertThat(resolver.resolve("localhost").getHostAddress()).isEqualTo("127.0.0.2");
  }

  @Test
  void aFailedAaaaQueryCountsOnlyWithoutAnIpv4Address() throws IOException {
    zone.putAll(Map.of("db1.a.test", "127.0.0.2", "db2.a.test", "::1", "db2.b.test", "127.0.0.3"));
    damage =
        reply -> {
          int questionEnd = 13 + "db1.a.test".length() + 1;
          if (reply.getShort(questionEnd) == 28) {
            reply.putShort(2, (short) 0x8182);
          }
        };
    assertThat(addresses("db1")).containsExactly("127.0.0.2");
    assertThatThrownBy(() -> addresses("db2")).isInstanceOf(IOException.class);
  }

  @Test
  void aBadReplyLeavesTheNameToTheJvm() throws IOException {
    zone.put("localhost.a.test", "127.0.0.2");
    for (Consumer<ByteBuffer> each :
        List.<Consumer<ByteBuffer>>of(
            reply -> reply.put(0, (byte) ~reply.get(0)),
            reply -> reply.put(13, (byte) 'x'),
            reply -> reply.putShort(2, (short) 0x8182),
            reply -> reply.position(reply.position() - 1),
            reply -> reply.position(3))) {
      damage = each;
      assertThatThrownBy(() -> addresses("localhost")).isInstanceOf(IOException.class);
      assertThat(resolver.resolve("localhost")).isEqualTo(InetAddress.getByName("localhost"));
    }
  }
}
