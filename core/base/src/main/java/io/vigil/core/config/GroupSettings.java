package io.vigil.core.config;

import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigLoader.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What {@code vigil-group} means for the other directives. It fixes the values that the group's
 * safety rests on, and changes the defaults of a few more. A contradiction is refused at the start
 * and by CONFIG SET.
 */
final class GroupSettings {
  private static final int NODES_TO_SURVIVE_A_FAILURE = 3;

  private final Settings settings;
  private final GroupList list;
  private final Map<Directive, Place> stated;
  private final List<String> warnings = new ArrayList<>();

  /** {@code stated} has the last line of each directive that the configuration mentions. */
  GroupSettings(Settings settings, Map<Directive, Place> stated) {
    this.settings = settings;
    this.list = settings.vigilGroup;
    this.stated = stated;
  }

  /** Runs once the whole configuration is read. Returns the warnings for the log. */
  List<String> apply() {
    Durability level = settings.durability();
    overruleRedisDefault(settings.appendOnly, "no", appendOnly(level));
    overruleRedisDefault(settings.appendFsync, "everysec", appendFsync(level));
    require(settings.appendOnly, appendOnly(level), this::persistence);
    require(settings.appendFsync, appendFsync(level), this::persistence);
    require(settings.noAppendfsyncOnRewrite, "no", this::persistence);
    settings.savePoints.suspend(level == Durability.MEMORY);
    require(settings.vigilConsistency, "strong", () -> "is always strongly consistent");
    require(settings.clusterEnabled, "no", () -> "elects its own primary (see vigil-shards)");
    require(settings.vigilMinSentinelsToWrite, "0", () -> "has no Sentinels");
    suggest(settings.vigilHandOverAtShutdown, "yes");
    settings.replBacklogBytes.automate();
    applyReplicaOf();
    applyPorts();
    checkReach();
    checkShards();
    if (list.get().size() < NODES_TO_SURVIVE_A_FAILURE) {
      warnings.add(
          "vigil-group lists only "
              + list.text()
              + ", and a group of fewer than three stops when a node fails. List all nodes on one"
              + " line.");
    }
    return warnings;
  }

  static void requireGroupForDurability(Settings settings) {
    refuse(
        settings.vigilGroupDurability,
        () -> !settings.vigilGroup.isSet() && !settings.vigilGroupDurability.is("always"),
        () -> "vigil-group-durability needs vigil-group. Use appendonly and appendfsync here.");
  }

  static void checkReadPort(Settings settings) {
    NumberDirective port = settings.vigilGroupReadPort;
    refuse(
        port,
        () -> port.get() != 0 && !settings.vigilGroup.isSet(),
        () -> "vigil-group-read-port needs vigil-group. Other replicas serve reads on any port.");
    for (NumberDirective other :
        List.of(
            settings.port,
            settings.tlsPort,
            settings.vigilShardsClusterPort,
            settings.vigilHttpPort)) {
      refuse(
          port,
          () -> port.get() != 0 && port.get() == other.get(),
          () -> "vigil-group-read-port must differ from " + other.name() + ".");
    }
  }

  static void requireGroupForSite(Settings settings) {
    refuse(
        settings.vigilGroupSite,
        () -> settings.vigilGroupSite.isSet() && !settings.vigilGroup.isSet(),
        () -> "vigil-group-site needs vigil-group, which lists the nodes of both sites.");
  }

  static void checkWitness(Settings settings) {
    WitnessAddress witness = settings.vigilGroupWitness;
    witness.addUnavailable(() -> witness.isSet() ? objectionToWitness(settings) : null);
  }

  private static String objectionToWitness(Settings settings) {
    String witness = settings.vigilGroupWitness.text();
    List<Address> nodes = settings.vigilGroup.get();
    if (nodes.isEmpty()) {
      return "vigil-group-witness needs vigil-group, which lists the data nodes and the witness.";
    }
    if (nodes.stream().noneMatch(each -> each.joined().equalsIgnoreCase(witness))) {
      return "vigil-group-witness names "
          + witness
          + ", which is not in vigil-group ("
          + settings.vigilGroup.text()
          + "). Write it as it is listed there.";
    }
    if (nodes.size() < NODES_TO_SURVIVE_A_FAILURE) {
      return "vigil-group-witness needs at least two data nodes beside the witness in vigil-group.";
    }
    if (settings.vigilGroupSite.isSet()) {
      return "vigil-group-witness cannot be combined with vigil-group-site. For two sites and a"
          + " witness in a third, list all nodes in vigil-group and remove vigil-group-site.";
    }
    return settings.vigilShards.isSet()
        ? "vigil-group-witness cannot be combined with vigil-shards. Give each shard three data"
            + " nodes."
        : null;
  }

  static void requireGroupForNearCache(Settings settings) {
    refuse(
        settings.vigilGroupNearCache,
        () -> settings.vigilGroupNearCache.isSet() && !settings.vigilGroup.isSet(),
        () -> "vigil-group-near-cache needs vigil-group, whose proxies hold the cache.");
  }

  static void requireGroupForShards(Settings settings) {
    refuse(
        settings.vigilShards,
        () -> settings.vigilShards.isSet() && !settings.vigilGroup.isSet(),
        () -> "vigil-shards needs vigil-group, which lists the nodes of this shard.");
    for (NumberDirective each :
        List.of(settings.vigilShardsDatabase, settings.vigilShardsClusterPort)) {
      refuse(
          each,
          () -> each.get() != 0 && !settings.vigilShards.isSet(),
          () -> each.name() + " needs vigil-shards.");
    }
  }

  private void checkShards() {
    refuse(
        settings.vigilShardsDatabase,
        () -> settings.vigilShardsDatabase.get() >= settings.databases.get(),
        () -> "vigil-shards-database must be less than databases.");
    long port = settings.vigilShardsClusterPort.get();
    refuse(
        settings.vigilShardsClusterPort,
        () -> port != 0 && (port == settings.port.get() || port == settings.tlsPort.get()),
        () -> "vigil-shards-cluster-port must differ from port and tls-port.");
  }

  static String appendOnly(Durability level) {
    return level == Durability.MEMORY ? "no" : "yes";
  }

  static String appendFsync(Durability level) {
    return level == Durability.ALWAYS ? "always" : "everysec";
  }

  private String persistence() {
    return switch (settings.durability()) {
      case ALWAYS -> "fsyncs every write to an AOF before it replies (see vigil-group-durability)";
      case EVERYSEC -> "fsyncs an AOF once a second at vigil-group-durability everysec";
      case MEMORY -> "has no data files at vigil-group-durability memory";
    };
  }

  /** A stock redis.conf spells these out, so in a file they need not be the user's choice. */
  private void overruleRedisDefault(Directive directive, String redisDefault, String value) {
    Place place = stated.get(directive);
    if (place != null
        && place.file() != null
        && directive.text().equals(redisDefault)
        && !redisDefault.equals(value)) {
      stated.remove(directive);
      warnings.add(
          "Ignoring '"
              + place.line()
              + "' in line "
              + place.number()
              + " of "
              + place.file()
              + ": a vigil-group "
              + persistence()
              + ", so it uses '"
              + directive.name()
              + " "
              + value
              + "'. Remove the line.");
    }
  }

  private void suggest(Directive directive, String value) {
    directive.imply(value, stated.containsKey(directive));
  }

  private void require(Directive directive, String value, Supplier<String> because) {
    suggest(directive, value);
    refuse(
        directive,
        directive::contradictsImplied,
        () ->
            "'"
                + directive.name()
                + " "
                + directive.text()
                + "' contradicts vigil-group, which "
                + because.get()
                + ". Leave "
                + directive.name()
                + " unset.");
  }

  private static void refuse(Directive directive, BooleanSupplier wrong, Supplier<String> why) {
    directive.addUnavailable(() -> wrong.getAsBoolean() ? why.get() : null);
  }

  /** Only a primary outside the list has a meaning: the group will take its place. */
  private void applyReplicaOf() {
    ReplicaOf source = settings.replicaOf;
    if (source.host() != null && list.get().contains(new Address(source.host(), source.port()))) {
      warnings.add(
          "Ignoring 'replicaof "
              + source.text()
              + "': a vigil-group elects its primary. Remove the line.");
      source.adjust(null, 0);
    }
    source.keepOutOfFile(source.host() == null);
  }

  /** The listed ports may be forwarded ones, so only a clear mismatch is an error. */
  private void applyPorts() {
    if (settings.tlsPort.get() == 0) {
      int first = list.get().get(0).port();
      if (list.get().stream().allMatch(each -> each.port() == first)) {
        suggest(settings.port, Integer.toString(first));
      }
    } else {
      suggest(settings.tlsReplication, namesOnly(settings.port, settings.tlsPort) ? "no" : "yes");
    }

    refuse(
        settings.port,
        () -> settings.linkPort() == 0,
        () ->
            "The nodes of a vigil-group connect to each other's client port, but this node has none"
                + " for them. Set port, or tls-port without 'tls-replication no'.");
    refuse(
        settings.tlsReplication,
        () ->
            settings.tlsReplication.get()
                ? namesOnly(settings.port, settings.tlsPort)
                : namesOnly(settings.tlsPort, settings.port),
        () ->
            "'tls-replication "
                + settings.tlsReplication.text()
                + "' contradicts vigil-group, which lists the port "
                + (settings.tlsReplication.get() ? "without" : "with")
                + " TLS. Leave tls-replication unset, and list tls-port to encrypt the links"
                + " between the nodes.");
  }

  private boolean namesOnly(NumberDirective port, NumberDirective other) {
    return isListed(port) && !isListed(other);
  }

  private boolean isListed(NumberDirective port) {
    return list.get().stream().anyMatch(each -> each.port() == port.get());
  }

  private void checkReach() {
    Address first = list.get().get(0);
    if (GroupList.isLoopback(first.host())) {
      return;
    }
    String remedy =
        " Set the same requirepass on all nodes, or with ACL users masteruser and masterauth.";
    refuse(
        list,
        () -> isOpen() && settings.protectedMode.splits(list),
        () ->
            "vigil-group lists addresses beyond loopback, which needs a password: without one,"
                + " protected mode refuses the other nodes."
                + remedy);
    if (!listensBeyondLoopback()) {
      warnings.add(
          "'bind "
              + settings.bindAddresses.text()
              + "' lets no other machine connect, but vigil-group lists "
              + first.joined()
              + ". Add this machine's address to bind, or remove the line.");
    } else if (isOpen() && !settings.protectedMode.splits(list)) {
      warnings.add(
          "WARNING: this vigil-group has no password and admits other machines, so any of their"
              + " users controls the group."
              + remedy);
    }
  }

  private boolean isOpen() {
    boolean hasUsers = settings.aclFile.isSet() || !settings.userLines.isEmpty();
    return listensBeyondLoopback()
        && !settings.requirePass.isSet()
        && !(hasUsers && settings.masterAuth.isSet());
  }

  private boolean listensBeyondLoopback() {
    return settings.bindAddresses.get().stream()
        .anyMatch(each -> !GroupList.isLoopback(each.replaceFirst("^-", "")));
  }
}
