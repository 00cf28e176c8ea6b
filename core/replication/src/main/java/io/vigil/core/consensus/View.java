package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.Generations;
import io.vigil.core.base.Sequences;
import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicated configuration of a group. Each change is an entry of the replication stream, takes
 * effect when it is appended, and is stored with the data.
 *
 * @param group drawn when the group forms; empty in {@link #NONE}
 * @param epoch that of the primary which wrote this entry and all after it
 * @param version 0 until the first entry has committed, then one more for each change
 * @param voters empty once the group has returned to asynchronous replication
 * @param slots in a cluster, which slots the shard owns; opaque here
 * @param removed the ids that the operator has taken out of a self-managed group, oldest first.
 *     They stop being voters one at a time, and are not added again.
 * @param loss the last election that may have lost acknowledged writes; see {@link Recovery}
 * @param leaseMs the length of the {@link ReadLease}
 * @param sites which nodes are in which site, if there is a standby site
 * @param replacement see {@link Status#REPLACEMENT}
 */
public record View(
    String group,
    long epoch,
    long version,
    List<Voter> voters,
    String slots,
    List<String> removed,
    Loss loss,
    long leaseMs,
    Sites sites,
    boolean replacement) {
  public static final View NONE = new View("", 0, 0, List.of(), "");

  private static final int FIELDS = 5;
  private static final int MAX_REMOVED = 32;

  public View(String group, long epoch, long version, List<Voter> voters, String slots) {
    this(
        group,
        epoch,
        version,
        voters,
        slots,
        List.of(),
        Loss.NONE,
        ReadLease.MIN_MS,
        Sites.NONE,
        false);
  }

  /** The epoch that began without acknowledged writes, and when, in seconds since 1970. */
  public record Loss(long epoch, long seconds) {
    public static final Loss NONE = new Loss(0, 0);

    private static Loss parse(String text) {
      String[] parts = text.split("/", -1);
      Loss loss =
          parts.length < 2 ? NONE : new Loss(Position.number(parts[0]), Position.number(parts[1]));
      return loss.epoch > 0 && loss.seconds >= 0 ? loss : NONE;
    }
  }

  /**
   * A voting node.
   *
   * @param id changes whenever the node may have lost state
   * @param name its address, or in a cluster its node id; only a hint
   * @param isWitness see {@link Status#WITNESS}
   */
  public record Voter(String id, String name, boolean isWitness) {
    private static final String WITNESS = "w";
    private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9.:%_-]");

    public Voter(String id, String name) {
      this(id, name, false);
    }

    static Voter of(String id, String name) {
      return new Voter(id, "").named(name);
    }

    static Voter of(Status node, String name) {
      return new Voter(node.id(), "", node.has(Status.WITNESS)).named(name);
    }

    /** Announced host names are arbitrary text, which must not break the encoding. */
    Voter named(String other) {
      return new Voter(id, UNSAFE.matcher(other).replaceAll("_"), isWitness);
    }

    String encode() {
      return id + "=" + name + (isWitness ? "=" + WITNESS : "");
    }
  }

  /** Returns null for malformed text. Fields that a later version appends are ignored. */
  public static View parse(String text) {
    if (text.isEmpty()) {
      return NONE;
    }
    String[] fields = text.split(";", -1);
    if (fields.length < FIELDS || !Position.isId(fields[0])) {
      return null;
    }
    List<Voter> voters = new ArrayList<>();
    for (String voter : fields[3].isEmpty() ? new String[0] : fields[3].split(",", -1)) {
      String[] parts = voter.split("=", -1);
      if (parts.length < 2 || !Position.isId(parts[0])) {
        return null;
      }
      voters.add(new Voter(parts[0], parts[1], parts.length > 2 && parts[2].equals(Voter.WITNESS)));
    }
    long epoch = Position.number(fields[1]);
    long version = Position.number(fields[2]);
    List<String> removed =
        fields.length == FIELDS
            ? List.of()
            : Stream.of(fields[FIELDS].split(",", -1)).filter(Position::isId).toList();
    Loss loss = fields.length > FIELDS + 1 ? Loss.parse(fields[FIELDS + 1]) : Loss.NONE;
    Sites sites = Sites.parse(fields.length > FIELDS + 3 ? fields[FIELDS + 3] : "");
    long leaseMs =
        Math.max(
            ReadLease.MIN_MS, fields.length > FIELDS + 2 ? Position.number(fields[FIELDS + 2]) : 0);
    return epoch < 0 || version < 0 || sites == null
        ? null
        : new View(
            fields[0],
            epoch,
            version,
            List.copyOf(voters),
            fields[4],
            removed,
            loss,
            leaseMs,
            sites,
            fields.length > FIELDS + 4 && fields[FIELDS + 4].equals("1"));
  }

  public String encode() {
    String list = voters.stream().map(Voter::encode).collect(Collectors.joining(","));
    List<String> rest = new ArrayList<>(List.of(slots, String.join(",", removed)));
    rest.add(loss.epoch > 0 ? loss.epoch + "/" + loss.seconds : "");
    rest.add(leaseMs > ReadLease.MIN_MS ? Long.toString(leaseMs) : "");
    rest.add(sites.exist() ? sites.encode() : "");
    rest.add(replacement ? "1" : "");
    while (rest.size() > 1 && Sequences.last(rest).isEmpty()) {
      Sequences.removeLast(rest);
    }
    String end = String.join(";", rest);
    return group.isEmpty() ? "" : group + ";" + epoch + ";" + version + ";" + list + ";" + end;
  }

  /** True while the group runs in strong mode. */
  public boolean isActive() {
    return !voters.isEmpty();
  }

  /** True once clients may have been served. Until then another group may replace this one. */
  boolean isFormed() {
    return isActive() && version > 0;
  }

  int majority() {
    return voters.size() / 2 + 1;
  }

  int count(Predicate<String> byId) {
    int count = 0;
    for (Voter voter : voters) {
      count += byId.test(voter.id()) ? 1 : 0;
    }
    return count;
  }

  public List<String> ids(Predicate<String> which) {
    return voters.stream().map(Voter::id).filter(which).toList();
  }

  public boolean hasMajority(Predicate<String> byId) {
    return count(byId) >= majority();
  }

  boolean hasMajorityAt(List<Address> addresses) {
    return hasMajority(id -> addressOf(id) != null && addresses.contains(addressOf(id)));
  }

  /** Names the voters that are not {@code present}, for an error message. */
  public String describeMissing(Predicate<String> present) {
    if (!isActive()) {
      return Formation.LOST;
    }
    List<String> missing =
        voters.stream()
            .filter(each -> !present.test(each.id()))
            .map(each -> each.name().isEmpty() ? each.id() : each.name())
            .toList();
    return count(present)
        + " of "
        + voters.size()
        + " voters are available and "
        + majority()
        + " are needed; unreachable or restarted without their state: "
        + String.join(" ", missing);
  }

  public boolean contains(String id) {
    return count(id::equals) > 0;
  }

  /** Null if no voter is one. */
  public Voter witness() {
    for (Voter voter : voters) {
      if (voter.isWitness) {
        return voter;
      }
    }
    return null;
  }

  public boolean isWitness(String id) {
    return witness() != null && witness().id.equals(id);
  }

  /** True if the voters at other addresses than {@code name} are data nodes, and at least two. */
  boolean hasRoomForWitness(String name) {
    List<Voter> others = voters.stream().filter(each -> !each.name.equals(name)).toList();
    return others.size() > 1 && others.stream().noneMatch(Voter::isWitness);
  }

  /** True for a voter or a standby. */
  public boolean hasMember(String id) {
    return contains(id) || !sites.siteOf(id).isEmpty();
  }

  public boolean isStandby(String id) {
    return !sites.siteOf(id).isEmpty() && !contains(id);
  }

  /** The voters, followed by the standbys. */
  public List<Voter> members() {
    if (!sites.exist()) {
      return voters;
    }
    List<Voter> all = new ArrayList<>(voters);
    for (Sites.Member each : sites.members()) {
      if (!contains(each.node().id())) {
        all.add(each.node());
      }
    }
    return all;
  }

  /** True while the votes move from one site to the other. */
  public boolean isSwitching() {
    return sites.exist()
        && (!sites.active().equals(sites.wanted()) || voters.stream().anyMatch(sites::isUnwanted));
  }

  /** Null unless that id is a member's whose name is an address. */
  public Address addressOf(String id) {
    for (Voter voter : members()) {
      if (voter.id().equals(id)) {
        return Address.parse(voter.name());
      }
    }
    return null;
  }

  /** The id of a fork ends with the first half of its origin's, so copies recognize it. */
  String forkId(String random) {
    int half = random.length() / 2;
    return group.isEmpty() ? random : random.substring(0, half) + group.substring(0, half);
  }

  View asReplacement() {
    return new View(group, epoch, version, voters, slots, removed, loss, leaseMs, sites, true);
  }

  /** As {@link Status#replaces}, whatever the nodes' origins. */
  public boolean replacesGroupOf(Status other) {
    return isFormed() && other.yieldsTo(group, epoch, replacement);
  }

  /** True if CONSISTENCY FORK has made that group from this one. */
  public boolean isOriginOf(String other) {
    return isActive()
        && other.length() == group.length()
        && !other.equals(group)
        && other.equals(forkId(other));
  }

  boolean isForkOf(String other) {
    return group.endsWith(other.substring(0, other.length() / 2));
  }

  public boolean isRemoved(String id) {
    return removed.contains(id);
  }

  /** How many ids are voters in only one of the two views. */
  long votersChangedFrom(View other) {
    return Stream.concat(voters.stream(), other.voters.stream())
        .map(Voter::id)
        .distinct()
        .filter(id -> contains(id) != other.contains(id))
        .count();
  }

  View inEpoch(long next) {
    return new View(
        group, next, version, voters, slots, removed, loss, leaseMs, sites, replacement);
  }

  View withLoss(Loss next) {
    return new View(
        group, epoch, version, voters, slots, removed, next, leaseMs, sites, replacement);
  }

  View withLease(long nextMs) {
    return new View(
        group, epoch, version + 1, voters, slots, removed, loss, nextMs, sites, replacement);
  }

  /** Orders the views of one group as its log does. */
  boolean isLaterThan(View other) {
    return epoch == other.epoch ? version > other.version : epoch > other.epoch;
  }

  /** True if a forced promotion has replaced the voters since {@code earlier}. */
  public boolean overrules(View earlier) {
    return Generations.separate(earlier.epoch, epoch);
  }

  /** True if a node that has promised that epoch no longer lets these voters elect a primary. */
  boolean isOverruledBy(long promised) {
    return isActive() && Generations.separate(epoch, promised);
  }

  View withVoters(List<Voter> next) {
    return new View(
        group,
        epoch,
        version + 1,
        List.copyOf(next),
        slots,
        removed,
        loss,
        leaseMs,
        sites,
        replacement);
  }

  public View withNames(UnaryOperator<String> byId) {
    Map<String, Voter> renamed = new LinkedHashMap<>();
    members().forEach(each -> renamed.put(each.id, each.named(byId.apply(each.id))));
    List<Voter> named = voters.stream().map(each -> renamed.get(each.id)).toList();
    List<Sites.Member> placed =
        sites.members().stream()
            .map(each -> new Sites.Member(renamed.get(each.node().id()), each.site()))
            .toList();
    return new View(
        group,
        epoch,
        version,
        named,
        slots,
        removed,
        loss,
        leaseMs,
        sites.withMembers(placed),
        replacement);
  }

  View withSites(Sites next) {
    return new View(
        group, epoch, version + 1, voters, slots, removed, loss, leaseMs, next, replacement);
  }

  View without(Voter voter) {
    return withVoters(voters.stream().filter(each -> !each.equals(voter)).toList());
  }

  View withSlots(String next) {
    return new View(
        group,
        epoch,
        version == 0 ? 0 : version + 1,
        voters,
        next,
        removed,
        loss,
        leaseMs,
        sites,
        replacement);
  }

  /** Marks these ids as removed; the voters stay as they are. */
  View removing(List<String> ids) {
    List<String> all = Stream.concat(removed.stream(), ids.stream()).distinct().toList();
    List<String> kept = all.subList(Math.max(0, all.size() - MAX_REMOVED), all.size());
    return new View(
        group,
        epoch,
        version + 1,
        voters,
        slots,
        List.copyOf(kept),
        loss,
        leaseMs,
        sites,
        replacement);
  }
}
