package io.vigil.admin.discovery;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Asks nodes in parallel, so that a frozen one delays no other. For use by one thread. */
public final class Survey<N, A> {
  /** What is asked of a node. */
  public interface Question<N, A> {
    A ask(N node) throws IOException;

    /** Its node will not be asked again. */
    default void close() {}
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
    survey.round(nodes).join();
    return survey;
  }

  /** Starts asking these nodes, and forgets all others. */
  CompletableFuture<Void> round(Collection<N> nodes) {
    for (N gone : visits.keySet().stream().filter(each -> !nodes.contains(each)).toList()) {
      Visit visit = visits.remove(gone);
      visit.running = visit.running.thenRun(visit.question::close);
    }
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
