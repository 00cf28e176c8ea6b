/** The RESP protocol: parses and writes requests and replies. */
package io.vigil.core.resp;
