package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.core.base.Generations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Polls every node of a deployment. For use by one thread. */
public final class Monitor implements AutoCloseable {
  private static final long REPLY_WAIT_MS = 100;

  /** A node whose last reply is older does not count as answering. */
  private static final long FRESH_MS = 1000;

  private final Connector connector;
  private final LongSupplier clock;
  private final Survey<Address, Sample> survey;
  private List<Address> remembered = List.of();
  private Set<String> histories = Set.of();
  private Generations generations = new Generations();
  private Layout layout;
  private List<Primary> primaries = List.of();
  private boolean polled;
  private boolean found;

  /** {@code groupName} chooses among a Sentinel's groups, and may be null. */
  public Monitor(Connector connector, String groupName, LongSupplier clock) {
    this.connector = connector;
    this.clock = clock;
    survey = new Survey<>(() -> new Probe(connector, groupName, clock));
  }

  /** Where the deployment was last seen, in case the seeds are down or were deposed. */
  public void remember(List<Address> nodes, Set<String> knownHistories) {
    remembered = nodes;
    histories = knownHistories;
  }

  /** The forced promotions that an earlier run has seen. Call before the first poll. */
  public void remember(Generations known) {
    generations = known;
  }

  public boolean hearsOverruledPrimary() {
    return survey.answers().values().stream()
        .anyMatch(
            each -> each.isPrimary() && generations.overrule(each.groupId(), each.lossEpoch()));
  }

  /**
   * Asks every node, and returns the primaries; none while they are unknown.
   *
   * @throws IOException if no seed answers and one refuses the first contact, which waiting would
   *     not change, or if the seeds are not one deployment
   */
  public List<Primary> poll() throws IOException {

    survey.walk(wanted(), any -> follow(), found ? REPLY_WAIT_MS : FRESH_MS / 2);
    // The first reply may come from a deposed primary, so slow neighbours get a second poll.
    found |= polled && !primaries.isEmpty();
    polled = true;
    return found ? primaries : List.of();
  }

  private Set<Address> follow() throws IOException {
    List<Address> seeds = connector.seeds();
    if (layout == null
        && seedsFail()
        && seeds.stream().map(survey.failures()::get).anyMatch(Monitor::refuses)) {
      boolean isLogin =
          survey.failures().values().stream().anyMatch(LoginFailure.class::isInstance);
      throw isLogin ? new LoginFailure(failures()) : new IOException(failures());
    }
    long nowMs = clock.getAsLong();
    List<Sample> samples =
        survey.answers().values().stream().filter(each -> nowMs - each.ms() <= FRESH_MS).toList();
    if (!found) {
      Seeds.requireOneDeployment(seeds, samples);
    }
    if (layout == null && !samples.isEmpty()) {
      boolean cluster = !samples.getFirst().clusterNodes().isEmpty();
      layout =
          cluster
              ? new ClusterLayout()
              : new ShardsLayout(new GroupLayout(seeds, histories), generations);
    }
    primaries = layout == null ? List.of() : layout.primaries(samples, nowMs);
    return wanted();
  }

  private Set<Address> wanted() {
    List<Address> seeds = connector.seeds();
    Set<Address> wanted = new LinkedHashSet<>(seeds);
    boolean familiar =
        survey.answers().values().stream()
            .anyMatch(each -> seeds.contains(each.address()) && each.hadAny(histories));
    if (!found && (seedsFail() || familiar)) {
      wanted.addAll(remembered);
    }
    wanted.addAll(layout == null ? Set.of() : layout.members());
    wanted.remove(null);
    return wanted;
  }

  private boolean seedsFail() {
    return survey.failures().keySet().containsAll(connector.seeds());
  }

  private static boolean refuses(IOException failure) {
    return failure instanceof LoginFailure
        || (failure instanceof Connector.Refusal refusal && !refusal.isPassing());
  }

  /** Polls until every shard has a primary that serves, and returns those. */
  public List<Primary> awaitPrimaries(long timeoutMs) throws IOException {
    long deadlineMs = clock.getAsLong() + timeoutMs;
    while (true) {
      List<Primary> required = poll().stream().filter(Primary::required).toList();
      if (!required.isEmpty() && required.stream().allMatch(each -> each.sample() != null)) {
        return required;
      }
      boolean unreachable = layout == null && seedsFail();
      if (unreachable || clock.getAsLong() > deadlineMs) {
        throw new IOException("cannot find every primary: " + failures());
      }
      Pause.forMs(REPLY_WAIT_MS);
    }
  }

  /** The latest replies of Sentinels. */
  public List<Sample> sentinels() {
    return survey.answers().values().stream().filter(each -> each.watch() != null).toList();
  }

  public boolean hasFailures() {
    return !survey.failures().isEmpty();
  }

  /** Why nodes do not answer. */
  public String failures() {
    List<String> reasons = new ArrayList<>();
    survey.failures().forEach((address, why) -> reasons.add(address + ": " + why.getMessage()));
    return reasons.isEmpty() ? "every node answers" : String.join("; ", reasons);
  }

  @Override
  public void close() {
    survey.retain(List.of());
  }
}
