package io.vigil.core.group;

import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.resp.Reply;
import java.util.function.Consumer;

/**
 * How a switch of sites, or the check before it, has ended.
 *
 * @param text the reply, with its status or error code
 */
public record SwitchOutcome(Kind kind, String text) {
  public static final SwitchOutcome OK = new SwitchOutcome(Kind.SUCCEEDED, "OK");
  public static final SwitchOutcome ALREADY_ACTIVE =
      new SwitchOutcome(Kind.NEEDLESS, "OK already active");

  /** Shards send each other these names. */
  public enum Kind {
    SUCCEEDED,
    NEEDLESS,
    /** The site is active as far as it knows, but the other one is silent. */
    UNCONFIRMED,
    FAILED
  }

  public static SwitchOutcome succeeded(String report) {
    return new SwitchOutcome(Kind.SUCCEEDED, "OK " + report);
  }

  /** For a planned switch to a site that serves while it is cut off from the other. */
  public static SwitchOutcome unconfirmed(String site) {
    return new SwitchOutcome(
        Kind.UNCONFIRMED,
        "OK "
            + site
            + " is active, but cannot know whether the silent site has been promoted. If it has,"
            + " the writes here will be discarded. To keep them, run CONSISTENCY SWITCH "
            + site
            + " FORCE before the sites meet");
  }

  public static SwitchOutcome failed(String error) {
    return new SwitchOutcome(Kind.FAILED, error);
  }

  /** Reads what {@link #replyTo} has written on another node. */
  public static SwitchOutcome of(Reply reply) {
    return reply instanceof Reply.Failure error
        ? failed(error.text())
        : new SwitchOutcome(Kind.SUCCEEDED, reply.asText());
  }

  public boolean isUnconfirmed() {
    return kind == Kind.UNCONFIRMED;
  }

  /** True if the site was active already. */
  public boolean wasNeedless() {
    return kind == Kind.NEEDLESS || isUnconfirmed();
  }

  public boolean hasFailed() {
    return kind == Kind.FAILED;
  }

  /** Defers the command's reply until there is an outcome. */
  public static Consumer<SwitchOutcome> replyTo(Invocation in) {
    Deferred reply = in.defer().outlastingDismissal();
    return outcome ->
        reply.complete(
            out -> {
              if (outcome.hasFailed()) {
                out.error(outcome.text);
              } else {
                out.simple(outcome.text);
              }
            });
  }
}
