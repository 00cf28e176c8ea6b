package io.vigil.cli.up;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.config.ConfigText;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** A member's configuration file, decoded as the member decodes it: one character per byte. */
record MemberConfiguration(List<String> lines) {
  static MemberConfiguration read(Member member) throws IOException {
    String path = SystemText.encoded(member.configuration().toAbsolutePath().toString());
    String text = ConfigText.read(new SystemDisk(new SystemHost(System::exit)), path);
    return new MemberConfiguration(List.of(text.split("\n")));
  }

  /** The arguments of the last line whose first words match these regular expressions. */
  List<String> arguments(String... directive) {
    for (String line : lines.reversed()) {
      List<String> arguments = argumentsOf(line, directive);
      if (arguments != null) {
        return arguments;
      }
    }
    return List.of();
  }

  /** One of {@link #arguments} as a number. */
  OptionalLong number(int index, String... directive) {
    List<String> arguments = arguments(directive);
    return index < arguments.size()
        ? OptionalLong.of(Numbers.leadingLong(arguments.get(index)))
        : OptionalLong.empty();
  }

  List<String> linesWithout(String directive) {
    return lines.stream().filter(line -> argumentsOf(line, directive) == null).toList();
  }

  private static List<String> argumentsOf(String line, String... directive) {
    List<String> words = SplitArguments.of(line);
    if (words == null || words.size() < directive.length) {
      return null;
    }
    for (int i = 0; i < directive.length; i++) {
      if (!words.get(i).matches("(?i)" + directive[i])) {
        return null;
      }
    }
    return words.subList(directive.length, words.size());
  }
}
