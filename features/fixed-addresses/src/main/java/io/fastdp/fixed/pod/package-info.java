/** Reads the annotations of pods and namespaces, and lets the API server arbitrate between pods. */
@NullMarked
package io.fastdp.fixed.pod;

import org.jspecify.annotations.NullMarked;
