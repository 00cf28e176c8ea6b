package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** Any document, path and value get a reply, and what is stored survives DUMP and its own text. */
final class JsonTarget implements FuzzTarget {
  /** The arguments after the key; {@code P} stands for the path and {@code V} for the value. */
  private static final List<String> COMMANDS =
      List.of(
          "SET P V",
          "SET P V FPHA FP16",
          "MERGE P V",
          "GET INDENT V P P",
          "DEL P",
          "CLEAR P",
          "TOGGLE P",
          "NUMMULTBY P V",
          "NUMPOWBY P V",
          "STRAPPEND P V",
          "ARRINSERT P 1 V V",
          "ARRINDEX P V",
          "ARRPOP P 0",
          "ARRTRIM P 1 -2",
          "RESP P");

  private FuzzNode node;
  private TestClient client;

  @Override
  public List<byte[]> seeds() {
    String small =
        "{\"a\":[1,-300,2.5e-7,true,null],\"b\":{\"a\":\"x\\u00e9\\n\",\"c\":[0.1,0.5]}}";
    String large = "[" + (small + ",").repeat(120) + "\"" + "y".repeat(3000) + "\"]";
    List<String> paths =
        List.of(
            "$..a",
            ".b.c[-1]",
            "$..*[0,2]",
            "$[1:90:2]['a',\"b\"]",
            "$..[?(@.a=~'(?i)^[x-z\\d]+.{1,2}|\\pL$'&&(@.c[*]>=0.5||$[0]!=null))]");
    List<byte[]> seeds = new ArrayList<>();
    for (int i = 0; i < 2 * COMMANDS.size(); i++) {
      String value = List.of("3", "\"z\"", "{\"a\":null,\"d\":[0.3]}").get(i % 3);
      String document = i < COMMANDS.size() ? small : large;
      seeds.add(Samples.input(i, paths.get(i % paths.size()) + "\0" + value + "\0" + document));
    }
    return seeds;
  }

  /** The first byte selects the command. Path, value and document follow, separated by NUL. */
  @Override
  public void run(byte[] input) {
    String[] parts =
        input.length == 0
            ? new String[0]
            : new String(Samples.content(input), ISO_8859_1).split("\0", 3);
    if (parts.length < 3) {
      return;
    }
    if (node == null) {
      node = FuzzNode.start("", new MemoryDisk());
      client = node.connect();
    }
    client.call("DEL", "k", "copy");
    client.call("JSON.SET", "k", "$", parts[2]);
    List<String> command = new ArrayList<>();
    for (String argument : COMMANDS.get((input[0] & 0xff) % COMMANDS.size()).split(" ")) {
      command.add(argument.equals("P") ? parts[0] : argument.equals("V") ? parts[1] : argument);
    }
    command.set(0, "JSON." + command.getFirst());
    command.add(1, "k");
    Reply reply = client.call(command.toArray(String[]::new));
    node.assertNoUnexpectedFailure();
    assertThat(reply).isNotNull();
    if (client.call("JSON.GET", "k") instanceof Reply.Bulk text) {
      client.call("RESTORE", "copy", "0", client.call("DUMP", "k").asText());
      assertThat(client.call("JSON.GET", "copy").asText()).isEqualTo(text.asText());
      assertThat(client.raw("JSON.SET", "copy", "$", text.asText())).isEqualTo("+OK\r\n");
      assertThat(client.call("JSON.GET", "copy").asText()).isEqualTo(text.asText());
    }
    node.node().keyspace().reclaimStep(Long.MAX_VALUE);
    node.node().keyspace().verify();
  }
}
