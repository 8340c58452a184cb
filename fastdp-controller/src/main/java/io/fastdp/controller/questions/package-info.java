/**
 * Questions that agents ask each other on the gossip channel {@code fastdp-questions}: their wire form, the asking and
 * the answering side. Each kind of question is registered with {@link io.fastdp.controller.questions.Questions#answer}.
 */
@NullMarked
package io.fastdp.controller.questions;

import org.jspecify.annotations.NullMarked;
