package io.vigil.embed;

import io.vigil.core.node.SentinelNode;
import io.vigil.core.sentinel.SentinelService.GroupView;
import io.vigil.core.service.ServedSentinel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A Sentinel of a {@link VigilGroup}. */
public final class VigilSentinel extends VigilNode {
  private final String group;

  VigilSentinel(Blueprint blueprint, Life life, String group) {
    super(blueprint, life);
    this.group = group;
  }

  /** Asks the Sentinel something, in its own thread. */
  <T> CompletableFuture<T> ask(Function<SentinelNode, T> question) {
    return life().ask(served -> question.apply(((ServedSentinel) served).node()));
  }

  /** Has the Sentinel do something, in its own thread, and waits for it. */
  void tell(Consumer<SentinelNode> order) {
    Waiting.answer(life().tell(served -> order.accept(((ServedSentinel) served).node())));
  }

  /** Completes as soon as {@code condition} holds for the group as this Sentinel sees it. */
  CompletableFuture<Void> when(Predicate<GroupView> condition) {
    return life()
        .when(served -> condition.test(((ServedSentinel) served).node().sentinel().view(group)));
  }
}
