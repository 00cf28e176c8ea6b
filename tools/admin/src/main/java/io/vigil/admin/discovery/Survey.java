package io.vigil.admin.discovery;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The walk through a deployment that all tools share. It asks nodes in parallel, so that a frozen
 * one delays no other. For use by one thread.
 */
public final class Survey<N, A> {
  /** What is asked of a node. */
  public interface Question<N, A> {
    A ask(N node) throws IOException;

    /** Its node will not be asked again. */
    default void close() {}
  }

  /** Decides from the replies so far where a walk goes on. */
  public interface Guide<N, A> {
    /** The nodes that belong to the deployment, whether or not they have been asked. */
    Collection<N> members(Survey<N, A> survey) throws IOException;
  }

  private final class Visit {
    final Question<N, A> question = questions.get();
    CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    volatile A answer;
    volatile IOException failure;

    /** Nobody waits a second time for a question that is still open. */
    CompletableFuture<Void> start(N node) {
      if (!running.isDone()) {
        return CompletableFuture.completedFuture(null);
      }
      running.join();
      running = CompletableFuture.runAsync(() -> ask(node), Thread::startVirtualThread);
      return running;
    }

    private void ask(N node) {
      try {
        answer = question.ask(node);
        failure = null;
      } catch (IOException e) {
        answer = null;
        failure = e;
      }
    }
  }

  private final Supplier<Question<N, A>> questions;
  private final Map<N, Visit> visits = new LinkedHashMap<>();

  /** Each node gets its own question, which may keep a connection from round to round. */
  Survey(Supplier<Question<N, A>> questions) {
    this.questions = questions;
  }

  /** Asks each node once, and waits for all. */
  public static <N, A> Survey<N, A> of(Collection<N> nodes, Question<N, A> question) {
    Survey<N, A> survey = new Survey<>(() -> question);
    survey.ask(nodes).join();
    return survey;
  }

  /** Asks the seed and each node that the guide comes to name, and waits for all. */
  public static <N, A> Survey<N, A> from(N seed, Question<N, A> question, Guide<N, A> guide)
      throws IOException {
    Survey<N, A> survey = new Survey<>(() -> question);
    survey.walk(List.of(seed), guide, Long.MAX_VALUE);
    return survey;
  }

  /**
   * Asks each node once, in waves, until the guide names no new one, and forgets all others. A wave
   * ends after {@code waitMs}; later replies still count.
   */
  void walk(Collection<N> seeds, Guide<N, A> guide, long waitMs) throws IOException {
    Set<N> asked = new HashSet<>();
    for (Collection<N> wave = seeds; !wave.isEmpty(); ) {
      asked.addAll(wave);
      ask(wave).completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).join();
      wave = guide.members(this).stream().filter(each -> !asked.contains(each)).toList();
    }
    retain(asked);
  }

  /** Forgets all other nodes. */
  void retain(Collection<N> nodes) {
    for (N gone : visits.keySet().stream().filter(each -> !nodes.contains(each)).toList()) {
      Visit visit = visits.remove(gone);
      visit.running = visit.running.thenRun(visit.question::close);
    }
  }

  private CompletableFuture<Void> ask(Collection<N> nodes) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(each -> visits.computeIfAbsent(each, any -> new Visit()).start(each))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** The latest answers, in the order in which the nodes were first asked. */
  public Map<N, A> answers() {
    return latest(visit -> visit.answer);
  }

  public Map<N, IOException> failures() {
    return latest(visit -> visit.failure);
  }

  private <T> Map<N, T> latest(Function<Visit, T> part) {
    Map<N, T> parts = new LinkedHashMap<>();
    visits.forEach((node, visit) -> parts.computeIfAbsent(node, any -> part.apply(visit)));
    return parts;
  }
}
