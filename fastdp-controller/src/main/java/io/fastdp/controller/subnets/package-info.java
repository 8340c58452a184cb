/** Keeps the isolated networks of {@code --isolate-subnets} apart (ADR 66). */
@NullMarked
package io.fastdp.controller.subnets;

import org.jspecify.annotations.NullMarked;
