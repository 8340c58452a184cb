package io.fastdp.policy.model;

/**
 * An error in a policy that an operator has to correct. Immutable.
 *
 * @param policy the policy with the error
 * @param field the path of the field, as {@code kubectl explain} names it
 * @param text the error, its consequence, and how to correct it
 */
public record PolicyError(NamespacedName policy, String field, String text) {
    @Override
    public String toString() {
        return Policy.kindOf(policy) + " " + policy + ", " + field + ": " + text;
    }
}
