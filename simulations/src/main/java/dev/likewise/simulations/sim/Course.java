package dev.likewise.simulations.sim;

/** The two kinds of schedules. Each seed is played as both. */
enum Course {
    /** Disks keep what was synced. {@link Laws} judge by what the disks hold. */
    SOUND_DISKS,
    /** Disks are lost, rolled back, restored and copied, and replicas are retired. {@link LifeLaws} judge. */
    LIVES;

    /** The schedule of a seed. */
    Simulation of(long seed, Mutation mutation, boolean told) {
        Seeded random = new Seeded(seed);
        Plan plan = Plan.draw(random.split());
        return this == SOUND_DISKS
                ? new Simulation(plan, mutation, random, told)
                : new LifeSimulation(
                        plan.with(plan.faults().withoutAbsence()),
                        Lives.Plan.draw(random.split()),
                        mutation,
                        random,
                        told);
    }

    /** A schedule in which nothing happens by itself, for a scenario. */
    Simulation of(Plan plan, Mutation mutation, Seeded random, boolean told) {
        return this == SOUND_DISKS
                ? new Simulation(plan, mutation, random, told)
                : new LifeSimulation(plan, Lives.Plan.NOTHING, mutation, random, told);
    }
}
