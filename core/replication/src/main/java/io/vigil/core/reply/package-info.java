/** Holds output until the writes that it shows have been committed. */
package io.vigil.core.reply;
