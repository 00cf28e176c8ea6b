package io.vigil.core.resp;

/**
 * Wording that another process has to recognize, because Redis or a release of Vigil sends no code
 * for that case. Both ends take it from here, and it must never change.
 */
public enum Phrase {
  /** Of a command or a subcommand. */
  UNKNOWN("unknown "),
  UNKNOWN_COMMAND("unknown command"),
  /** All that the versions of Redis have in common for an unknown one. */
  SUBCOMMAND("subcommand"),
  UNKNOWN_REPLCONF("Unrecognized REPLCONF option"),
  WRONG_ARITY("wrong number of arguments"),
  LOGIN_NEEDED("operation not permitted"),
  TOO_MANY_CLIENTS("max number of clients"),
  BAD_PAYLOAD("DUMP payload version"),
  AOF_ABORTED("AOF loading aborted"),
  FAILOVER_RUNS("FAILOVER already in progress"),
  NO_SUCH_TARGET("FAILOVER target HOST and PORT"),
  SETSLOT_ON_REPLICA("Please use SETSLOT only with masters."),
  FUNCTION_RUNS("FUNCTION KILL"),
  SENTINEL_CANNOT_SAVE("This Sentinel cannot save its configuration"),
  FOREIGN_SHARD("it is a shard of another deployment"),
  SHARD_REMOVED("this shard has been removed");

  public final String text;

  Phrase(String text) {
    this.text = text;
  }

  /** The error that begins with this phrase. */
  public String error(String rest) {
    return "ERR " + text + rest;
  }

  public boolean begins(String error) {
    return error.startsWith(error(""));
  }

  public boolean isIn(String message) {
    return message.contains(text);
  }
}
