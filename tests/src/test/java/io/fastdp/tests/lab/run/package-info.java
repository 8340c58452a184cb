/** What a test declares about its run: the configurations of its agents, its kernel and its prerequisites. */
@NullMarked
package io.fastdp.tests.lab.run;

import org.jspecify.annotations.NullMarked;
