/** Helpers for files and directories. */
@NullMarked
package io.fastdp.base.file;

import org.jspecify.annotations.NullMarked;
