/**
 * The conflict-free replicated data types (CRDTs) of Likewise, as immutable values with their merge functions.
 *
 * <p>A post's likes are stored twice: as a set, which records who likes the post, and as a counter, which makes reading
 * the count cheap.
 *
 * <ul>
 *   <li>The <b>LWW-element set</b> of a {@link dev.likewise.crdt.Subject} consists of one
 *       {@link dev.likewise.crdt.LwwRegister} per element, addressed by a {@link dev.likewise.crdt.RegisterKey}. The
 *       set has no class of its own, because it can be too large for memory and is merged one register at a time.
 *   <li>The <b>PN-counter</b> of a subject is a {@link dev.likewise.crdt.PnVector}, with one
 *       {@link dev.likewise.crdt.CounterEntry} entry per replica.
 *   <li>{@link dev.likewise.crdt.CountingRule} ties the two together through the {@link dev.likewise.crdt.Credits} in
 *       each register, so that the counter converges to the exact size of the set.
 *   <li>Writes are ordered by a {@link dev.likewise.crdt.Stamp}, which comes from a <b>hybrid logical clock</b>,
 *       {@link dev.likewise.crdt.HybridClock}.
 *   <li>Replicas exchange <b>deltas</b>, which are the registers and counter entries that have changed, and track their
 *       progress with a {@link dev.likewise.crdt.VersionVector}. Deltas are defined in the package
 *       {@code dev.likewise.replication}.
 * </ul>
 *
 * <p>This package uses no system clock, threads, logging, randomness or I/O. All values are immutable, and
 * {@link dev.likewise.crdt.Canonical} defines their binary encoding.
 *
 * <p>References:
 *
 * <ul>
 *   <li>Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *       Types", INRIA RR-7506, 2011.
 *   <li>Almeida, Shoker, Baquero, "Delta state replicated data types", JPDC 111, 2018.
 *   <li>Kulkarni, Demirbas, Madappa, Avva, Leone, "Logical Physical Clocks", OPODIS 2014.
 * </ul>
 */
package dev.likewise.crdt;
