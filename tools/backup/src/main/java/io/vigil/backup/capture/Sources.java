package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Source;
import io.vigil.core.base.Generations;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Works out the {@link Source} of a running deployment. */
public final class Sources {
  private final Connector connector;
  private final String machine;

  public Sources(Connector connector) throws IOException {
    this.connector = connector;
    machine = hostName();
  }

  /** The JDK would look the name up, which fails on a machine that DNS does not know. */
  private static String hostName() throws IOException {
    Path file = Path.of("/proc/sys/kernel/hostname");
    if (Files.isReadable(file)) {
      return Files.readString(file).strip();
    }
    Process uname = new ProcessBuilder("uname", "-n").start();
    try (BufferedReader output = uname.inputReader()) {
      String name = output.readLine();
      if (name == null) {
        throw new IOException("Cannot find this machine's name: uname -n printed nothing");
      }
      return name;
    }
  }

  /** Null if no primary answers. */
  public Source of(List<Primary> primaries) {
    String name = "";
    Set<String> otherNames = new TreeSet<>();
    Set<String> addresses = new TreeSet<>(List.of(text(connector.seed())));
    Set<String> named = new TreeSet<>();
    Set<String> ids = new TreeSet<>();
    Map<String, String> processes = new TreeMap<>();
    for (Primary primary : primaries) {
      Sample sample = primary.sample();
      addresses.add(text(primary.address()));
      if (sample != null) {
        if (sample.info().is("vigil_shard_is_first", "0")) {
          otherNames.add("\n" + sample.info().text("vigil_group_name"));
        } else {
          name = sample.info().text("vigil_group_name");
          primary.members().forEach(each -> named.add(text(each.address())));
        }
        primary.members().forEach(each -> addresses.add(text(each.address())));
        ids.addAll(List.of(sample.history(), sample.previousHistory()));
        if (sample.info().has("vigil_group_id")) {
          ids.add(sample.info().text("vigil_group_id"));
        }
        if (Generations.of(sample.lossEpoch()) > 0) {
          ids.add(Source.forcedId(sample.groupId(), sample.lossEpoch()));
        }
        processes.put(sample.history(), sample.runId());
      }
    }
    ids.removeIf(id -> id.chars().allMatch(each -> each == '0'));
    name += String.join("", otherNames);
    // Only the first few are shown beside the name.
    List<String> ordered = Stream.concat(named.stream(), addresses.stream()).distinct().toList();
    return processes.isEmpty() ? null : new Source(name, ordered, List.copyOf(ids), processes);
  }

  private String text(Address address) {
    if (address instanceof Address.Tcp tcp) {
      if (tcp.host().equals("localhost") || tcp.host().equals("::1")) {
        return Source.local("127.0.0.1:" + tcp.port(), machine);
      }
      if (!tcp.host().startsWith("127.")) {
        return tcp.toString();
      }
    }
    return Source.local(address.toString(), machine);
  }
}
