package io.vigil.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Client;
import io.vigil.it.DataNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/** Writes a seeded mix of types, value sizes and collection sizes to up to 16 databases. */
final class RandomDataset {
  private static final int BATCH = 200;
  private static final int BATCH_BYTES = 2 << 20;

  /** Clients do not give up at the first refusal. */
  private static final int REFUSALS = 20;

  private final Random random;
  private final int databases;
  private long written;

  RandomDataset(Random random) {
    this.random = random;
    this.databases = 1 + random.nextInt(16);
  }

  /** Writes until the node refuses. */
  void fill(DataNode node) throws IOException {
    write(node, Integer.MAX_VALUE);
  }

  void write(DataNode node, int batches) throws IOException {
    try (Client client = new Client(node.port())) {
      client.timeoutMs(60_000);
      for (int i = 0, refusals = 0; i < batches && refusals < REFUSALS; i++) {
        client.call("SELECT", "" + random.nextInt(databases));
        refusals += writeBatch(client) ? 0 : 1;
      }
    }
  }

  /** False if a write was refused. */
  private boolean writeBatch(Client client) throws IOException {
    int kind = random.nextInt(8);
    int length = 1 << random.nextInt(1, 21);
    int count = Math.min(BATCH, BATCH_BYTES / length);
    int keys = 1 << 4 * random.nextInt(4);
    String key = "";
    for (int i = 0; i < count; i++) {
      key = kind + ":" + random.nextInt(keys);
      String value = value(random.nextInt(length / 2, length));
      String number = "" + written++;
      switch (kind) {
        case 0 -> client.send("SET", key + ":" + number, value);
        case 1 -> client.send("APPEND", key, value);
        case 2 -> client.send("HSET", key, number, value);
        case 3 -> client.send("SADD", key, value);
        case 4 -> client.send("ZADD", key, number, value);
        case 5 -> client.send("RPUSH", key, value);
        case 6 -> client.send("XADD", key, "*", "field", value);
        default -> client.send("ARSET", key, number, value);
      }
    }
    boolean accepted = true;
    for (int i = 0; i < count; i++) {
      String reply = Client.text(client.receive());
      accepted &= !reply.startsWith("-OOM");
      assertThat(reply).doesNotStartWith("-ERR");
    }
    // Reads leave views of pages behind, which a flush must drop.
    client.call("DEBUG", "DIGEST-VALUE", key);
    return accepted;
  }

  private String value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
