/**
 * Scripts and functions: the server's side of the Lua engine. {@link
 * io.vigil.core.script.Scripting} is the way in.
 */
package io.vigil.core.script;
