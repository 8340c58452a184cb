/** The steps of the build that prepare class data sharing (CDS): desugaring, and a training run of agents on simulated kernels. */
@NullMarked
package io.fastdp.agent.cds;

import org.jspecify.annotations.NullMarked;
