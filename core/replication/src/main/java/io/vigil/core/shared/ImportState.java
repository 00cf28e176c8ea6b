package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import io.vigil.core.role.ServiceState;
import io.vigil.core.session.Session;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a target remembers of {@code vigil import}, or of an unfinished restore.
 *
 * @param id of the attempt whose connection alone may use the data
 * @param fence the tag by which the tool recognizes a source that it has closed
 */
public record ImportState(String id, Phase phase, int fence) {
  /** Of INFO replication. */
  public static final String FIELD = "vigil_import";

  /** Of INFO replication, since the release that has RESTORE-BATCH. */
  public static final String CLOSED_FIELD = "vigil_import_closed";

  /** Follows the name of a file with a record that {@link #marksRestore}. */
  public static final String INCOMPLETE_FILE =
      " was saved during an unfinished restore, so its data are incomplete";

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

  /** The state that closes a target for a restore. */
  public static ImportState ofRestore(String id) {
    return new ImportState(ServiceState.RESTORE_ID_PREFIX + id, Phase.COPYING, 0);
  }

  /** True if the record, which may be null, sets or removes the state. */
  public static boolean isChangedBy(SharedRecord record) {
    return record != null && record.name().equals(ImportRun.ENTRY);
  }

  /** True if the record, which may be null, says that a restore has not finished. */
  public static boolean marksRestore(SharedRecord record) {
    ImportState state = isChangedBy(record) ? parse(record.value()) : null;
    return state != null && state.isRestore();
  }

  public boolean isRestore() {
    return isClosed() && id.startsWith(ServiceState.RESTORE_ID_PREFIX);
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
