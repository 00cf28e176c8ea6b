package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.FileKeeper.Loss;
import io.vigil.core.env.FileKeeper.Protection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemFileKeeperTest {
  @TempDir Path parent;
  private final SystemHost host = new SystemHost(_ -> {});
  private final SystemDisk disk = new SystemDisk(host);
  private Path folder;

  @BeforeEach
  void protectTwoFiles() throws IOException {
    folder = Files.createDirectory(parent.resolve("data"));
    host.changeDirectory(folder.toString());
    var kept = Map.of("vote", Protection.EXACT, "conf", Protection.EDITABLE);
    disk.keeper().protect(name -> kept.getOrDefault(name, Protection.NONE));
    vote("epoch 1\n");
    Files.writeString(folder.resolve("conf"), "one\ntwo\n");
    assertThat(disk.readText("conf")).startsWith("one");
  }

  private void vote(String text) throws IOException {
    disk.replacePrivate("vote", "vote.tmp", text.getBytes(StandardCharsets.UTF_8));
  }

  private List<Loss> check() {
    return disk.keeper().repair(false, new ArrayList<>());
  }

  private List<Loss> checkTwice() {
    assertThat(check()).isEmpty();
    return check();
  }

  @Test
  void anOldVoteIsRevertedButAnEditOfTheConfigurationStays() throws IOException {
    vote("epoch 22\n");
    Files.writeString(folder.resolve("vote"), "epoch 1\n");
    Files.writeString(folder.resolve("conf"), "one\n");
    List<Loss> losses = checkTwice();
    assertThat(losses).extracting(Loss::path).containsExactly("vote");
    String aside = losses.getFirst().change().replaceFirst("replaced.* in (.*),", "$1");
    assertThat(folder.resolve(aside).resolve("vote")).hasContent("epoch 1");
    assertThat(folder.resolve("vote")).hasContent("epoch 22");
    assertThat(folder.resolve("conf")).hasContent("one");
    Files.writeString(folder.resolve("conf"), "");
    assertThat(checkTwice()).containsExactly(new Loss("conf", "truncated", null));
  }

  @Test
  void anOwnerWaitsForADirectoryThatVanishesAfterItsFile() throws IOException {
    Path lock = Files.createFile(folder.resolve("lock"));
    disk.keeper().watch("lock", () -> {});
    Files.delete(lock);
    assertThat(check()).isEmpty();
    Files.move(folder, parent.resolve("moved"));
    assertThat(checkTwice()).contains(new Loss("lock", "deleted or moved", null));
    assertThat(folder).isDirectory();
  }

  @Test
  void aLargeFileIsComparedAndRepairedInPieces() throws IOException {
    byte[] piece = new byte[100_000];
    disk.replacePrivate(
        "vote",
        "vote.tmp",
        out -> {
          out.write(piece);
          out.write(piece);
        });
    Files.setLastModifiedTime(folder.resolve("vote"), FileTime.fromMillis(0));
    assertThat(checkTwice()).isEmpty();
    Files.write(folder.resolve("vote"), piece);
    assertThat(checkTwice()).extracting(Loss::change).containsExactly("truncated");
    assertThat(folder.resolve("vote")).hasBinaryContent(new byte[200_000]);
  }

  @Test
  void ownChangesAndTouchesAreNoLoss() throws IOException {
    Files.setLastModifiedTime(folder.resolve("vote"), FileTime.fromMillis(0));
    assertThat(checkTwice()).isEmpty();
    disk.delete("vote");
    disk.rename("conf", "elsewhere");
    assertThat(checkTwice()).isEmpty();
  }

  @Test
  void aDirectoryIsCreatedAgainOnceThatIsPossible() throws IOException {
    Files.move(folder, parent.resolve("moved"));
    Files.createFile(folder);
    assertThat(checkTwice()).hasSize(3).allMatch(loss -> loss.failure() != null);
    Files.delete(folder);
    assertThat(check()).hasSize(3).allMatch(loss -> loss.failure() == null);
    assertThat(folder.resolve("conf")).hasContent("one\ntwo");
    assertThat(Files.getPosixFilePermissions(folder.resolve("vote")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(checkTwice()).isEmpty();
  }
}
