package dev.likewise.node.runtime.engine;

import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import java.util.List;

/** A replica that reports a violated invariant when a particular user taps. */
record BreakingStepper(Stepper inner) implements Stepper {
    static final String POISON = "poison";

    @Override
    public ShardView view() {
        return inner.view();
    }

    @Override
    public StepOutcome step(Now now, List<Input> inputs) {
        if (inputs.stream()
                .anyMatch(input -> input instanceof Input.LocalWrite tap
                        && tap.key().element().equals(POISON))) {
            throw new IllegalStateException("invariant broken: " + POISON);
        }
        return inner.step(now, inputs);
    }
}
