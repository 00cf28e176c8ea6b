package io.vigil.core.shared;

import io.vigil.core.session.Session;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a target remembers of {@code vigil import}.
 *
 * @param id of the attempt whose connection alone may use the data
 * @param fence the tag by which the tool recognizes a source that it has closed
 */
public record ImportState(String id, Phase phase, int fence) {
  /** Of INFO replication. */
  public static final String FIELD = "vigil_import";

  /** Of INFO replication, since the release that has RESTORE-BATCH. */
  public static final String CLOSED_FIELD = "vigil_import_closed";

  static final String NONE = "none";
  private static final Pattern TEXT =
      Pattern.compile("id=([\\w-]{1,64}),phase=(claimed|copying|cutover|done),fence=(\\d{1,9})");

  public enum Phase {
    /** Closed, but any data are still those of other clients. */
    CLAIMED,
    /** All data are the import's. */
    COPYING,
    /** The source may be closed too. */
    CUTOVER,
    /** Open. The source must not be reopened. */
    DONE
  }

  /** Null for any other text. */
  public static ImportState parse(String text) {
    Matcher parts = TEXT.matcher(String.valueOf(text));
    return parts.matches()
        ? new ImportState(
            parts.group(1),
            Phase.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
            Integer.parseInt(parts.group(3)))
        : null;
  }

  /** {@code state} may be null. */
  public static String text(ImportState state) {
    return state == null
        ? NONE
        : "id="
            + state.id
            + ",phase="
            + state.phase.name().toLowerCase(Locale.ROOT)
            + ",fence="
            + state.fence;
  }

  public boolean isClosed() {
    return phase != Phase.DONE;
  }

  /** The attempt's connection is known by its name, which relays and routers carry along. */
  public String clientName() {
    return Session.IMPORT_NAME + id;
  }
}
