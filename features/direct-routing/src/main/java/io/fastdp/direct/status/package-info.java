/** Direct routing in the status pages, the report and the diagnostic tools. */
@NullMarked
package io.fastdp.direct.status;

import org.jspecify.annotations.NullMarked;
