package io.vigil.backup.store;

import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SystemSetting;

/** Looks up the settings of AWS's command-line tools for which the SDK has no provider. */
final class AwsSettings {
  private AwsSettings() {}

  /** The first of these environment variables that is not blank. */
  static Optional<String> variable(String... names) {
    return Stream.of(names)
        .flatMap(name -> SystemSetting.getStringValueFromEnvironmentVariable(name).stream())
        .filter(value -> !value.isBlank())
        .map(String::strip)
        .findFirst();
  }

  static Optional<Profile> profile() {
    return ProfileFile.defaultProfileFile()
        .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
  }

  static Optional<String> variableOrProfile(String variable, String property) {
    return variable(variable).or(() -> profile().flatMap(profile -> profile.property(property)));
  }
}
