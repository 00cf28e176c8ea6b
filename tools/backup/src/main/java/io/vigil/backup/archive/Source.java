package io.vigil.backup.archive;

import io.vigil.backup.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The deployment that data come from. It is stored unencrypted, so it must hold no secret.
 *
 * @param name of a self-managed group; otherwise empty. The names of further shards follow, each on
 *     its own line, because releases up to 0.5.0 recorded the name of any one shard
 * @param addresses how its nodes were reached
 * @param ids replication ids and group ids, which only nodes with related data share
 * @param processes by replication id, the run id of its primary
 */
public record Source(
    String name, List<String> addresses, List<String> ids, Map<String, String> processes) {
  private static final String CLAIM = "first-source";
  private static final int SHOWN_ADDRESSES = 3;
  private static final Pattern FORCED_ID = Pattern.compile("(.+)@([0-9]{1,18})");

  /** For archives of 0.3.0, which record only the nodes of each span. */
  static Source of(List<Span> spans) {
    return new Source(
        "",
        spans.stream().flatMap(each -> each.nodes().stream()).distinct().toList(),
        spans.stream().map(Span::history).distinct().toList(),
        Map.of());
  }

  /** True if the data of one descend from those of the other. */
  public boolean sharesDataWith(Source other) {
    return !Collections.disjoint(ids, other.ids)
        || !Collections.disjoint(processes.values(), other.processes.values());
  }

  /** Also true after it has lost its data, if it has kept its name and an address. */
  public boolean isSameDeployment(Source other) {
    boolean renamed =
        !name.isEmpty() && !other.name.isEmpty() && Collections.disjoint(names(), other.names());
    return sharesDataWith(other) || (!renamed && (hasAddressOf(other) || other.hasAddressOf(this)));
  }

  private List<String> names() {
    return name.strip().lines().toList();
  }

  /** One of the {@link #ids}: that group has been promoted by force, and has reached that epoch. */
  public static String forcedId(String group, long epoch) {
    return group + "@" + epoch;
  }

  /** By group id; see {@link #forcedId}. */
  Map<String, Long> forcedEpochs() {
    Map<String, Long> epochs = new TreeMap<>();
    for (String id : ids) {
      Matcher forced = FORCED_ID.matcher(id);
      if (forced.matches()) {
        epochs.put(forced.group(1), Long.parseLong(forced.group(2)));
      }
    }
    return epochs;
  }

  /** Qualifies a loopback address or socket path, which every machine may have. */
  public static String local(String address, String machine) {
    return address + " on " + machine;
  }

  /** 0.3.0 did not record the machine. */
  private boolean hasAddressOf(Source other) {
    return addresses.stream()
        .anyMatch(
            own ->
                other.addresses.contains(own)
                    || other.addresses.contains(own.replaceFirst(" on \\S+$", "")));
  }

  /**
   * Claims a destination that has no segments yet, and returns the first that did. This decides
   * between deployments that start at the same time.
   */
  public Source claim(Store store) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(new DataOutputStream(bytes));
    if (store.putIfAbsent(CLAIM, Container.object(CLAIM, bytes.toByteArray(), List.of()))) {
      return this;
    }
    try (Container first = Container.open(CLAIM, store.get(CLAIM))) {
      return read(first.header());
    }
  }

  void write(DataOutput out) throws IOException {
    out.writeUTF(name);
    Lists.write(out, addresses, (each, to) -> to.writeUTF(each));
    Lists.write(out, ids, (each, to) -> to.writeUTF(each));
    Lists.write(
        out,
        List.copyOf(processes.entrySet()),
        (each, to) -> {
          to.writeUTF(each.getKey());
          to.writeUTF(each.getValue());
        });
  }

  static Source read(DataInput in) throws IOException {
    Source source =
        new Source(
            in.readUTF(),
            Lists.read(in, DataInput::readUTF),
            Lists.read(in, DataInput::readUTF),
            new TreeMap<>());
    Lists.read(in, from -> Map.entry(from.readUTF(), from.readUTF()))
        .forEach(each -> source.processes.put(each.getKey(), each.getValue()));
    return source;
  }

  @Override
  public String toString() {
    int shown = Math.min(addresses.size(), SHOWN_ADDRESSES);
    String first = name.lines().findFirst().orElse("");
    return (first.isEmpty() ? "" : "the group " + first + " at ")
        + String.join(", ", addresses.subList(0, shown))
        + (shown < addresses.size() ? " and " + (addresses.size() - shown) + " more" : "");
  }
}
