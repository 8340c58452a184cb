/** One node's history, and its format in the file and on the wire. */
@NullMarked
package io.fastdp.flows.history;

import org.jspecify.annotations.NullMarked;
