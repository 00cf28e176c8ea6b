/** Tools that check the files of a server which does not run, and mend what can be mended. */
package io.vigil.cli.check;
