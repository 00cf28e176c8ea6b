package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccountTest {
  private static Account account(String rules) {
    return Account.parse(new Reply.Array(List.of(new Reply.Simple("user u " + rules)))).get("u");
  }

  private static List<String> differences(String one, String other) {
    return account(one).differences(account(other));
  }

  @Test
  void orderAndVersionsDoNotMakeADifference() {
    assertThat(
            differences(
                "on #a #b ~x ~y resetchannels -@all +get +set (~z +del +get)",
                "on sanitize-payload #b #a ~y ~x alldbs -@all +set +get (~z resetchannels +get"
                    + " +del)"))
        .isEmpty();
  }

  @Test
  void namesWhatDiffers() {
    assertThat(differences("on #a ~* &* +@all", "off #b ~x &y +get (~z +del)"))
        .containsExactly("on or off", "passwords", "commands", "keys", "channels", "selectors");
    assertThat(differences("on nopass", "on")).containsExactly("passwords");
    assertThat(differences("on +@read -get", "on -get +@read")).containsExactly("commands");
  }
}
