/** The plain-text pages of {@code fastdp status}. They are above the optional features, whose lines they show. */
@NullMarked
package io.fastdp.agent.status.text;

import org.jspecify.annotations.NullMarked;
