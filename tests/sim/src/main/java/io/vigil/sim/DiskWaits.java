package io.vigil.sim;

import java.util.List;
import java.util.Set;

/**
 * The property that the event loop of a group's node waits for no fsync, rename, deletion or
 * background job. docs/operate/group.md#slow-commands-and-disks names the exceptions that users
 * meet.
 */
final class DiskWaits {
  private static final String CORE = "io.vigil.core.";

  /** A wait is allowed if one of these classes or methods is on the stack. */
  private static final Set<String> EXCEPTIONS =
      Set.of(
          // An operator's command that is synchronous in Redis too.
          "persist.store.SaveCommands.save",
          "persist.load.DataReload",
          "persist.backup.Backup",
          "config.ConfigRewriter",
          "acl.AclFile",
          "shared.NodeFile.save",
          // The node's files are being restored, converted, or set aside as damaged.
          "persist.load.Restore",
          "persist.load.RestoredFiles",
          "persist.load.DataFiles",
          "persist.load.GroupFiles.onMember",
          "persist.load.DataLoader.startOver",
          // The process ends, and has closed its clients.
          "lifecycle.NodeEnd");

  private DiskWaits() {}

  /** Called where the event loop of {@code machine} would wait. The simulator itself may. */
  static void check(String machine) {
    List<String> callers =
        StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .filter(frame -> frame.getClassName().startsWith(CORE))
                        .map(
                            frame ->
                                frame.getClassName().substring(CORE.length())
                                    + "."
                                    + frame.getMethodName())
                        .toList());
    Violation.check(
        callers.isEmpty() || callers.stream().anyMatch(DiskWaits::isException),
        "the event loop of " + machine + " waits for its disk in " + callers);
  }

  private static boolean isException(String method) {
    return EXCEPTIONS.contains(method)
        || EXCEPTIONS.contains(method.substring(0, method.lastIndexOf('.')));
  }
}
