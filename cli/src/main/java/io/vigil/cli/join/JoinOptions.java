package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arguments of {@code vigil join}.
 *
 * @param self the stable address under which peers and clients reach this node
 * @param replicas per shard of a cluster
 * @param config the read-only configuration file, or null
 */
record JoinOptions(
    Mode mode,
    Tcp self,
    List<Tcp> servers,
    List<Tcp> sentinels,
    String name,
    int replicas,
    String config) {
  enum Mode {
    SERVER,
    SENTINEL,
    CLUSTER,
    GROUP
  }

  static final String USAGE =
      """
      Usage: vigil join server|sentinel|cluster|group --self HOST:PORT --servers LIST [OPTIONS]
        Starts one node, which learns its role from its peers. Data and state go to the current directory.
        --self HOST:PORT   this node, as it appears in one of the lists
        --servers LIST     all data nodes: HOST:PORT,HOST:PORT,... in the same order everywhere
        --sentinels LIST   all Sentinels (not for a cluster or a group)
        --name NAME        the group's master name (default mymaster)
        --replicas N       replicas per shard (default 1); consecutive servers form a shard,
                           unless that would put two of them in one availability-zone
        --config FILE      further configuration; it is only read
        The environment variable VIGIL_PASSWORD sets the password of all nodes, and
        VIGIL_HTTP_PASSWORD that of the HTTP port.
      """;

  private static final Set<String> NAMES =
      Set.of("--self", "--servers", "--sentinels", "--name", "--replicas", "--config");
  private static final Pattern ADDRESS = Pattern.compile("\\[?([\\w.:-]+)]?:([1-9]\\d{0,4})");

  JoinOptions {
    boolean sentinel = mode == Mode.SENTINEL;
    require(
        (sentinel ? sentinels : servers).contains(self),
        "--self " + self + " must be one of " + (sentinel ? "--sentinels" : "--servers"));
    require(
        mode != Mode.CLUSTER || servers.size() % (replicas + 1) == 0,
        "the number of --servers must be a multiple of --replicas plus one");
    require(name.matches("[\\w.-]+"), "--name may contain letters, digits, '.', '-' and '_'");
  }

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  static JoinOptions parse(String... arguments) {
    require(
        arguments.length > 0 && arguments[0].matches("server|sentinel|cluster|group"),
        "the first argument must be server, sentinel, cluster or group");
    Mode mode = Mode.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    Map<String, String> values = new HashMap<>();
    for (int i = 1; i < arguments.length; i++) {
      String[] option = arguments[i].split("=", 2);
      require(NAMES.contains(option[0]), "unknown option '" + option[0] + "'");
      require(option.length == 2 || i + 1 < arguments.length, option[0] + " needs a value");
      values.put(option[0], option.length == 2 ? option[1] : arguments[++i]);
    }
    boolean hasSentinels = mode == Mode.SERVER || mode == Mode.SENTINEL;
    String foreign = " does not apply to a " + arguments[0];
    require(hasSentinels || !values.containsKey("--sentinels"), "--sentinels" + foreign);
    require(mode == Mode.CLUSTER || !values.containsKey("--replicas"), "--replicas" + foreign);
    require(values.containsKey("--self"), "--self is required");
    String replicas = values.getOrDefault("--replicas", "1");
    require(replicas.matches("\\d{1,2}"), "--replicas must be a number from 0 to 99");
    return new JoinOptions(
        mode,
        address(values.get("--self")),
        addresses(values, "--servers"),
        hasSentinels ? addresses(values, "--sentinels") : List.of(),
        values.getOrDefault("--name", "mymaster"),
        Integer.parseInt(replicas),
        values.get("--config"));
  }

  private static List<Tcp> addresses(Map<String, String> values, String option) {
    require(values.containsKey(option), option + " is required");
    List<Tcp> all =
        Arrays.stream(values.get(option).split(",", -1)).map(JoinOptions::address).toList();
    require(Set.copyOf(all).size() == all.size(), option + " lists an address twice");
    return all;
  }

  private static Tcp address(String text) {
    Matcher parts = ADDRESS.matcher(text);
    require(
        parts.matches() && Integer.parseInt(parts.group(2)) <= 65_535,
        "'" + text + "' is not HOST:PORT");
    return new Tcp(parts.group(1), Integer.parseInt(parts.group(2)));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  List<Tcp> others(List<Tcp> nodes) {
    return nodes.stream().filter(node -> !node.equals(self)).toList();
  }

  int quorum() {
    return sentinels.size() / 2 + 1;
  }
}
