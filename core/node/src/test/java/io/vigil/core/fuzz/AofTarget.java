package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.SplitArguments;
import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A server either loads its AOF and manifest into a consistent data set, or exits with an error.
 */
final class AofTarget implements FuzzTarget {
  static final int INCREMENTAL = 0;
  static final int MANIFEST = 1;
  private static final int BASE = 2;

  /** One inline command per line, so that a mutated argument keeps a valid length. */
  static final int COMMANDS = 3;

  private static final String PREFIX = "appendonlydir/appendonly.aof.";
  private static final String CONFIG = "appendonly yes\nrdbchecksum no\ndatabases 2\n";
  private static final String FILES =
      "file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n";

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    List<String> samples = new ArrayList<>(Samples.VALUES);
    samples.add("SELECT 1;MULTI;INCR a;EVAL \"redis.call('incr','a')\" 0;EXEC;" + Samples.FUNCTION);
    for (String commands : samples) {
      seeds.add(Samples.input(INCREMENTAL, "#TS:1700000000\r\n" + Samples.resp(commands) + "*2\r"));
      seeds.add(Samples.input(COMMANDS, commands.replace(';', '\n')));
    }
    MemoryDisk disk = new MemoryDisk();
    TestClient client = FuzzNode.start(CONFIG, disk).connect();
    for (Reply name : ((Reply.Array) client.call("COMMAND", "LIST")).elements()) {
      String command = new String(((Reply.Bulk) name).bytes(), ISO_8859_1).replace('|', ' ');
      Reply info = client.call("COMMAND", "INFO", command.replace(' ', '|'));
      Reply arity = ((Reply.Array) ((Reply.Array) info).elements().getFirst()).elements().get(1);
      int arguments = Math.abs((int) ((Reply.Int) arity).value()) - command.split(" ").length;
      seeds.add(Samples.input(COMMANDS, command + " 1".repeat(arguments) + "\nSET 1 1"));
    }
    client.send("SET", "a", "1").send("SAVE");
    String preamble = new String(disk.bytes("dump.rdb"), ISO_8859_1);
    seeds.add(Samples.input(BASE, preamble + Samples.resp("INCR a")));
    seeds.add(Samples.input(MANIFEST, FILES));
    seeds.add(
        Samples.input(MANIFEST, "# c\nfile \"o\\x41 d\" seq 9 type h startoffset 1\n" + FILES));
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    // PFSELFTEST parses nothing, and takes longer than the timeout when instrumented.
    if (input.length == 0
        || new String(input, ISO_8859_1).toUpperCase(Locale.ROOT).contains("PFSELFTEST")) {
      return;
    }
    MemoryDisk disk = new MemoryDisk();
    disk.put(PREFIX + "manifest", FILES.getBytes(ISO_8859_1));
    disk.put(PREFIX + "1.base.rdb", new byte[0]);
    disk.put(PREFIX + "1.incr.aof", new byte[0]);
    byte[] content = Samples.content(input);
    switch (input[0] & 3) {
      case MANIFEST -> disk.put(PREFIX + "manifest", content);
      case BASE -> disk.put(PREFIX + "1.base.rdb", content);
      case COMMANDS -> disk.put(PREFIX + "1.incr.aof", encodeLines(content));
      default -> disk.put(PREFIX + "1.incr.aof", content);
    }
    FuzzNode server = FuzzNode.start(CONFIG, disk);
    server.assertNoUnexpectedFailure();
    if (server.isRunning()) {
      server.node().keyspace().verify();
      if ((input[0] & 3) == MANIFEST) {
        server.connect().send("SET", "k", "v").send("BGREWRITEAOF");
        FuzzNode restarted = FuzzNode.start(CONFIG, disk.copy());
        assertThat(restarted.connect().raw("GET", "k"))
            .as("%s", restarted.world().logged())
            .isEqualTo("$1\r\nv\r\n");
      }
    }
  }

  private static byte[] encodeLines(byte[] lines) {
    StringBuilder file = new StringBuilder();
    for (String line : new String(lines, ISO_8859_1).split("\n")) {
      List<String> arguments = SplitArguments.of(line);
      if (arguments != null && !arguments.isEmpty()) {
        file.append(TestClient.encode(arguments.toArray(String[]::new)));
      }
    }
    return file.toString().getBytes(ISO_8859_1);
  }
}
