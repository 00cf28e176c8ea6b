package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * RDB files and RESTORE payloads, with checksums off. An accepted value must be consistent, survive
 * another DUMP and RESTORE, and work with the commands of its type.
 */
final class RdbTarget implements FuzzTarget {
  static final int PAYLOAD = 0;
  static final int FILE = 1;
  private static final int FUNCTIONS = 2;

  private static final String OK = "+OK\r\n";
  private static final String FOOTER = "\21" + "\0".repeat(9);
  private static final String CONFIG = "rdbchecksum no\ndatabases 2\nsave \"\"\n";
  private static final String LARGE_ENCODINGS =
      """
      rdbcompression no
      hash-max-listpack-entries 0
      zset-max-listpack-entries 0
      set-max-intset-entries 0
      list-max-listpack-size 2
      stream-node-max-entries 2
      """;

  /**
   * Encodings that Vigil reads but does not write: zipmap, ziplists, text scores, listpacks,
   * templates.
   */
  private static final List<String> FOREIGN_PAYLOADS =
      List.of(
          "0907010161010062ff",
          "0a10100000000d000000020000016103f2ff",
          "0c10100000000d000000020000016103f2ff",
          "0d10100000000d000000020000016103f2ff",
          "0e0110100000000d000000020000016103f2ff",
          "010201610162",
          "0302016103312e350162fe",
          "140c0c00000002008161020101ff",
          "19ffffffffff0100000e0e000000030081610201010001ff",
          "1d000a0a0000000100816102ff0c0c00000002000701816202ff",
          "1f000a0a0000000100816102ff0162",
          "1f0102016101620163c00c");

  /**
   * Templates, a protected key, a slot import, key metadata and Valkey's LZ4, without checksums.
   */
  private static final List<String> FOREIGN_FILES =
      List.of(
          "REDIS0017\362\7\1\1f\361\40\1a\7\1v\36\1b\14\14\0\0\0\2\0\7\1\201v\2\377\377"
              + "\0".repeat(8),
          "REDIS0017\363\1name\2\1\5\1x\0\0\1k\1v\377" + "\0".repeat(8),
          "VALKEY081\363\1n\1\0\5\0\1k\1v\377" + "\0".repeat(8),
          "VCS\1\1\0\1\4\42\115\30\140\100\202\34\0\0\0"
              + "\340VALKEY081\0\1k\6a\1\0\240b\377"
              + "\0".repeat(12));

  private static final Map<String, String> COMMANDS_BY_TYPE =
      Map.of(
          "string", "GET k;PFCOUNT k;PFADD k z;PFMERGE copy k;APPEND k x",
          "list", "LRANGE k 0 -1;LINDEX k -2;LINSERT k BEFORE 1 x;LREM k -1 a;RPOP k 2;LPOP k",
          "set", "SMEMBERS k;SRANDMEMBER k -3;SADD k 5;SREM k 1 a;SADD k x;SPOP k 2",
          "hash", "HGETALL k;HRANDFIELD k 2;HTTL k FIELDS 1 a;HINCRBY k a 1;HDEL k b c",
          "zset", "ZRANGE k 0 -1 REV WITHSCORES;ZCOUNT k 1 3;ZADD k 2 a;ZREM k b;ZPOPMAX k",
          "ReJSON-RL", "JSON.GET k $..*;JSON.NUMINCRBY k $..* 1;JSON.ARRPOP k $..*;JSON.DEL k $.a",
          "array", "ARSCAN k 0 200000;ARLASTITEMS k 3;ARINSERT k x;ARDELRANGE k 1 100000",
          "vectorset", "VSIM k ELE a FILTER .n;VLINKS k b;VADD k VALUES 2 1 1 d;VREM k a;VEMB k b",
          "TSDB-TYPE",
              "TS.INFO k DEBUG;TS.REVRANGE k - + AGGREGATION twa,avg 7;TS.ADD k 3 1 ON_DUPLICATE"
                  + " SUM;TS.INCRBY k 1;TS.MGET LATEST FILTER a=b;TS.DEL k 2 50",
          "stream",
              "XINFO STREAM k FULL;XREVRANGE k + -;XPENDING k g;XREADGROUP GROUP g c STREAMS k >;"
                  + "XAUTOCLAIM k g d 0 0;XACK k g 1-1;XADD k * a 1;XDEL k 3-1;XTRIM k MAXLEN 1;"
                  + "XGROUP DELCONSUMER k g d");

  private static final Map<String, String> COMMANDS_BY_SKETCH =
      Map.of(
          "MBbloom--", "BF.INFO k;BF.DEBUG k;BF.SCANDUMP k 0;BF.SCANDUMP k 1;BF.MADD k a x y z w v",
          "MBbloomCF", "CF.INFO k;CF.SCANDUMP k 1;CF.INSERT k ITEMS x x y;CF.DEL k a;CF.COMPACT k",
          "CMSk-TYPE", "CMS.INFO k;CMS.INCRBY k a 1;CMS.QUERY k b;CMS.MERGE k 2 k k WEIGHTS 2 -1",
          "TopK-TYPE", "TOPK.COUNT k a;TOPK.INCRBY k a 1 x 9 y 9 z 9;TOPK.LIST k WITHCOUNT",
          "TDIS-TYPE",
              "TDIGEST.QUANTILE k 0.1 0.9;TDIGEST.RANK k 3;TDIGEST.TRIMMED_MEAN k 0.2 0.9;"
                  + "TDIGEST.ADD k 1e308 -1e308 2;TDIGEST.MERGE k 1 k;TDIGEST.INFO k");

  /** Reused between payloads for speed, and discarded after a finding. */
  private FuzzNode idle;

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (String encodings : List.of("", LARGE_ENCODINGS)) {
      MemoryDisk disk = new MemoryDisk();
      TestClient client = FuzzNode.start(CONFIG + encodings, disk).connect();
      for (String commands : Samples.VALUES) {
        run(client, "DEL k;" + commands + ";SAVE");
        seeds.add(Samples.input(PAYLOAD, withoutFooter(client.call("DUMP", "k"))));
        seeds.add(Samples.input(FILE, disk.bytes("dump.rdb")));
      }
      run(client, "DEL k;" + Samples.FUNCTION + ";SAVE");
      seeds.add(Samples.input(FUNCTIONS, withoutFooter(client.call("FUNCTION", "DUMP"))));
      seeds.add(Samples.input(FILE, disk.bytes("dump.rdb")));
    }
    FOREIGN_PAYLOADS.forEach(
        hex -> seeds.add(Samples.input(PAYLOAD, HexFormat.of().parseHex(hex))));
    FOREIGN_FILES.forEach(file -> seeds.add(Samples.input(FILE, file)));
    return seeds;
  }

  private static String withoutFooter(Reply dump) {
    byte[] bytes = ((Reply.Bulk) dump).bytes();
    return new String(bytes, 0, bytes.length - FOOTER.length(), ISO_8859_1);
  }

  @Override
  public void run(byte[] input) {
    if (input.length == 0) {
      return;
    }
    if (input[0] == FILE) {
      load(Samples.content(input));
      return;
    }
    FuzzNode server = idle != null ? idle : FuzzNode.start(CONFIG, new MemoryDisk());
    idle = null;
    TestClient client = server.connect();
    client.raw("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "1");
    String payload = new String(Samples.content(input), ISO_8859_1) + FOOTER;
    if (input[0] == FUNCTIONS) {
      client.raw("FUNCTION", "RESTORE", payload, "FLUSH");
    } else if (client.raw("RESTORE", "k", "0", payload).equals(OK)) {
      useValue(server, client);
      client.raw("DEL", "k", "copy");
    }
    server.assertNoUnexpectedFailure();
    client.hangUp();
    idle = server;
  }

  private static void load(byte[] file) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", file);
    FuzzNode server = FuzzNode.start(CONFIG, disk);
    if (server.isRunning()) {
      server.node().keyspace().verify();
      assertThat(server.connect().raw("DEBUG", "RELOAD"))
          .as("%s", server.world().logged())
          .isEqualTo(OK);
    }
  }

  private static void useValue(FuzzNode server, TestClient client) {
    assertRestorable(server, client);
    String type = ((Reply.Simple) client.call("TYPE", "k")).text();
    if (!type.equals("none")) {
      run(client, COMMANDS_BY_TYPE.getOrDefault(type, COMMANDS_BY_SKETCH.get(type)));
      assertRestorable(server, client);
    }
  }

  private static void assertRestorable(FuzzNode server, TestClient client) {
    server.node().keyspace().verify();
    if (client.call("DUMP", "k") instanceof Reply.Bulk dump) {
      String payload = new String(dump.bytes(), ISO_8859_1);
      assertThat(client.raw("RESTORE", "copy", "0", payload, "REPLACE")).isEqualTo(OK);
    }
    server.assertNoUnexpectedFailure();
  }

  private static void run(TestClient client, String commands) {
    client.sendRaw(Samples.resp(commands));
    client.pump();
    client.takeText();
  }
}
