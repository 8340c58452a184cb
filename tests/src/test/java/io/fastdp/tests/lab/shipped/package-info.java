/** Checks the commands and the support bundle where users run them: in the image, and on a host with only the package. */
@NullMarked
package io.fastdp.tests.lab.shipped;

import org.jspecify.annotations.NullMarked;
