package io.vigil.admin.discovery;

/** Something that could not be read from a node; {@code command} is empty if none has failed. */
public record Gap(String command, String reason) {
  /** Without the text after an error's code, which can name a user. */
  public Gap redacted() {
    return command.isEmpty()
        ? this
        : new Gap(command, reason.replaceFirst("(?s)^([A-Z]{2,}).*", "$1."));
  }

  @Override
  public String toString() {
    return command.isEmpty() ? reason : command + " failed: " + reason;
  }
}
