package io.vigil.core.router;

/**
 * Whether a node's group may serve the deployment's clients. Only a member has the deployment's
 * current users, and only its commands are accepted by the shards.
 *
 * @param problem what the group is instead, and what to do about it; null for a member
 * @param leaving true once it has been drained or removed
 */
public record Membership(String problem, boolean leaving) {
  public static final Membership MEMBER = new Membership(null, false);

  public static Membership waitingFor(String what) {
    return new Membership("this group is not a working shard. It waits for " + what, false);
  }

  public boolean isMember() {
    return problem == null;
  }

  /** The reply to a command that needs the deployment. */
  public String error() {
    return "MASTERDOWN T" + problem.substring(1);
  }
}
