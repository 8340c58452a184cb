/** The nodes, containers and traffic on which a fault plan acts, and the record of what they should be. */
@NullMarked
package io.fastdp.tests.lab.faultplan.cluster;

import org.jspecify.annotations.NullMarked;
