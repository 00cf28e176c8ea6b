package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the members of a deployment by following the addresses that each one reports. */
public final class Discovery implements AutoCloseable {
  public static final String HELLO_CHANNEL = "__sentinel__:hello";

  /** Sentinels publish a hello message every two seconds. */
  private static final long HELLO_WAIT_MS = 2500;

  private static final long SAMPLE_MS = 1000;
  private static final Pattern HELLO =
      Pattern.compile("([^,]+),(\\d{1,5}),\\w{40},\\d+,(.*),[^,]+,\\d+,\\d+");

  private final Access access;
  private final Set<Member> opened = new HashSet<>();

  /** A process may have several addresses. */
  private final Map<Address, Member> byAddress = new LinkedHashMap<>();

  private final Map<String, Member> byRunId = new LinkedHashMap<>();
  private final Set<Address> sentinelAddresses = new LinkedHashSet<>();

  /** The first Sentinel's groups, or those of the first data node. Others are left alone. */
  private final Set<String> groupNames = new LinkedHashSet<>();

  public Discovery(Access access) {
    this.access = access;
  }

  /** Explores from the best node of a list such as {@code -h a,b,c}, and returns that node. */
  public Address exploreAny(Address given) throws IOException {
    HostChoice choice = HostChoice.of(given, access);
    choice.failures().forEach((address, why) -> at(address).failure = why);
    if (choice.failures().isEmpty()) {
      explore(choice.address());
    }
    return choice.address();
  }

  public void explore(Address seed) throws IOException {
    Survey.from(
        seed,
        address -> new Member(address).read(access, sentinelAddresses.contains(address)),
        survey -> follow(seed, survey.answers().values()));
    if (!dataNodes().isEmpty()) {
      Pause.forMs(SAMPLE_MS);
      Survey.of(dataNodes(), Member::resample);
    }
  }

  private List<Address> follow(Address seed, Collection<Member> read) {
    read.stream().filter(opened::add).forEach(this::register);
    Insider insider = access.insider();
    at(seed).watches.stream()
        .map(Watch::name)
        .filter(name -> insider == null || name.equals(insider.view.group()))
        .forEach(groupNames::add);
    // One wait covers all data nodes that are connected to each other.
    if (insider == null && unvisited().isEmpty() && groupNames.isEmpty()) {
      findSentinels();
    }
    return unvisited();
  }

  /** A group's node goes by its own address, not that of a proxy or tunnel that leads to it. */
  private void register(Member member) {
    Member known = member.isKnown() ? byRunId.putIfAbsent(member.runId(), member) : null;
    byAddress.put(member.address, known == null ? member : known);
    if (known != null && member.address.equals(member.groupAddress())) {
      byRunId.put(member.runId(), member);
      byAddress.replaceAll((address, each) -> each == known ? member : each);
    }
  }

  private void findSentinels() {
    List<Member> nodes =
        dataNodes().stream().filter(each -> !each.isClustered() && !each.isSelfManaged()).toList();
    Survey.of(nodes, this::listen)
        .failures()
        .forEach(
            (node, why) -> node.gaps.add(new Gap("SUBSCRIBE", String.valueOf(why.getMessage()))));
    dataNodes().forEach(node -> node.hellos.values().forEach(groupNames::addAll));
  }

  private Member listen(Member node) throws IOException {
    try (RedisConnection connection = access.open(node.address, false)) {
      if (node.noteError("SUBSCRIBE", connection.call("SUBSCRIBE", HELLO_CHANNEL))
          instanceof Reply.Failure) {
        return node;
      }
      Pause.forMs(HELLO_WAIT_MS);
      // The reply to PING follows the messages that have arrived meanwhile.
      for (Reply reply = connection.call("PING");
          reply.elements().size() == 3;
          reply = connection.read()) {
        Matcher hello = HELLO.matcher(String.valueOf(reply.elements().get(2).utf8()));
        if (hello.matches()) {
          node.hellos
              .computeIfAbsent(
                  Address.of(hello.group(1), Long.parseLong(hello.group(2))),
                  any -> new LinkedHashSet<>())
              .add(hello.group(3));
        }
      }
      return node;
    }
  }

  private List<Address> unvisited() {
    Set<Address> found = new LinkedHashSet<>();
    for (Member member : members()) {
      sentinelAddresses.addAll(member.hellos.keySet());
      member.clusterView.forEach(entry -> found.add(entry.address()));
      // Once a group has formed, its list may name nodes that have left.
      member.peers.forEach(peer -> found.add(Address.of(peer)));
      if (member.peers.isEmpty()) {
        found.addAll(member.listed());
      }
      found.addAll(member.neighbours(hasOtherReplicas(member)));
    }
    for (Watch watch : watches()) {
      watch.dataNodes().forEach(each -> found.add(Address.of(each)));
      watch.peers().forEach(each -> sentinelAddresses.add(Address.of(each)));
    }
    found.addAll(sentinelAddresses);
    found.removeAll(byAddress.keySet());
    return List.copyOf(found);
  }

  /** Whether it has replicas that only INFO names. A console may not dial those of a group. */
  private boolean hasOtherReplicas(Member node) {
    return !node.isClustered()
        && (node.peers.isEmpty()
            || (access.insider() == null && node.replicas().size() > node.peers.size()));
  }

  /** Also true for one that does not answer, if others name it as a Sentinel. */
  boolean isSentinel(Member member) {
    return member.isSentinel()
        || sentinelAddresses.stream().map(byAddress::get).anyMatch(member::equals);
  }

  /** Also true for one that does not answer, if others name it as their witness. */
  public boolean isWitness(Member member) {
    return member.isKnown()
        ? member.isWitness()
        : dataNodes().stream().map(Member::witness).map(byAddress::get).anyMatch(member::equals);
  }

  /**
   * An address that appeared only after the exploration gives a member of which nothing is known.
   */
  public Member at(Address address) {
    return byAddress.computeIfAbsent(address, Member::new);
  }

  public Member at(InfoFields instance) {
    return at(Address.of(instance));
  }

  /** The top of its chain of replication. */
  public Member primaryOf(Member node) {
    Member primary = node;
    for (Set<Member> visited = new HashSet<>(); primary.isReplica() && visited.add(primary); ) {
      primary = at(primary.source());
    }
    return primary;
  }

  public List<Member> members() {
    return byAddress.values().stream().distinct().toList();
  }

  public List<Member> dataNodes() {
    return members().stream().filter(Member::isDataNode).toList();
  }

  public List<Watch> watches() {
    return members().stream()
        .flatMap(each -> each.watches.stream())
        .filter(each -> groupNames.contains(each.name()))
        .toList();
  }

  @Override
  public void close() throws IOException {
    for (Member member : opened) {
      member.close();
    }
  }
}
