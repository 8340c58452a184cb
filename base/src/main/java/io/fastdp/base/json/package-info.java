/** JSON on one shared mapper of jackson-databind, with strict reading, errors that name the field, and Go's format. */
@NullMarked
package io.fastdp.base.json;

import org.jspecify.annotations.NullMarked;
