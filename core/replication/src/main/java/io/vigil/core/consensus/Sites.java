package io.vigil.core.consensus;

import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The two sites of a group, as part of its {@link View} (ADR 34). A member that is not among the
 * view's voters is a standby.
 *
 * @param active the site that had the votes when the last switch ended
 * @param wanted the site that should have them
 * @param switches how often {@code wanted} has been set, so that a request applies only once
 * @param members the nodes of both sites
 */
public record Sites(String active, String wanted, long switches, List<Member> members) {
  public static final Sites NONE = new Sites("", "", 0, List.of());

  /** A node and its {@code vigil-group-site}. */
  public record Member(View.Voter node, String site) {}

  /** Null for malformed text. Fields that a later version appends are ignored. */
  static Sites parse(String text) {
    String[] fields = text.split("/", -1);
    if (fields.length < 4 || Position.number(fields[2]) < 0) {
      return text.isEmpty() ? NONE : null;
    }
    List<Member> members = new ArrayList<>();
    for (String member : fields[3].split(",", -1)) {
      String[] parts = member.split("=", -1);
      if (parts.length < 3 || !Position.isId(parts[0])) {
        return null;
      }
      members.add(new Member(new View.Voter(parts[0], parts[1]), parts[2]));
    }
    return new Sites(fields[0], fields[1], Position.number(fields[2]), List.copyOf(members));
  }

  String encode() {
    return members.stream()
        .map(each -> each.node.encode() + "=" + each.site)
        .collect(Collectors.joining(",", active + "/" + wanted + "/" + switches + "/", ""));
  }

  /** False for a group without a standby site. */
  public boolean exist() {
    return !members.isEmpty();
  }

  /** Both names, whichever site is active; empty without sites. */
  public String names() {
    return members.stream().map(Member::site).distinct().sorted().collect(Collectors.joining("/"));
  }

  public boolean has(String site) {
    return members.stream().anyMatch(each -> each.site.equals(site));
  }

  /** Empty if there is no other site. */
  public String otherThan(String site) {
    return siteOfFirst(each -> !each.site.equals(site));
  }

  /** Empty unless that id is a member's. */
  public String siteOf(String id) {
    return siteOfFirst(each -> each.node.id().equals(id));
  }

  /** Empty unless a member has that address. */
  public String siteAt(String name) {
    return siteOfFirst(each -> each.node.name().equals(name));
  }

  private String siteOfFirst(Predicate<Member> which) {
    for (Member each : members) {
      if (which.test(each)) {
        return each.site;
      }
    }
    return "";
  }

  /** True for a member of the wanted site, and for every node if there are no sites. */
  public boolean wants(String id) {
    return siteOf(id).equals(wanted);
  }

  /** True for a voter that should lose its vote. A wiped node has two ids for a moment. */
  boolean isUnwanted(View.Voter voter) {
    return !wants(voter.id()) && !siteAt(voter.name()).equals(wanted);
  }

  public List<View.Voter> nodesOf(String site) {
    return members.stream().filter(each -> each.site.equals(site)).map(Member::node).toList();
  }

  public boolean hasMajority(String site, Predicate<String> byId) {
    List<View.Voter> nodes = nodesOf(site);
    return nodes.stream().map(View.Voter::id).filter(byId).count() > nodes.size() / 2;
  }

  Sites wanting(String site) {
    return new Sites(active, site, switches + 1, members);
  }

  Sites switched() {
    return new Sites(wanted, wanted, switches, members);
  }

  Sites withMembers(List<Member> next) {
    return new Sites(active, wanted, switches, next);
  }

  /** Replaces any member with the same id or address. */
  Sites with(Member added) {
    Sites rest =
        without(each -> each.id().equals(added.node.id()) || each.name().equals(added.node.name()));
    return withMembers(Stream.concat(rest.members.stream(), Stream.of(added)).toList());
  }

  Sites without(Predicate<View.Voter> which) {
    return withMembers(members.stream().filter(each -> !which.test(each.node)).toList());
  }

  /** After CONSISTENCY ACCEPT-LOSS on that node. The others of its site join again. */
  Sites ledBy(Member survivor) {
    return has(survivor.site)
        ? without(nodesOf(survivor.site)::contains).with(survivor).wanting(survivor.site).switched()
        : NONE;
  }
}
