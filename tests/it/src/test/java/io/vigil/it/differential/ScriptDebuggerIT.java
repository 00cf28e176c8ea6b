package io.vigil.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis's own client debugs a script on our server and sees what it sees on a stock one. */
@Tag("peer")
@Tag("extended")
class ScriptDebuggerIT {
  private static final Pattern HELP =
      Pattern.compile("(?s)\\[h]elp .*?redis\\.breakpoint\\(\\) [^\n]*\n[^\n]*");

  private static final String SCRIPT =
      """
      local function add(a, b)
        redis.debug('adding', a, b)
        return a + b
      end
      local sum = 0
      for i = 1, 3 do
        sum = add(sum, i)
      end
      local parts = {
        sum = sum,
        list = {1, 'two', {}},
      }
      redis.call('set', KEYS[1], sum)
      redis.pcall('lpush', KEYS[1], 1)
      redis.breakpoint()
      local text = redis.call('get', KEYS[1])
      return {text, ARGV[1], parts.sum}
      """;

  private static final String SAID =
      """
      help
      list
      whole
      next
      break 3 7
      break
      continue
      trace
      print
      print sum
      print nosuch
      break -3
      break 0
      step
      step
      step
      continue
      print parts
      eval parts
      eval #KEYS
      eval error('no', 0)
      eval (
      redis get key
      redis lrange key 0 -1
      redis nosuch
      redis rpush list a b c
      redis lrange list 0 -1
      maxlen
      maxlen 10
      redis set long 0123456789012345678901234567890123456789012345678901234567890123456789
      redis get long
      maxlen 0
      nosuch
      step
      continue
      restart
      step
      abort
      quit
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"--ldb", "--ldb-sync-mode"})
  void theStockClientSeesTheSame(String mode) throws Exception {
    Files.writeString(folder.resolve("script.lua"), SCRIPT);
    Files.writeString(folder.resolve("said"), SAID);
    try (DataNode ours = DataNode.ours(folder, "--vigil-redis-version", "7");
        DataNode stock = DataNode.stock(folder)) {
      String seen = debug(stock, mode);
      assertThat(seen).contains("script aborted for user request");
      assertThat(debug(ours, mode)).isEqualTo(seen);
      assertThat(ours.call("GET", "key")).isEqualTo(stock.call("GET", "key"));
      assertThat(ours.call("DBSIZE")).isEqualTo(stock.call("DBSIZE"));
    }
  }

  private String debug(DataNode node, String mode) throws Exception {
    Map<String, String> variables = Map.of("port", Integer.toString(node.port()), "mode", mode);
    Script.Result result =
        Script.run(
            folder,
            variables,
            "/usr/bin/redis-cli -p $port $mode --eval script.lua key , value < said");
    assertThat(result.code()).isZero();
    return withoutDescriptions(result.output()).replaceAll("function@0x[0-9a-f]+", "function");
  }

  /** Keeps the first column of the help; the rest of it is in Vigil's own words. */
  private static String withoutDescriptions(String output) {
    Matcher help = HELP.matcher(output);
    assertThat(help.find()).as(output).isTrue();
    String plain = help.group().replaceAll("\\e\\[[0-9;]*m", "");
    String syntax = plain.replaceAll("(?m)^(.{20} )\\S.*$|^.*:$", "$1");
    assertThat(syntax).contains("[b]reak -<line>", "redis.debug()");
    return output.substring(0, help.start()) + syntax + output.substring(help.end());
  }
}
