/** The Kubernetes objects that fastdp reads. A field is empty if it is missing, malformed or filtered out. */
@NullMarked
package io.fastdp.kubernetes.objects;

import org.jspecify.annotations.NullMarked;
