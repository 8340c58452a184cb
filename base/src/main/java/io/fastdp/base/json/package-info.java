/**
 * All JSON reading and writing, on Jackson's streaming API, which starts faster than databind. {@code Json} parses into
 * maps and lists, {@code JsonField} reads those strictly, and {@code JsonWriter} serializes them. Both also
 * accept a {@code JsonRecord}.
 */
@NullMarked
package io.fastdp.base.json;

import org.jspecify.annotations.NullMarked;
