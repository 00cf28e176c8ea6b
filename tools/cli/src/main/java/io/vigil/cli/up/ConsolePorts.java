package io.vigil.cli.up;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the members' HTTP ports. A port that is taken never keeps a member from starting. */
final class ConsolePorts {
  /** Not a multiple of 1,000, where users put a second group. */
  private static final int DISTANCE = 3100;

  private final Map<Member, Integer> ports = new LinkedHashMap<>();

  /** The options that turn on the console; none for another program, which may be stock Redis. */
  List<String> options(Member member, List<String> command) throws IOException {
    if (!command.equals(Installation.command(member.isNode() ? "server" : "sentinel"))) {
      return List.of();
    }
    int port = ports.containsKey(member) ? ports.remove(member) : preferred(member);
    while (port != 0 && port < 65_535 && (ports.containsValue(port) || GroupLayout.isTaken(port))) {
      port++;
    }
    ports.put(member, port);
    return List.of("--vigil-http-port", Integer.toString(port));
  }

  private static int preferred(Member member) throws IOException {
    int offset = member.isNode() ? 0 : UpOptions.MAX_MEMBERS - UpOptions.SENTINEL_PORT_DISTANCE;
    return MemberConfiguration.read(member).httpPortOr(member.port() + DISTANCE + offset);
  }

  /**
   * Prefers a Sentinel, which sees the whole group. Where the nodes do, the last one outlives a
   * killed first one.
   */
  Optional<String> url(GroupLayout layout, boolean selfManaged) {
    List<Member> nodes =
        layout.isCluster() || selfManaged ? layout.nodes().reversed() : layout.nodes();
    return Stream.concat(layout.sentinels().stream(), nodes.stream())
        .map(member -> ports.getOrDefault(member, 0))
        .filter(port -> port != 0)
        .findFirst()
        .map(port -> "http://" + Member.HOST + ":" + port + "/");
  }
}
