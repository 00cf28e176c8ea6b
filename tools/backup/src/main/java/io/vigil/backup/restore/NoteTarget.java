package io.vigil.backup.restore;

import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Units;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.List;

/** Restores the {@link io.vigil.core.rdb.ValueNote}s of keys, if the target takes them. */
final class NoteTarget {
  private final Router router;
  private boolean isAccepted;

  NoteTarget(Router router) {
    this.router = router;
  }

  /** Changes nothing. If that is allowed, a target that refuses the notes still gets the keys. */
  void check(Dataset dataset, Losses losses) throws IOException {
    String obstacle = dataset.keysWithNotes() == 0 ? null : obstacle();
    isAccepted = obstacle == null;
    if (!isAccepted) {
      losses.require(
          Losses.Kind.OMISSIONS,
          "the IDMP state and XCFGSET settings of "
              + Units.count(dataset.keysWithNotes(), "stream")
              + " cannot be restored, so a retried XADD may add a duplicate: "
              + obstacle);
    }
  }

  private String obstacle() throws IOException {
    for (Primary primary : router.primaries()) {
      // A replica may become the primary during the restore.
      for (Sample node : primary.members()) {
        if (!node.info().has("vigil_version")) {
          return node.address() + " does not run Vigil";
        }
      }
      byte[] key = bytes(Transfer.unusedKey(slot -> true)); // Rights are checked before slots.
      Reply reply = router.call(primary.address(), command(key, new byte[0]));
      if (Router.isDenial(reply)) {
        return ((Reply.Failure) reply).text();
      }
    }
    return null;
  }

  /** Follows the commands that create the key. */
  void write(Dataset.Entry entry, LargeValue.Sink sink) throws IOException {
    if (isAccepted) {
      for (byte[] note : entry.notes()) {
        sink.accept(command(entry.key(), note));
      }
    }
  }

  private static List<byte[]> command(byte[] key, byte[] note) {
    return List.of(bytes("RESTORE-NOTE"), key, note);
  }
}
