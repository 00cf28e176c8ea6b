package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.SplitArguments;
import io.vigil.core.node.TestClient;
import java.util.Arrays;
import java.util.List;

/** Commands from which the targets generate their seeds. */
final class Samples {
  /** Each entry builds one value at the key {@code k}. */
  static final List<String> VALUES =
      List.of(
          "SET k 12345",
          "SET k " + "abc".repeat(30) + " EX 1000",
          "PFADD k a b c",
          "RPUSH k a 1 -5000 70000 12345678901 " + "x".repeat(70),
          "SADD k 1 2 70000",
          "SADD k a b 3",
          "HSET k a 1 b two",
          "HSET k a 1 b two c 3;HEXPIRE k 1000 FIELDS 2 a c",
          "JSON.SET k $ '{\"a\":[1,-300],\"b\":[0.1,2.5,null,{\"c\":\"d\"}]}';JSON.SET k $.e [0.1]"
              + " FPHA FP16",
          "ZADD k 1 a 2.5 b inf c -3 4",
          "ARSET k 0 a 1 2.5;ARSET k 100000 b;ARINSERT k c",
          "BF.INSERT k CAPACITY 2 ITEMS a b c",
          "CF.RESERVE k 4 EXPANSION 2;CF.INSERT k ITEMS a b c d e f;CF.DEL k b",
          "CMS.INITBYDIM k 3 2;CMS.INCRBY k a 1 b 70000",
          "TOPK.RESERVE k 3 2 2 0.9;TOPK.INCRBY k a 5 b 2",
          "TDIGEST.CREATE k COMPRESSION 1;TDIGEST.ADD k 1 2 3 4 5 6 7 8 9;TDIGEST.MERGE k 1 k",
          "TS.CREATE k CHUNK_SIZE 48 LABELS a b;TS.CREATE {k}c;TS.CREATERULE k {k}c AGGREGATION twa"
              + " 10;TS.MADD k 1 0.1 k 5 nan k 12 -7 k 99 1e300 k 70000 3.3 k 70001 4.4 k 9"
              + " 2;TS.MRANGE - 200 LATEST AGGREGATION last 9 EMPTY FILTER a=(b,c) GROUPBY a REDUCE"
              + " max",
          "TS.ADD k 1 1 UNCOMPRESSED CHUNK_SIZE 48 RETENTION 90;TS.INCRBY k 2 TIMESTAMP 50",
          "VADD k VALUES 2 1 2 a SETATTR '{\"n\":[1]}';VADD k VALUES 2 3 -1 b;VADD k FP32 abcdefgh"
              + " c;VSIM k ELE a WITHSCORES FILTER !(2**3in.n)||.n==null",
          "VADD k REDUCE 2 VALUES 3 1 2 3 a BIN M 4;VADD k REDUCE 2 VALUES 3 1 -9 3 b BIN M 4",
          "XADD k 1-1 a 1;XADD k 2-1 a 2;XADD k 3-1 b 3 c 4;XDEL k 2-1",
          "XADD k 1-1 a 1;XADD k 2-1 a 2;XADD k 3-1 a 3;XGROUP CREATE k g 0;XGROUP CREATE k h"
              + " $;XREADGROUP GROUP g c COUNT 1 STREAMS k >;XREADGROUP GROUP g d COUNT 1 STREAMS k"
              + " >");

  static final String FUNCTION =
      "FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function() return 1 end)\"";

  private Samples() {}

  /** Encodes inline commands, separated by semicolons, as RESP. */
  static String resp(String commands) {
    StringBuilder encoded = new StringBuilder();
    for (String command : commands.split(";")) {
      encoded.append(TestClient.encode(SplitArguments.of(command).toArray(String[]::new)));
    }
    return encoded.toString();
  }

  /** An input whose first byte selects what the target does with the rest. */
  static byte[] input(int mode, String content) {
    return ((char) mode + content).getBytes(ISO_8859_1);
  }

  static byte[] input(int mode, byte[] content) {
    return input(mode, new String(content, ISO_8859_1));
  }

  static byte[] content(byte[] input) {
    return Arrays.copyOfRange(input, 1, input.length);
  }
}
