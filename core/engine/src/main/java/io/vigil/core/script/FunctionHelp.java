package io.vigil.core.script;

import java.util.List;

/** The lines of FUNCTION HELP. */
final class FunctionHelp {
  private FunctionHelp() {}

  static final List<String> LINES =
      List.of(
          "LOAD [REPLACE] <FUNCTION CODE>",
          "    Compile a library and register its functions. REPLACE overwrites one of the same"
              + " name.",
          "DELETE <LIBRARY NAME>",
          "    Remove a library with all its functions.",
          "LIST [LIBRARYNAME PATTERN] [WITHCODE]",
          "    Describe each library by:",
          "    * its name",
          "    * its engine",
          "    * the names of its functions",
          "    * their descriptions and flags",
          "    * its source, with WITHCODE",
          "    LIBRARYNAME selects the libraries whose names match a glob pattern.",
          "STATS",
          "    Describe the function that is executing, or give nil if there is none:",
          "    * its name",
          "    * the command that called it",
          "    * the milliseconds since it started",
          "    The reply also counts the libraries and functions",
          "    of each engine.",
          "KILL",
          "    Stop the function that is executing, unless it has written data.",
          "FLUSH [ASYNC|SYNC]",
          "    Remove every library.",
          "    Both modes are accepted for compatibility,",
          "    and the libraries are gone before the reply in either:",
          "    * ASYNC",
          "    * SYNC",
          "DUMP",
          "    Serialize all libraries for RESTORE.",
          "RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]",
          "    Load the libraries from the output of DUMP.",
          "    The policy decides what happens to those already loaded:",
          "    * FLUSH: they are removed first.",
          "    * APPEND (the default): they stay, and a duplicate library name is an error.",
          "    * REPLACE: they stay, unless the payload has a library of the same name.",
          "      A function name that two different libraries use",
          "      is an error under every policy.");
}
