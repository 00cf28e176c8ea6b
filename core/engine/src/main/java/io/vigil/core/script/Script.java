package io.vigil.core.script;

import io.vigil.lua.LuaClosure;

/**
 * A script in the cache.
 *
 * @param sha its digest in lower case, by which clients name it
 * @param kept true when it was loaded on purpose, so that it stays until the cache is flushed
 */
record Script(String sha, byte[] body, ScriptFlag.Set flags, LuaClosure code, boolean kept) {}
